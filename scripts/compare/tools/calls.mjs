// Short ways to write a call of a tool, for the rows of compare/tools.mjs. In their arguments $T and $G are the
// side's own topic and group, and $F its folder.

export function callsOf(bootstrap) {
  const address = ['--bootstrap-server', bootstrap]
  const topics = (...args) => ({ tool: 'kafka-topics', args: [...address, ...args] })
  const groups = (...args) => ({ tool: 'kafka-consumer-groups', args: [...address, ...args] })
  const configs = (...args) => ({ tool: 'kafka-configs', args: [...address, ...args] })
  const offsets = (...args) => ({ tool: 'kafka-get-offsets', args: [...address, ...args] })
  const produce = (stdin, ...args) => ({
    tool: 'kafka-console-producer',
    args: [...address, ...args],
    stdin,
  })
  const consume = (...args) => ({ tool: 'kafka-console-consumer', args: [...address, ...args] })
  const deleteRecords = (file, json) => ({
    tool: 'kafka-delete-records',
    args: [...address, '--offset-json-file', `$F/${file}`],
    files: { [file]: json },
  })

  const tool = (name, ...args) => ({ tool: name, args: [...address, ...args] })
  const bare = (name, ...args) => ({ tool: name, args })
  const reassign = (file, json, ...args) => ({
    ...tool('kafka-reassign-partitions', ...args),
    files: { [file]: JSON.stringify(json) },
  })
  const electFile = (file, json, ...args) => ({
    ...tool('kafka-leader-election', ...args, '--path-to-json-file', `$F/${file}`),
    files: { [file]: JSON.stringify(json) },
  })
  /** The lines may come in any order. */
  const anyOrder = invocation => ({ ...invocation, isLoose: true })
  return {
    address,
    topics,
    groups,
    configs,
    offsets,
    produce,
    consume,
    deleteRecords,
    tool,
    bare,
    reassign,
    electFile,
    anyOrder,
  }
}
