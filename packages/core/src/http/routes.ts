// Finds what serves a path: patterns such as 'GET /subjects/{subject}/versions'.

export interface Route<Handler> {
  readonly method: string
  readonly segments: readonly string[]
  readonly handler: Handler
}

export type Match<Handler> =
  | {
      readonly kind: 'found'
      readonly handler: Handler
      readonly parameters: ReadonlyMap<string, string>
    }
  /** The path is there, for other methods. */
  | { readonly kind: 'wrongMethod'; readonly allowed: readonly string[] }
  | { readonly kind: 'unknown' }

export function routesOf<Handler>(table: Readonly<Record<string, Handler>>): Route<Handler>[] {
  return Object.entries(table).map(([pattern, handler]) => {
    const [method = '', path = ''] = pattern.split(' ')
    return { method, segments: pathSegments(path), handler }
  })
}

export function pathSegments(path: string): string[] {
  return path.split('/').filter(segment => segment !== '')
}

/** `segments` are those of the path, decoded. */
export function findRoute<Handler>(
  routes: readonly Route<Handler>[],
  method: string,
  segments: readonly string[],
): Match<Handler> {
  const allowed: string[] = []
  for (const route of routes) {
    const parameters = matched(route.segments, segments)
    if (parameters === null) continue
    if (route.method === method) return { kind: 'found', handler: route.handler, parameters }
    allowed.push(route.method)
  }
  return allowed.length > 0 ? { kind: 'wrongMethod', allowed } : { kind: 'unknown' }
}

function matched(
  pattern: readonly string[],
  segments: readonly string[],
): ReadonlyMap<string, string> | null {
  if (pattern.length !== segments.length) return null
  const parameters = new Map<string, string>()
  for (const [index, part] of pattern.entries()) {
    const segment = segments[index] ?? ''
    if (part.startsWith('{')) parameters.set(part.slice(1, -1), segment)
    else if (part !== segment) return null
  }
  return parameters
}
