// Writes the JavaScript of each source below packages/ that is younger than what was written of it. The
// types are only taken out, which needs no more than the file itself: a second where tsc takes a minute.
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { transformSync } from 'rolldown/utils'

const OPTIONS = {
  lang: 'ts',
  target: 'es2023',
  typescript: { onlyRemoveTypeImports: true, rewriteImportExtensions: 'rewrite' },
}

/** The JavaScript of a source, which is read from `text`. */
export function javascriptOf(path, text) {
  return transformSync(path, text, OPTIONS)
}

/** Returns a sentence per file that cannot be read as TypeScript. */
export function transpile(root) {
  return readdirSync(join(root, 'packages')).flatMap(name => {
    const directory = join(root, 'packages', name)
    if (!existsSync(join(directory, 'tsconfig.json'))) return []
    return readdirSync(join(directory, 'src'), { recursive: true })
      .filter(file => file.endsWith('.ts'))
      .flatMap(file =>
        transpileFile(
          join(directory, 'src', file),
          join(directory, 'dist', file.replace(/ts$/, 'js')),
        ),
      )
  })
}

function transpileFile(source, output) {
  if (existsSync(output) && statSync(output).mtimeMs >= statSync(source).mtimeMs) return []
  const { code, errors } = javascriptOf(source, readFileSync(source, 'utf8'))
  if (errors.length > 0) return errors.map(({ message }) => `${source}: ${message}`)
  mkdirSync(dirname(output), { recursive: true })
  writeFileSync(output, code)
  return []
}
