// Hot path: per packet. The ping extension with the digest of the sender's table. Only nodes with short messages get it.

import { MessageFlag, type PingExtension, type PingMessage } from '@slotmesh/cluster-bus';
import type { NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import type { Digest } from '../state/view-digest.ts';

/** "sd", far above the types of Redis and Valkey. */
const TYPE = 0x7364;
/** The three sums, big-endian, and four zeros. */
const DATA_BYTES = 16;

export function digestExtension({ members, living, health }: Digest): PingExtension {
  const data = new Uint8Array(DATA_BYTES);
  for (const [i, sum] of [members, living, health].entries()) {
    for (let k = 0; k < 4; k++) data[4 * i + k] = sum >> (24 - 8 * k);
  }
  return { kind: 'unknown', type: TYPE, data };
}

/** Notes what a member says about its table. */
export function noteDigest(
  { agreements, options }: GossipContext,
  sender: NodeIndex,
  { header, extensions }: PingMessage,
): void {
  const isOn =
    options.shortMessages === true && (header.messageFlags & MessageFlag.shortFrames) !== 0;
  agreements.note(sender, isOn, isOn ? digestIn(extensions) : null);
}

function digestIn(extensions: readonly PingExtension[]): Digest | null {
  for (const extension of extensions) {
    if (extension.kind !== 'unknown' || extension.type !== TYPE) continue;
    const { data } = extension;
    if (data.length < DATA_BYTES) return null;
    return { members: wordAt(data, 0), living: wordAt(data, 4), health: wordAt(data, 8) };
  }
  return null;
}

function wordAt(data: Uint8Array, at: number): number {
  return (data[at] << 24) | (data[at + 1] << 16) | (data[at + 2] << 8) | data[at + 3];
}
