import { ClientError } from '@weir/client'
import { KafkaError } from '@weir/protocol'
import t from 'tap'
import { describeFailure } from './describe-failure.ts'

t.test(
  'what the active controller did not answer is missing most likely for want of one',
  async t => {
    const said = (isOfController: boolean) =>
      describeFailure(new ClientError('timeout', 'h:1 did not answer', { isOfController }))
    t.match(said(true), /This request needs an active controller: check that a majority/)
    t.match(said(false), /Raise --timeout/)
  },
)

t.test('whoever may not do something is told how to find the missing ACL', async t => {
  const error = new KafkaError(
    'GROUP_AUTHORIZATION_FAILED',
    "group 'g': Group authorization failed.",
  )
  t.match(
    describeFailure(error),
    /^group 'g': Group authorization failed; .* 'weir acls suggest USER'/,
  )
  t.match(
    describeFailure(new KafkaError('SECURITY_DISABLED', 'No Authorizer is configured')),
    /start with authorizer\.class\.name=weir\.authorizer/,
  )
})
