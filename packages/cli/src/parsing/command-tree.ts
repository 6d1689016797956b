// All commands of `weir` with their one-line descriptions. This file is loaded on every call, so it
// must not import anything slow.
import type { CommandNode } from '../command.ts'

export const COMMAND_TREE: readonly CommandNode[] = [
  {
    usage: 'topics',
    describe: 'List, create, describe, change and delete topics',
    examples: [
      ['$0 topics create orders --partitions 3', 'create a topic with three partitions'],
      ['$0 topics describe orders', 'show its partitions, leaders and settings'],
      ['$0 topics describe --under-replicated', 'list under-replicated partitions'],
    ],
    children: [
      {
        usage: 'list',
        describe: 'List topics',
        load: async () => (await import('../commands/topics/list.ts')).listTopicsCommand,
      },
      {
        usage: 'create <topics..>',
        describe: 'Create topics',
        load: async () => (await import('../commands/topics/create.ts')).createTopicsCommand,
      },
      {
        usage: 'describe [topics..]',
        describe: 'Show the partitions, replicas, leaders and settings of topics',
        load: async () => (await import('../commands/topics/describe.ts')).describeTopicsCommand,
      },
      {
        usage: 'alter <topic>',
        describe: 'Add partitions or change settings',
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
    describe: 'Print the records of topics, with or without a consumer group',
    load: async () => (await import('../commands/consume.ts')).consumeCommand,
  },
  {
    usage: 'offsets <topics..>',
    describe: 'Show the start and end offsets of partitions, or find offsets by time',
    load: async () => (await import('../commands/offsets.ts')).offsetsCommand,
  },
  {
    usage: 'groups',
    describe: 'Inspect consumer and share groups, and reset, export or import their offsets',
    examples: [
      ['$0 groups describe billing --watch', 'watch the lag of a group'],
      [
        '$0 groups reset-offsets billing orders --to earliest',
        'preview an offset reset; add --execute to apply it',
      ],
    ],
    children: [
      {
        usage: 'list',
        describe: 'List groups',
        load: async () => (await import('../commands/groups/list.ts')).listGroupsCommand,
      },
      {
        usage: 'describe <groups..>',
        describe: 'Show the state, offsets and lag of groups',
        load: async () => (await import('../commands/groups/describe.ts')).describeGroupsCommand,
      },
      {
        usage: 'members <group>',
        describe: 'List the members of a group and their assignments',
        load: async () => (await import('../commands/groups/members.ts')).groupMembersCommand,
      },
      {
        usage: 'reset-offsets <group> [topics..]',
        describe: 'Reset the committed offsets of a group (a preview without --execute)',
        load: async () => (await import('../commands/groups/reset-offsets.ts')).resetOffsetsCommand,
      },
      {
        usage: 'export [groups..]',
        describe: 'Print the committed offsets of groups, for a backup or an import',
        load: async () => (await import('../commands/groups/export.ts')).exportGroupsCommand,
      },
      {
        usage: 'import <file>',
        describe: 'Commit exported offsets (a preview without --execute)',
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
    describe: 'Manage the schemas in the schema registry',
    examples: [
      [
        '$0 schemas register orders-value order.avsc',
        'register a schema for the values of the topic orders',
      ],
      ['$0 schemas check orders-value order.avsc', 'check whether a schema could be registered'],
    ],
    children: [
      {
        usage: 'list [prefix]',
        describe: 'List the subjects with their latest schemas',
        load: async () => (await import('../commands/schemas/list.ts')).listSchemasCommand,
      },
      {
        usage: 'show [subject] [number]',
        describe: 'Print a schema',
        load: async () => (await import('../commands/schemas/show.ts')).showSchemaCommand,
      },
      {
        usage: 'register <subject> <file>',
        describe: 'Register a schema under a subject',
        load: async () => (await import('../commands/schemas/register.ts')).registerSchemaCommand,
      },
      {
        usage: 'check <subject> <file>',
        describe: 'Check whether a schema is compatible with a subject',
        load: async () => (await import('../commands/schemas/check.ts')).checkSchemaCommand,
      },
      {
        usage: 'delete <subject> [number]',
        describe: 'Delete a subject or one of its versions, softly or permanently',
        load: async () => (await import('../commands/schemas/delete.ts')).deleteSchemaCommand,
      },
    ],
  },
  {
    usage: 'queues',
    describe: 'Manage queues: share groups with their topics and dead-letter topics',
    examples: [
      ['$0 queues create mails', 'create a topic, its share group and its dead-letter topic'],
      ['$0 queues list', 'count waiting, acquired, retrying and dead-lettered records'],
      ['$0 queues redrive mails --execute', 'send dead-letter records back to their topic'],
    ],
    children: [
      {
        usage: 'list [groups..]',
        describe: 'Count waiting, acquired, retrying and dead-lettered records by queue or tenant',
        load: async () => (await import('../commands/queues/list.ts')).listQueuesCommand,
      },
      {
        usage: 'create <name>',
        describe: 'Create a topic, its share group and its dead-letter topic',
        load: async () => (await import('../commands/queues/create.ts')).createQueueCommand,
      },
      {
        usage: 'peek <group> [topic]',
        describe: 'Print the next records without acquiring them',
        load: async () => (await import('../commands/queues/peek.ts')).peekQueueCommand,
      },
      {
        usage: 'explain <topic> <partition> <offset>',
        describe: 'Show the state and the delivery history of one record',
        load: async () => (await import('../commands/queues/explain.ts')).explainQueueCommand,
      },
      {
        usage: 'pause <group>',
        describe: 'Pause deliveries to a group, or for one tenant',
        load: async () => (await import('../commands/queues/pause.ts')).pauseQueueCommand,
      },
      {
        usage: 'resume <group>',
        describe: 'Resume paused deliveries',
        load: async () => (await import('../commands/queues/pause.ts')).resumeQueueCommand,
      },
      {
        usage: 'purge <group> [topic]',
        describe: 'Skip all waiting records, or those of one tenant or key',
        load: async () => (await import('../commands/queues/purge.ts')).purgeQueueCommand,
      },
      {
        usage: 'redrive <group>',
        describe: 'Send dead-letter records back to their topic (a preview without --execute)',
        load: async () => (await import('../commands/queues/redrive.ts')).redriveQueueCommand,
      },
    ],
  },
  {
    usage: 'transactions',
    describe: 'List, describe and abort transactions, and find hanging ones',
    examples: [
      ['$0 transactions list --state Ongoing', 'list the open transactions'],
      ['$0 transactions find-hanging', 'find hanging transactions'],
    ],
    children: [
      {
        usage: 'list',
        describe: 'List transactional ids and their states',
        load: async () =>
          (await import('../commands/transactions/list.ts')).listTransactionsCommand,
      },
      {
        usage: 'describe <transactions..>',
        describe: 'Show the producer, state and partitions of transactional ids',
        load: async () =>
          (await import('../commands/transactions/describe.ts')).describeTransactionsCommand,
      },
      {
        usage: 'abort [transaction]',
        describe: 'Fence a producer and abort its transaction, or abort a hanging transaction',
        load: async () =>
          (await import('../commands/transactions/abort.ts')).abortTransactionCommand,
      },
      {
        usage: 'find-hanging [topics..]',
        describe: 'Find hanging transactions, which block read_committed consumers',
        load: async () =>
          (await import('../commands/transactions/find-hanging.ts')).findHangingCommand,
      },
    ],
  },
  {
    usage: 'cluster',
    describe: 'Describe the cluster and unregister brokers',
    examples: [
      ['$0 cluster describe', 'list the nodes'],
      ['$0 cluster unregister 4', 'remove a retired broker'],
    ],
    children: [
      {
        usage: 'describe',
        describe: 'List the nodes with their roles, racks and states',
        load: async () => (await import('../commands/cluster/describe.ts')).describeClusterCommand,
      },
      {
        usage: 'unregister <broker>',
        describe: 'Remove a retired broker from the cluster',
        load: async () =>
          (await import('../commands/cluster/unregister.ts')).unregisterBrokerCommand,
      },
    ],
  },
  {
    usage: 'quorum',
    describe: 'Inspect the metadata quorum and change its voters',
    examples: [
      ['$0 quorum status', 'show the leader, the voters and observers, and their lag'],
      ['$0 quorum add 4 --controller-listen 10.0.0.4:10092', 'add a voter'],
    ],
    children: [
      {
        usage: 'status',
        describe: 'Show the leader, voters and observers of the metadata quorum',
        load: async () => (await import('../commands/quorum/status.ts')).quorumStatusCommand,
      },
      {
        usage: 'add <node>',
        describe: 'Make a running controller a voter',
        load: async () => (await import('../commands/quorum/add.ts')).addVoterCommand,
      },
      {
        usage: 'remove <node>',
        describe: 'Remove a voter',
        load: async () => (await import('../commands/quorum/remove.ts')).removeVoterCommand,
      },
    ],
  },
  {
    usage: 'reassign',
    describe: 'Move replicas to other brokers',
    examples: [
      ['$0 reassign move orders --to 1-4', 'preview a reassignment; add --execute to start it'],
      ['$0 reassign verify --wait', 'wait until it is complete'],
    ],
    children: [
      {
        usage: 'move [topics..]',
        describe: 'Spread replicas over brokers and racks (a preview without --execute)',
        load: async () => (await import('../commands/reassign/move.ts')).moveReplicasCommand,
      },
      {
        usage: 'list',
        describe: 'List the reassignments in progress',
        load: async () => (await import('../commands/reassign/list.ts')).listReassignmentsCommand,
      },
      {
        usage: 'verify [topics..]',
        describe: 'Check whether reassignments are complete, and then remove their throttle',
        load: async () =>
          (await import('../commands/reassign/verify.ts')).verifyReassignmentsCommand,
      },
      {
        usage: 'cancel [topics..]',
        describe: 'Cancel reassignments in progress',
        load: async () =>
          (await import('../commands/reassign/cancel.ts')).cancelReassignmentsCommand,
      },
    ],
  },
  {
    usage: 'elect-leaders [topics..]',
    describe: 'Run a preferred or an unclean leader election',
    load: async () => (await import('../commands/elect-leaders.ts')).electLeadersCommand,
  },
  {
    usage: 'configs',
    describe: 'Read, change and explain settings of topics, brokers and groups',
    examples: [
      ['$0 configs set topic/orders retention.ms=3600000', 'keep records for an hour'],
      ['$0 configs explain retention.ms', 'explain a setting'],
    ],
    children: [
      {
        usage: 'get <resource> [names..]',
        describe:
          'Show the settings of topic/NAME, broker/ID, broker (the cluster-wide default) or group/NAME',
        load: async () => (await import('../commands/configs/get.ts')).getConfigsCommand,
      },
      {
        usage: 'set <resource> <settings..>',
        describe: 'Change settings: NAME=VALUE ...',
        load: async () => (await import('../commands/configs/set.ts')).setConfigsCommand,
      },
      {
        usage: 'unset <resource> <names..>',
        describe: 'Restore the default values of settings',
        load: async () => (await import('../commands/configs/unset.ts')).unsetConfigsCommand,
      },
      {
        usage: 'explain <name>',
        describe: 'Show the meaning, type, default and valid values of a setting',
        load: async () => (await import('../commands/configs/explain.ts')).explainConfigCommand,
      },
    ],
  },
  {
    usage: 'acls',
    describe: 'Manage access control lists (ACLs)',
    examples: [
      ['$0 acls add alice read,write topic/orders', 'let alice consume and produce'],
      ['$0 acls why alice write topic/orders', 'show which rule decides'],
      ['$0 acls suggest billing', 'list the ACLs that an application needs'],
    ],
    children: [
      {
        usage: 'list [resource]',
        describe: 'List all ACLs, or those of a resource or a user',
        load: async () => (await import('../commands/acls/list.ts')).listAclsCommand,
      },
      {
        usage: 'add <user> <operations> <resource>',
        describe: 'Add an ACL that allows or denies operations',
        load: async () => (await import('../commands/acls/change.ts')).addAclCommand,
      },
      {
        usage: 'remove <user> <operations> <resource>',
        describe: 'Remove an ACL',
        load: async () => (await import('../commands/acls/change.ts')).removeAclCommand,
      },
      {
        usage: 'why <user> <operation> <resource>',
        describe: 'Show whether a user is authorized for an operation, and which rule decides',
        load: async () => (await import('../commands/acls/why.ts')).whyAclCommand,
      },
      {
        usage: 'suggest <user>',
        describe: "List the ACLs that a user's recent requests needed",
        load: async () => (await import('../commands/acls/suggest.ts')).suggestAclsCommand,
      },
    ],
  },
  {
    usage: 'quotas',
    describe: 'Manage the quotas of users, clients and IP addresses',
    examples: [
      [
        '$0 quotas set user/alice producer_byte_rate=1000000',
        'allow one megabyte per second on each broker',
      ],
    ],
    children: [
      {
        usage: 'list',
        describe: 'List quotas',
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
    describe: 'Inspect log files',
    examples: [
      ['$0 log dump data/orders-0/*.log', 'print the batches of a partition'],
      ['$0 log dump data/orders-0/*.index', 'print the entries of its indexes'],
    ],
    children: [
      {
        usage: 'dump <files..>',
        describe: 'Print and verify the contents of segment and index files',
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
