export { crossSlotError } from './commands/cross-slot-error.ts';
export { ReplyMerger } from './commands/reply-merger.ts';
export {
  ASK_SERVER,
  encodeGetKeys,
  NO_KEYS,
  type Route,
  readKeysSlot,
  SEVERAL_SLOTS,
  SlotFinder,
} from './commands/slot-finder.ts';
export {
  type CommandPart,
  type Merging,
  type SplitCommand,
  splitCommand,
} from './commands/split-command.ts';
export { RouterError, type RouterErrorCode } from './errors.ts';
export { type Blocking, RoutedClient } from './order/lane.ts';
export { ReplyPlace, type WriteReply } from './order/reply-queue.ts';
export {
  type RequestBatch,
  RequestRouter,
  type RoutedRequest,
  type RouterEffects,
  type RouterOptions,
} from './order/request-router.ts';
export {
  type Redirection,
  type Refusal,
  readRedirection,
  refusalOf,
} from './redirections/refusal.ts';
export {
  isRepeatable,
  type RetryOptions,
  RetryPolicy,
  type RetryReason,
} from './redirections/retry-policy.ts';
export { RawReplies } from './replies/raw-replies.ts';
export { ClusterNode } from './slots/cluster-node.ts';
export {
  type ClusterView,
  type NodeAddress,
  type NodeView,
  readClusterView,
  type SlotsView,
  type ViewSource,
} from './slots/cluster-view.ts';
export { type ReadPolicy, readerOf, Shard } from './slots/shard.ts';
export {
  type RefresherEffect,
  type RefresherInput,
  type RefresherOptions,
  SlotRefresher,
} from './slots/slot-refresher.ts';
export { SlotTable } from './slots/slot-table.ts';
