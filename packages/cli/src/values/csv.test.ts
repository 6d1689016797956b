import t from 'tap'
import { csvRows } from './csv.ts'
import { parseGroupFile, toCsvFile } from './group-file.ts'

const EXPECTED = [
  ['billing', 'orders', '0', '2'],
  ['a "b", c', 'orders', '1', '1'],
]

const SAME = [
  'billing,orders,0,2\n"a ""b"", c",orders,1,1\n',
  ' billing , orders, 0,2 \r\n"a ""b"", c" ,"orders","1","1"\r\n\r\n',
  'group;topic;partition;offset\nbilling;orders;0;2\n"a ""b"", c";orders;1;1\n;;;\n',
  'sep=,\nbilling,orders,0,2,\n"a ""b"", c",orders,1,1,\n',
  '# exported\nbilling\torders\t0\t2\n"a ""b"", c"\torders\t1\t1',
]

t.test('rows are the same however they are written', t => {
  for (const text of SAME)
    t.same(
      csvRows(text).map(row => row.cells),
      EXPECTED,
      text,
    )
  t.end()
})

t.test('a group with spaces around its name is that group', t => {
  const [group] = parseGroupFile(' billing , orders, 0, 2\nbilling, orders, 1, 1\n')
  t.match(group, { group: 'billing', offsets: [{ topic: 'orders', offset: 2 }, { offset: 1 }] })
  t.throws(() => parseGroupFile('billing,orders,0,many'), /^line 1 is not GROUP,TOPIC/)
  t.end()
})

t.test('groups have any name, and a file gives them back', t => {
  const offset = { topic: 'orders', partition: 0, offset: 2, leaderEpoch: -1, metadata: '' }
  const names = ['#team', ' padded ', 'two\nlines', '"', 'a,b', 'a;b', "it's", '"x"\r\ny', 'plain']
  const groups = names.map(group => ({ group, offsets: [offset] }))
  t.same(parseGroupFile(toCsvFile(groups)), groups)
  t.end()
})

t.test('numbers as spreadsheets write them: whole ones are read, shortened ones are named', t => {
  t.match(parseGroupFile('billing,orders,0.0,120.0'), [{ offsets: [{ offset: 120 }] }])
  t.throws(
    () => parseGroupFile('billing,orders,0,1.2E+07'),
    /'1.2E\+07' is a number that a spreads/,
  )
  t.throws(() => parseGroupFile('\n\n'), /^the file has no offsets/)
  t.end()
})
