// All commands of `weir` with their one-line descriptions. This file is loaded on every call, so it
// must not import anything slow.
import type { CommandNode } from '../command.ts'

export const COMMAND_TREE: readonly CommandNode[] = [
  {
    usage: 'topics',
    describe: 'List, create, describe, change and delete topics',
    examples: [
      ['$0 topics create orders --partitions 3', 'a topic of three partitions'],
      ['$0 topics describe orders', 'its partitions, leaders and settings'],
      ['$0 topics describe --under-replicated', 'what is not as safe as it should be'],
    ],
    children: [
      {
        usage: 'list',
        describe: 'All topics',
        load: async () => (await import('../commands/topics/list.ts')).listTopicsCommand,
      },
      {
        usage: 'create <topics..>',
        describe: 'Create topics',
        load: async () => (await import('../commands/topics/create.ts')).createTopicsCommand,
      },
      {
        usage: 'describe [topics..]',
        describe: 'Partitions, replicas, leaders and settings of topics, or what is not in order',
        load: async () => (await import('../commands/topics/describe.ts')).describeTopicsCommand,
      },
      {
        usage: 'alter <topic>',
        describe: 'Add partitions, change settings',
        load: async () => (await import('../commands/topics/alter.ts')).alterTopicCommand,
      },
      {
        usage: 'delete <topics..>',
        describe: 'Delete topics with all their records',
        load: async () => (await import('../commands/topics/delete.ts')).deleteTopicsCommand,
      },
    ],
  },
  {
    usage: 'console',
    describe: 'Open the web console of a node in the browser',
    load: async () => (await import('../commands/console.ts')).consoleCommand,
  },
  {
    usage: 'produce <topic>',
    describe: 'Send lines or JSON from standard input to a topic',
    load: async () => (await import('../commands/produce.ts')).produceCommand,
  },
  {
    usage: 'consume <topics..>',
    describe: 'Print records of topics, alone or as a member of a group',
    load: async () => (await import('../commands/consume.ts')).consumeCommand,
  },
  {
    usage: 'offsets <topics..>',
    describe: 'First and last offsets of partitions, or offsets by time',
    load: async () => (await import('../commands/offsets.ts')).offsetsCommand,
  },
  {
    usage: 'groups',
    describe: 'Consumer and share groups: members, lag, offsets to reset, export and import',
    examples: [
      ['$0 groups describe billing --watch', 'its lag, live'],
      ['$0 groups reset-offsets billing orders --to earliest', 'what would change; add --execute'],
    ],
    children: [
      {
        usage: 'list',
        describe: 'All groups',
        load: async () => (await import('../commands/groups/list.ts')).listGroupsCommand,
      },
      {
        usage: 'describe <groups..>',
        describe: 'State, offsets and lag of groups',
        load: async () => (await import('../commands/groups/describe.ts')).describeGroupsCommand,
      },
      {
        usage: 'members <group>',
        describe: 'Members of a group and what each has been assigned',
        load: async () => (await import('../commands/groups/members.ts')).groupMembersCommand,
      },
      {
        usage: 'reset-offsets <group> [topics..]',
        describe: 'Move the committed offsets of a group; shows what it would do unless --execute',
        load: async () => (await import('../commands/groups/reset-offsets.ts')).resetOffsetsCommand,
      },
      {
        usage: 'export [groups..]',
        describe: 'Print the committed offsets of groups, to be kept or imported elsewhere',
        load: async () => (await import('../commands/groups/export.ts')).exportGroupsCommand,
      },
      {
        usage: 'import <file>',
        describe: 'Commit exported offsets; shows what it would do unless --execute',
        load: async () => (await import('../commands/groups/import.ts')).importGroupsCommand,
      },
      {
        usage: 'delete <groups..>',
        describe: 'Delete groups with their committed offsets',
        load: async () => (await import('../commands/groups/delete.ts')).deleteGroupsCommand,
      },
    ],
  },
  {
    usage: 'schemas',
    describe: 'Schemas of keys and values in the schema registry',
    examples: [
      ['$0 schemas register orders-value order.avsc', 'for the values of topic orders'],
      ['$0 schemas check orders-value order.avsc', 'whether it could be registered'],
    ],
    children: [
      {
        usage: 'list [prefix]',
        describe: 'The newest schema of each subject',
        load: async () => (await import('../commands/schemas/list.ts')).listSchemasCommand,
      },
      {
        usage: 'show [subject] [number]',
        describe: 'The text of a schema',
        load: async () => (await import('../commands/schemas/show.ts')).showSchemaCommand,
      },
      {
        usage: 'register <subject> <file>',
        describe: 'Add a schema to a subject',
        load: async () => (await import('../commands/schemas/register.ts')).registerSchemaCommand,
      },
      {
        usage: 'check <subject> <file>',
        describe: 'Tell whether a schema is compatible with those of a subject, and why not',
        load: async () => (await import('../commands/schemas/check.ts')).checkSchemaCommand,
      },
      {
        usage: 'delete <subject> [number]',
        describe: 'Hide a subject or one of its versions, or delete it for good',
        load: async () => (await import('../commands/schemas/delete.ts')).deleteSchemaCommand,
      },
    ],
  },
  {
    usage: 'queues',
    describe: 'Queues: share groups with their topics and dead letters',
    examples: [
      ['$0 queues create mails', 'a topic, its group and its dead letter topic'],
      ['$0 queues list', 'what waits, is held, failed and died'],
      ['$0 queues redrive mails --execute', 'dead letters go back to where they came from'],
    ],
    children: [
      {
        usage: 'list [groups..]',
        describe: 'What waits, is held, failed and died, by queue or by tenant',
        load: async () => (await import('../commands/queues/list.ts')).listQueuesCommand,
      },
      {
        usage: 'create <name>',
        describe: 'Create a topic, its share group and its dead letter topic',
        load: async () => (await import('../commands/queues/create.ts')).createQueueCommand,
      },
      {
        usage: 'peek <group> [topic]',
        describe: 'The next records, without a delivery',
        load: async () => (await import('../commands/queues/peek.ts')).peekQueueCommand,
      },
      {
        usage: 'explain <topic> <partition> <offset>',
        describe: 'The life of one record: who got it, when, and what came of it',
        load: async () => (await import('../commands/queues/explain.ts')).explainQueueCommand,
      },
      {
        usage: 'pause <group>',
        describe: 'Members get no records, or none of one tenant',
        load: async () => (await import('../commands/queues/pause.ts')).pauseQueueCommand,
      },
      {
        usage: 'resume <group>',
        describe: 'Go on after a pause',
        load: async () => (await import('../commands/queues/pause.ts')).resumeQueueCommand,
      },
      {
        usage: 'purge <group> [topic]',
        describe: 'Give up what waits, of all, of a tenant or of a key',
        load: async () => (await import('../commands/queues/purge.ts')).purgeQueueCommand,
      },
      {
        usage: 'redrive <group>',
        describe: 'Send dead letters back; shows how many unless --execute',
        load: async () => (await import('../commands/queues/redrive.ts')).redriveQueueCommand,
      },
    ],
  },
  {
    usage: 'transactions',
    describe: 'Transactions: what is open, what hangs, and how to end it',
    examples: [
      ['$0 transactions list --state Ongoing', 'what is open now'],
      ['$0 transactions find-hanging', 'what nobody will end'],
    ],
    children: [
      {
        usage: 'list',
        describe: 'All transactional ids and their states',
        load: async () =>
          (await import('../commands/transactions/list.ts')).listTransactionsCommand,
      },
      {
        usage: 'describe <transactions..>',
        describe: 'Producer, state and partitions of transactional ids',
        load: async () =>
          (await import('../commands/transactions/describe.ts')).describeTransactionsCommand,
      },
      {
        usage: 'abort [transaction]',
        describe: 'Fence a producer and abort its transaction, or end one that hangs',
        load: async () =>
          (await import('../commands/transactions/abort.ts')).abortTransactionCommand,
      },
      {
        usage: 'find-hanging [topics..]',
        describe: 'Transactions that hold up readers and that no coordinator will end',
        load: async () =>
          (await import('../commands/transactions/find-hanging.ts')).findHangingCommand,
      },
    ],
  },
  {
    usage: 'cluster',
    describe: 'Brokers and controllers of the cluster',
    examples: [
      ['$0 cluster describe', 'who is in the cluster'],
      ['$0 cluster unregister 4', 'forget a broker that will not come back'],
    ],
    children: [
      {
        usage: 'describe',
        describe: 'Nodes with their roles, racks and states',
        load: async () => (await import('../commands/cluster/describe.ts')).describeClusterCommand,
      },
      {
        usage: 'unregister <broker>',
        describe: 'Forget a broker that will not come back',
        load: async () =>
          (await import('../commands/cluster/unregister.ts')).unregisterBrokerCommand,
      },
    ],
  },
  {
    usage: 'quorum',
    describe: 'The controllers that keep the metadata',
    examples: [
      ['$0 quorum status', 'who leads, who votes, who is behind'],
      ['$0 quorum add 4 --controller-listen 10.0.0.4:10092', 'one voter more'],
    ],
    children: [
      {
        usage: 'status',
        describe: 'Leader, voters and observers of the metadata quorum',
        load: async () => (await import('../commands/quorum/status.ts')).quorumStatusCommand,
      },
      {
        usage: 'add <node>',
        describe: 'Make a running controller a voter',
        load: async () => (await import('../commands/quorum/add.ts')).addVoterCommand,
      },
      {
        usage: 'remove <node>',
        describe: 'Take a voter out',
        load: async () => (await import('../commands/quorum/remove.ts')).removeVoterCommand,
      },
    ],
  },
  {
    usage: 'reassign',
    describe: 'Move replicas to other brokers',
    examples: [
      ['$0 reassign move orders --to 1-4', 'what would move; add --execute'],
      ['$0 reassign verify --wait', 'until it is done'],
    ],
    children: [
      {
        usage: 'move [topics..]',
        describe: 'Spread replicas over brokers and racks; shows what it would do unless --execute',
        load: async () => (await import('../commands/reassign/move.ts')).moveReplicasCommand,
      },
      {
        usage: 'list',
        describe: 'Moves under way',
        load: async () => (await import('../commands/reassign/list.ts')).listReassignmentsCommand,
      },
      {
        usage: 'verify [topics..]',
        describe: 'Tell whether moves are done, and remove their throttle then',
        load: async () =>
          (await import('../commands/reassign/verify.ts')).verifyReassignmentsCommand,
      },
      {
        usage: 'cancel [topics..]',
        describe: 'Take moves back that are under way',
        load: async () =>
          (await import('../commands/reassign/cancel.ts')).cancelReassignmentsCommand,
      },
    ],
  },
  {
    usage: 'elect-leaders [topics..]',
    describe: 'Let the preferred replicas lead again, or accept an unclean leader',
    load: async () => (await import('../commands/elect-leaders.ts')).electLeadersCommand,
  },
  {
    usage: 'configs',
    describe: 'Read, change and explain settings of topics, brokers and groups',
    examples: [
      ['$0 configs set topic/orders retention.ms=3600000', 'keep records for an hour'],
      ['$0 configs explain retention.ms', 'what it means'],
    ],
    children: [
      {
        usage: 'get <resource> [names..]',
        describe: 'Settings of topic/NAME, broker/ID, broker (all of them) or group/NAME',
        load: async () => (await import('../commands/configs/get.ts')).getConfigsCommand,
      },
      {
        usage: 'set <resource> <settings..>',
        describe: 'Change settings: NAME=VALUE ...',
        load: async () => (await import('../commands/configs/set.ts')).setConfigsCommand,
      },
      {
        usage: 'unset <resource> <names..>',
        describe: 'Go back to the defaults',
        load: async () => (await import('../commands/configs/unset.ts')).unsetConfigsCommand,
      },
      {
        usage: 'explain <name>',
        describe: 'Meaning, type, default and range of a setting',
        load: async () => (await import('../commands/configs/explain.ts')).explainConfigCommand,
      },
    ],
  },
  {
    usage: 'acls',
    describe: 'Who may do what',
    examples: [
      ['$0 acls add alice read,write topic/orders', 'she may consume and produce'],
      ['$0 acls why alice write topic/orders', 'which rule decides'],
      ['$0 acls suggest billing', 'what an application needs'],
    ],
    children: [
      {
        usage: 'list [resource]',
        describe: 'ACLs of a resource, of a user, or all',
        load: async () => (await import('../commands/acls/list.ts')).listAclsCommand,
      },
      {
        usage: 'add <user> <operations> <resource>',
        describe: 'Allow or deny something',
        load: async () => (await import('../commands/acls/change.ts')).addAclCommand,
      },
      {
        usage: 'remove <user> <operations> <resource>',
        describe: 'Take an ACL away',
        load: async () => (await import('../commands/acls/change.ts')).removeAclCommand,
      },
      {
        usage: 'why <user> <operation> <resource>',
        describe: 'Whether somebody may do something, and the rule that decides',
        load: async () => (await import('../commands/acls/why.ts')).whyAclCommand,
      },
      {
        usage: 'suggest <user>',
        describe: 'The ACLs that the last requests of a user needed',
        load: async () => (await import('../commands/acls/suggest.ts')).suggestAclsCommand,
      },
    ],
  },
  {
    usage: 'quotas',
    describe: 'How much users, clients and addresses may use',
    examples: [
      ['$0 quotas set user/alice producer_byte_rate=1000000', 'a megabyte per second and broker'],
    ],
    children: [
      {
        usage: 'list',
        describe: 'All quotas',
        load: async () => (await import('../commands/quotas/list.ts')).listQuotasCommand,
      },
      {
        usage: 'set <whose> <quotas..>',
        describe: 'Set quotas: QUOTA=NUMBER ...',
        load: async () => (await import('../commands/quotas/change.ts')).setQuotasCommand,
      },
      {
        usage: 'unset <whose> <quotas..>',
        describe: 'Remove quotas',
        load: async () => (await import('../commands/quotas/change.ts')).unsetQuotasCommand,
      },
    ],
  },
  {
    usage: 'log',
    describe: 'Look into log files',
    examples: [
      ['$0 log dump data/orders-0/*.log', 'the batches of a partition'],
      ['$0 log dump data/orders-0/*.index', 'the entries of its indexes'],
    ],
    children: [
      {
        usage: 'dump <files..>',
        describe: 'Batches and records of segment and index files, verified',
        load: async () => (await import('../commands/log/dump.ts')).dumpLogCommand,
      },
    ],
  },
  {
    usage: 'bench [scenarios..]',
    describe: 'Measure throughput and latency of any broker',
    load: async () => (await import('../commands/bench.ts')).benchCommand,
  },
  {
    usage: 'doctor',
    describe: 'Check an address, a configuration file or a data directory',
    load: async () => (await import('../commands/doctor.ts')).doctorCommand,
  },
]
