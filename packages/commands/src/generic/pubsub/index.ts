import type { FamilyHandlers } from '../../engine/command-handler.ts';
import {
  psubscribeCommand,
  publishCommand,
  pubsubChannelsCommand,
  pubsubNumpatCommand,
  pubsubNumsubCommand,
  pubsubShardchannelsCommand,
  pubsubShardnumsubCommand,
  punsubscribeCommand,
  spublishCommand,
  ssubscribeCommand,
  subscribeCommand,
  sunsubscribeCommand,
  unsubscribeCommand,
} from './pubsub.ts';

export const PUBSUB: FamilyHandlers<'pubsub'> = {
  publish: publishCommand,
  subscribe: subscribeCommand,
  unsubscribe: unsubscribeCommand,
  psubscribe: psubscribeCommand,
  punsubscribe: punsubscribeCommand,
  ssubscribe: ssubscribeCommand,
  sunsubscribe: sunsubscribeCommand,
  spublish: spublishCommand,
  'pubsub|channels': pubsubChannelsCommand,
  'pubsub|numpat': pubsubNumpatCommand,
  'pubsub|numsub': pubsubNumsubCommand,
  'pubsub|shardchannels': pubsubShardchannelsCommand,
  'pubsub|shardnumsub': pubsubShardnumsubCommand,
};
