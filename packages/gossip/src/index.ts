export { normalizeIp } from './addresses/ip.ts';
export type { GossipParts } from './context.ts';
export type {
  Announcement,
  GossipEffect,
  GossipFacts,
  GossipInput,
  GossipNews,
  GossipNotice,
  GossipOptions,
  ShareEntry,
} from './contract.ts';
export { CLOCK_RATE_SAFETY, PublicGossip as Gossip } from './deprecated/gossip.ts';
export { majorityAnsweredMs } from './lease/majority.ts';
export { isInbound, type LinkTable } from './links/link-table.ts';
export type { MeetOutcome } from './membership/handshake.ts';
export type {
  CountedType,
  IgnoredReason,
  MessageCount,
  MessageCounts,
} from './messages/message-counts.ts';
