// A resolve hook for Node: `npx tap packages/NAME/src/x.test.ts` runs the file that was built from that source.

export function resolve(specifier, context, nextResolve) {
  const isEntry = context.parentURL === undefined
  const built = specifier.replace(/(\/packages\/[^/]+)\/src\/(.*)\.ts$/, '$1/dist/$2.js')
  return nextResolve(isEntry ? built : specifier, context)
}
