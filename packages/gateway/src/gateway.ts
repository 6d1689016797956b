// What a node serves over HTTP beside metrics and health, as a client of its own broker. Requests of the REST
// API run on connections of their users, so that nothing here can do what the user could not do otherwise.

import { type Address, Cluster } from '@weir/client'
import type { Env, HttpSite } from '@weir/core'
import { SubjectRights } from './access/subject-rights.ts'
import { type UserAccess, Users } from './access/users.ts'
import type { RegistryServices } from './registry/api-call.ts'
import { examinerOf } from './registry/examiner.ts'
import { RecordChecks } from './registry/record-checks.ts'
import { RegistrySite } from './registry/registry-site.ts'
import { SchemaTopic } from './registry/schema-topic.ts'
import { RecordSchemas } from './rest/record-schemas.ts'
import { RestSite } from './rest/rest-site.ts'
import { ConsumerInstances } from './rest/v2/consumer-instances.ts'

export interface GatewayOptions {
  /** A listener for clients of this node, in the network of `env`. */
  readonly bootstrap: Address
  readonly version: string
  readonly access: UserAccess
  readonly isEncrypted?: boolean
}

export interface Registry {
  readonly topic: SchemaTopic
  readonly schemas: RecordSchemas
  readonly rights: SubjectRights
}

const CLIENT_ID = 'weir-gateway'

export class Gateway {
  readonly sites: readonly HttpSite[]
  /** For the broker, which asks about the records of topics with schema validation. */
  readonly recordChecks: RecordChecks
  /** For the web console. */
  readonly registry: Registry
  readonly #topic: SchemaTopic
  readonly #cluster: Cluster
  readonly #users: Users
  readonly #consumers: ConsumerInstances

  /** The registry's own topic is read and written through `env`. */
  constructor(env: Env, { bootstrap, version, access, isEncrypted = false }: GatewayOptions) {
    const options = { bootstrap: [bootstrap], clientId: CLIENT_ID }
    this.#topic = new SchemaTopic(env, options)
    this.#cluster = new Cluster(env, options)
    this.#users = new Users(env.clock, access)
    this.#consumers = new ConsumerInstances(env)
    this.recordChecks = new RecordChecks(env.clock, this.#topic)
    const examiner = examinerOf(env)
    const rights = new SubjectRights(access.allows)
    const services: RegistryServices = {
      topic: this.#topic,
      examiner,
      clusterId: async () => {
        if (this.#cluster.clusterId === null) await this.#cluster.refreshMetadata([])
        return this.#cluster.clusterId ?? ''
      },
      version,
    }
    const schemas = new RecordSchemas(env, this.#topic, examiner, rights)
    this.registry = { topic: this.#topic, schemas, rights }
    const rest = {
      schemas,
      consumers: this.#consumers,
      isEncrypted,
    }
    const registry = new RegistrySite(services, { users: this.#users, rights }, env.log)
    this.sites = [registry, new RestSite(rest, this.#users, env.log, version)]
  }

  async close(): Promise<void> {
    await this.#consumers.close()
    this.#users.close()
    this.#topic.close()
    this.#cluster.close()
  }
}
