// Rows of compare/tools.mjs for kafka-share-groups and kafka-console-share-consumer.

export function shareRows({ topics, produce, tool }) {
  const groups = (...args) => tool('kafka-share-groups', ...args)
  const group = ['--group', '$G-share']
  const topic = ['--topic', '$T-share']
  const consume = (...args) => tool('kafka-console-share-consumer', ...topic, ...group, ...args)
  return [
    topics('--create', ...topic, '--partitions', '1'),
    produce('one\ntwo\nthree\n', ...topic),
    groups('--reset-offsets', ...group, ...topic, '--to-earliest', '--execute'),
    tool('kafka-groups', '--list', '--share'),
    tool('kafka-groups', '--list', '--group-type', 'none'),
    consume('--max-messages', '1', '--formatter-property', 'print.offset=true'),
    consume('--max-messages', '1', '--reject'),
    consume('--reject', '--release'),
    groups('--describe', ...group, '--verbose'),
    groups('--describe', ...group, '--state', '--verbose'),
    groups('--describe', ...group, '--members'),
    groups('--describe', '--group', '$G-share-missing'),
    groups('--reset-offsets', ...group, '--all-topics', '--to-latest', '--dry-run'),
    groups('--delete-offsets', ...group, ...topic, '--topic', '$T-share-missing'),
    groups('--delete', ...group, '--group', '$G-share-missing'),
    topics('--delete', ...topic),
  ]
}

export function shareResetRows({ tool, topics, produce }) {
  const topic = ['--topic', '$T-reset-of-a-long-name']
  const share = (...args) => tool('kafka-share-groups', ...args)
  const group = ['--group', '$G-reset']
  const reset = (...args) => share('--reset-offsets', ...group, ...args)
  const plan = text => ({ files: { 'share.csv': text } })
  return [
    topics('--create', ...topic, '--partitions', '1'),
    produce('one\ntwo\nthree\n', ...topic),
    reset(...topic, '--to-current', '--dry-run'),
    reset(...topic, '--to-offset', '2', '--execute'),
    reset(...topic, '--to-offset', '9', '--dry-run'),
    reset(...topic, '--to-current', '--dry-run'),
    reset(...topic, '--to-current', '--dry-run', '--export'),
    reset('--all-topics', '--to-earliest', '--dry-run', '--export'),
    {
      ...reset('--from-file', '$F/share.csv', '--execute'),
      ...plan('$T-reset-of-a-long-name,0,1\n'),
    },
    {
      ...reset('--from-file', '$F/share.csv', '--dry-run', '--export'),
      ...plan('$T-reset-of-a-long-name,0,1\n'),
    },
    reset(...topic, '--to-offset', '1', '--to-latest', '--dry-run'),
    reset(...topic, '--dry-run'),
    reset('--to-latest', '--dry-run'),
    reset(...topic, '--to-latest'),
    share('--describe', ...group),
    reset('--all-topics', '--to-earliest', '--dry-run', '--export'),
    share('--delete', ...group, ...topic),
    share('--delete'),
    share('--delete', '--group', '$G-none'),
    share('--delete', ...group),
    tool('kafka-streams-groups', '--describe', '--topology', '--group', '$G-none'),
    tool('kafka-streams-groups', '--list', '--topology'),
    ...['a.*', 'a(?=b)', '(a', '[a', '*a', 'a**', 'a{2,1}', '\\q', '[b-a]', 'a\\'].map(text => ({
      tool: 'kafka-consumer-groups',
      args: ['--validate-regex', text],
    })),
    topics('--delete', ...topic),
  ]
}
