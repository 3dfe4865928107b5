// Keyspace notifications. Other messages reach every node over the cluster bus, but an event exists only on the node of its key.

import { type Arguments, latin1 } from '@slotmesh/resp';
import { startsWith } from '../runtime/bytes.ts';
import { kindOfKey, literalStartOf, nameOfKey } from './subscription.ts';

const LF = 0x0a;
const UNDERSCORE = 0x5f;
/** How their channels begin. Those of fields of hashes are in Redis 8. */
const PREFIXES = [
  'keyspace',
  'keyevent',
  'subkeyspace',
  'subkeyevent',
  'subkeyspaceitem',
  'subkeyspaceevent',
].map((name) => `__${name}@`);

/** Whether the channel at `start` carries events. */
export function isEventChannel(bytes: Uint8Array, start = 0): boolean {
  return bytes[start] === UNDERSCORE && PREFIXES.some((prefix) => startsWith(bytes, prefix, start));
}

/** Whether a subscription may receive events. A pattern is judged by the text before its first wildcard. */
export function mayReceiveEvents(key: string): boolean {
  const [kind, name] = [kindOfKey(key), nameOfKey(key)];
  if (kind === 'shardChannel') return false;
  if (name[0] === '_' && PREFIXES.some((prefix) => name.startsWith(prefix))) return true;
  if (kind === 'channel') return false;
  const literal = literalStartOf(name);
  return PREFIXES.some((prefix) => prefix.startsWith(literal));
}

/** What the push or array at `start` is: `message`, `pmessage` or `smessage`. */
export function kindOfMessage(
  bytes: Uint8Array,
  start: number,
): 'event' | 'message' | 'shardMessage' {
  const afterLine = (at: number) => bytes.indexOf(LF, at) + 1;
  const wordAt = afterLine(afterLine(start));
  if (startsWith(bytes, 's', wordAt)) return 'shardMessage';
  let at = afterLine(wordAt);
  if (startsWith(bytes, 'p', wordAt)) {
    const patternAt = afterLine(at);
    at = patternAt + Number(latin1(bytes, at + 1, patternAt - 2)) + 2;
  }
  return isEventChannel(bytes, afterLine(at)) ? 'event' : 'message';
}

/** The error for PUBLISH to a channel of events, or null. A subscriber would get the message from every primary. */
export function problemOfPublish({ buffer, starts }: Arguments): string | null {
  if (!isEventChannel(buffer, starts[1])) return null;
  return 'ERR PUBLISH to a channel of keyspace notifications is not available through the proxy: every primary would deliver the message';
}
