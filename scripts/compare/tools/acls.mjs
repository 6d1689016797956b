// Rows of compare/tools.mjs for kafka-acls.

export function aclRows({ tool }) {
  const acls = (...args) => tool('kafka-acls', ...args)
  const topic = ['--topic', '$T-acl']
  const ann = ['--allow-principal', 'User:ann']
  return [
    acls('--add', ...ann, '--operation', 'Read', '--operation', 'write', ...topic),
    acls('--add', '--deny-principal', 'User:bob', '--deny-host', '10.0.0.1', ...topic),
    acls('--add', ...ann, '--producer', ...topic),
    acls('--add', ...ann, '--consumer', ...topic, '--group', '$G-acl'),
    acls('--add', ...ann, '--operation', 'Read', ...topic, '--resource-pattern-type', 'prefixed'),
    acls('--list', ...topic),
    acls('--list', ...topic, '--principal', 'User:bob'),
    acls('--list', '--group', '$G-acl'),
    acls('--remove', ...ann, '--operation', 'Read', ...topic, '--force'),
    acls('--remove', ...topic, '--force'),
    acls('--remove', ...topic, '--resource-pattern-type', 'prefixed', '--force'),
    acls('--remove', '--group', '$G-acl', '--force'),
    acls('--list', ...topic),
    acls('--add', ...ann, '--operation', 'Read'),
    acls('--add', ...topic),
    acls('--add', ...ann, '--operation', 'Fly', ...topic),
    acls('--add', ...ann, '--operation', 'Commit', ...topic),
    acls('--list', '--add'),
    acls(),
  ]
}
