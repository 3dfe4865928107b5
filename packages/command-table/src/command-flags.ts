// The flags of a command as bits, so that each command that runs costs a few comparisons.

import type { CommandFacts } from './facts.ts';

/** Flags that routing and execution look at. Some are not among those that COMMAND INFO shows. */
export const CommandFlag = {
  write: 1,
  readonly: 2,
  /** Runs before the client has logged in. */
  noAuth: 4,
  pubsub: 8,
  fast: 16,
  /** Runs for a RESP2 client that has subscriptions. */
  inSubscribedContext: 32,
  /** Its keys are channels of sharded pub/sub. */
  shardedPubSub: 64,
  /** Runs at once also between MULTI and EXEC. */
  inTransaction: 128,
  /** Cannot be part of a transaction. */
  noMulti: 256,
  /** EXEC, which is routed by the keys of what it runs. */
  exec: 512,
  /** Hidden from MONITOR. */
  admin: 1024,
  skipSlowLog: 2048,
  /** Refused where memory has run out. */
  denyOom: 4096,
  /** Reaches other nodes although it writes no keys, so it waits while writes are paused. */
  mayReplicate: 8192,
  /** Each call takes about the same time, so measuring a sample of the calls is enough. */
  sampled: 16384,
  /** DEBUG and its subcommands: `enable-debug-command` says which clients may use them. */
  debug: 32768,
  /** Runs while data are being loaded. */
  loading: 65536,
  /** Runs on a replica whose data may be old (`replica-serve-stale-data no`). */
  stale: 131072,
  /** Served by a node that imports the slot, as if ASKING had preceded it. */
  asking: 262144,
  /** Scripts may not call it. */
  noScript: 524288,
  /** Shows itself to monitors before it runs, so that the commands inside it follow. */
  skipMonitor: 1048576,
  /** Runs while a script has been running for long. */
  allowBusy: 2097152,
  /** Runs a script, which may say that it needs less than others: `#!lua flags=no-writes`. */
  script: 4194304,
} as const;

const SUBSCRIBED_CONTEXT = new Set([
  'ping',
  'subscribe',
  'ssubscribe',
  'unsubscribe',
  'sunsubscribe',
  'psubscribe',
  'punsubscribe',
  'quit',
  'reset',
]);
const IN_TRANSACTION = new Set(['exec', 'discard', 'multi', 'watch', 'quit', 'reset']);
const MAY_REPLICATE = new Set([
  'publish',
  'spublish',
  'pfcount',
  'eval',
  'evalsha',
  'fcall',
  'script|load',
  'script|flush',
]);
const SCRIPTS = new Set(['eval', 'eval_ro', 'evalsha', 'evalsha_ro', 'fcall', 'fcall_ro']);
const SHARDED_PUBSUB = new Set(['ssubscribe', 'sunsubscribe', 'spublish']);

/** {@link CommandFlag} bits of the command with that full name. */
export function commandFlags(name: string, { flags = '', complexity }: CommandFacts): number {
  const words = new Set(flags.split(' '));
  const bit = (word: string, flag: number) => (words.has(word) ? flag : 0);
  const usesKeys = words.has('write') || words.has('readonly');
  return (
    bit('write', CommandFlag.write) |
    bit('readonly', CommandFlag.readonly) |
    bit('no_auth', CommandFlag.noAuth) |
    bit('pubsub', CommandFlag.pubsub) |
    bit('fast', CommandFlag.fast) |
    bit('no_multi', CommandFlag.noMulti) |
    bit('admin', CommandFlag.admin) |
    bit('skip_commandlog', CommandFlag.skipSlowLog) |
    bit('loading', CommandFlag.loading) |
    bit('stale', CommandFlag.stale) |
    bit('asking', CommandFlag.asking) |
    bit('denyoom', CommandFlag.denyOom) |
    bit('noscript', CommandFlag.noScript) |
    bit('skip_monitor', CommandFlag.skipMonitor) |
    bit('allow_busy', CommandFlag.allowBusy) |
    (SCRIPTS.has(name) ? CommandFlag.script : 0) |
    (words.has('fast') || (usesKeys && complexity === 'O(1)') ? CommandFlag.sampled : 0) |
    (MAY_REPLICATE.has(name) ? CommandFlag.mayReplicate : 0) |
    (IN_TRANSACTION.has(name) ? CommandFlag.inTransaction : 0) |
    (name === 'exec' ? CommandFlag.exec : 0) |
    (name === 'debug' || name.startsWith('debug|') ? CommandFlag.debug : 0) |
    (SUBSCRIBED_CONTEXT.has(name) ? CommandFlag.inSubscribedContext : 0) |
    (SHARDED_PUBSUB.has(name) ? CommandFlag.shardedPubSub : 0)
  );
}
