// How many messages a subscriber may leave unread: the class `pubsub` of `client-output-buffer-limit`. The proxy reads from the nodes
// whether or not its client does, so their limit never meets a slow subscriber.

import { encodeCommand, latin1 } from '@slotmesh/resp';
import { isString, stringIn } from '../protocol/merge-replies.ts';
import type { Peers } from '../runtime/peers.ts';
import { type ProxyCoreSettings, SUBSCRIBER_BUFFER_MB } from '../settings/settings.ts';

export const LIMIT_DIRECTIVE = 'client-output-buffer-limit';

const MIB = 1024 * 1024;
const UNITS: ReadonlyMap<string, number> = new Map([
  ['k', 1e3],
  ['kb', 1024],
  ['m', 1e6],
  ['mb', MIB],
  ['g', 1e9],
  ['gb', 1024 * MIB],
]);
const PUBSUB_CLASS = /\bpubsub +(\d*)([a-z]*) +(\d*)([a-z]*) +\+?(\d+)/gi;

/** 0 bytes are no limit. */
export interface OutputLimit {
  readonly hardBytes: number;
  readonly softBytes: number;
  /** How long a client may stay above `softBytes`. */
  readonly softSeconds: number;
}

export function limitOfMb(megabytes: number = SUBSCRIBER_BUFFER_MB): OutputLimit {
  return { hardBytes: megabytes * MIB, softBytes: 0, softSeconds: 0 };
}

/** The last class `pubsub` in a value that the nodes have accepted; null if it has none. */
export function parseLimit(value: string): OutputLimit | null {
  const match = [...value.matchAll(PUBSUB_CLASS)].at(-1);
  if (match === undefined) return null;
  const amountAt = (i: number): number => {
    const unit = UNITS.get(match[i + 1]?.toLowerCase()) ?? 1;
    return Math.min(Number(match[i]) * unit, Number.MAX_SAFE_INTEGER);
  };
  return { hardBytes: amountAt(1), softBytes: amountAt(3), softSeconds: amountAt(5) };
}

/** As CONFIG GET prints it. */
export function formatLimit({ hardBytes, softBytes, softSeconds }: OutputLimit): string {
  return `pubsub ${hardBytes} ${softBytes} ${softSeconds}`;
}

/** A value of the directive, with `limit` as its class `pubsub`. */
export function withLimit(value: string, limit: OutputLimit): string {
  return value.replace(PUBSUB_CLASS, formatLimit(limit));
}

/** The limit of one worker. */
export class SubscriberLimit {
  /** By CONFIG SET. It holds until the setting changes. */
  changed: OutputLimit | null = null;
  #configured: OutputLimit;

  constructor({ subscriberBufferMb }: ProxyCoreSettings) {
    this.#configured = limitOfMb(subscriberBufferMb);
  }

  get current(): OutputLimit {
    return this.changed ?? this.#configured;
  }

  changeSettings({ subscriberBufferMb }: ProxyCoreSettings): void {
    const configured = limitOfMb(subscriberBufferMb);
    if (configured.hardBytes !== this.#configured.hardBytes) this.changed = null;
    this.#configured = configured;
  }

  /** A worker that replaces another one has missed CONFIG SET. */
  learnFrom(peers: Peers): void {
    peers.run(encodeCommand(['CONFIG', 'GET', LIMIT_DIRECTIVE]), (replies) => {
      const reply = replies.find(isString);
      if (reply !== undefined) this.changed ??= parseLimit(latin1(stringIn(reply)));
    });
  }
}
