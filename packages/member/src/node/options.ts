// The options of a member, their defaults, and their checks. No error quotes the secret.

import { parseAddress } from '@slotmesh/bus-node/internal';
import { normalizeIp } from '@slotmesh/gossip';
import type { SlotStore } from '@slotmesh/slot-store';
import type { Merge } from '../data/offers.ts';
import { MemberError } from '../errors.ts';
import { type Address, formatAddress } from '../roster/roster.ts';
import type { MemberInfo } from '../view.ts';

/** What `request` has sent to the owner of a key. */
export interface MemberRequest {
  /** A key that was given as bytes is decoded as UTF-8. */
  readonly key: string;
  /** The key as it was sent. Pass this to `owns` and `keySlot` if keys may be binary. */
  readonly keyBytes: Buffer;
  readonly data: Buffer;
  readonly from: MemberInfo;
  /** The key's fencing token when the handler was called. */
  readonly epoch: number;
}

// biome-ignore lint/suspicious/noConfusingVoidType: a handler without a return statement answers with no bytes
type Answer = string | Uint8Array | undefined | void;

/** The options of `joinCluster`. */
export interface MemberOptions {
  /** The TCP port for other members. 0 takes a free one, and needs `dir`. */
  readonly port: number;
  /** `host:port` of other members; it may include this one. Default: none, which founds a cluster. */
  readonly seeds?: readonly string[] | undefined;
  /** Up to 128 characters. A process joins only a cluster of its own name. Default: none. */
  readonly name?: string | undefined;
  /** No cluster is founded until this many processes take part. It does not delay joining one that runs. Default: 1. */
  readonly expect?: number | undefined;
  /** The folder for this member's id and votes. Default: `.slotmesh-member-PORT`. */
  readonly dir?: string | undefined;
  /** The IP address to listen on. Default: `127.0.0.1`. */
  readonly host?: string | undefined;
  /** The IP address at which the others reach this member. Default: `host`. */
  readonly announceHost?: string | undefined;
  /** Encrypts all links, and keeps out processes without it: 32 to 512 random characters. Default: none. */
  readonly secret?: string | undefined;
  /** This member has failed when it is silent for this long. At least 500. Default: 5000. */
  readonly nodeTimeoutMs?: number | undefined;
  /** The `address` of a member. This one takes no share, but all slots of that member when it fails or leaves. */
  readonly standbyFor?: string | undefined;
  /** Up to 512 characters that all members see, such as the URL of your service. Default: ''. */
  readonly meta?: string | undefined;
  /** The data that moves with the slots. Default: none. */
  readonly store?: SlotStore | undefined;
  /** Decides at the owner about each key that a returning member offers. Default: the owner's value if it has one, else the offered one. */
  readonly merge?: Merge | undefined;
  /** Answers `request` for the keys that this member owns, with up to 16 MiB. What it throws is reported to the caller. */
  readonly onRequest?: ((request: MemberRequest) => Answer | Promise<Answer>) | undefined;
}

export interface Settings extends Address, Pick<MemberOptions, 'merge' | 'onRequest'> {
  readonly name: string;
  readonly expect: number;
  readonly seeds: readonly Address[];
  readonly dir: string;
  readonly announceHost: string;
  readonly secret: string | undefined;
  readonly nodeTimeoutMs: number;
  readonly standbyFor: string;
  readonly meta: string;
  readonly store: SlotStore | undefined;
}

const PORT_MAX = 65_535;
const EXPECT_MAX = 1000;

/** Throws a {@link MemberError} that names the option. */
export function readOptions(options: MemberOptions): Settings {
  const {
    port,
    seeds = [],
    name,
    expect = 1,
    dir,
    host = '127.0.0.1',
    announceHost = host,
    secret,
    nodeTimeoutMs = 5000,
    standbyFor,
    meta = '',
    store,
    merge,
    onRequest,
    ...unknown
  } = { ...options };
  for (const name of Object.keys(unknown)) refuse(name, 'does not exist');
  if (!isWithin(port, 0, PORT_MAX)) refuse('port', `must be a whole number from 0 to ${PORT_MAX}`);
  if (!Array.isArray(seeds)) refuse('seeds', "must be an array such as ['127.0.0.1:7946']");
  if (name !== undefined && (typeof name !== 'string' || !isWithin(name.length, 1, 128)))
    refuse('name', 'must be a string of 1 to 128 characters');
  if (!isWithin(expect, 1, EXPECT_MAX))
    refuse('expect', `must be a whole number from 1 to ${EXPECT_MAX}`);
  if (dir === undefined && port === 0) refuse('dir', 'is needed with port 0');
  if (dir !== undefined && (typeof dir !== 'string' || dir === '')) refuse('dir', 'must be a path');
  if (!isWithin(nodeTimeoutMs, 500, 3_600_000))
    refuse('nodeTimeoutMs', 'must be a whole number from 500 to 3600000');
  if (typeof meta !== 'string' || meta.length > 512)
    refuse('meta', 'must be a string of at most 512 characters');
  if (secret !== undefined && !isStrong(secret)) {
    refuse(
      'secret',
      'must be 32 to 512 random ASCII characters without spaces. Make one with: openssl rand -hex 32',
    );
  }
  for (const name of ['keys', 'get', 'set', 'drop'] as const) {
    if (store !== undefined && !isPlainFunction(store?.[name]))
      refuse('store', `needs a synchronous function ${name}`);
  }
  if (merge !== undefined && (store === undefined || !isPlainFunction(merge)))
    refuse('merge', 'must be a synchronous function, and needs a store');
  if (onRequest !== undefined && typeof onRequest !== 'function')
    refuse('onRequest', 'must be a function');
  const settings = {
    ...{ port, name: name ?? '', expect, secret, nodeTimeoutMs, meta, store, merge, onRequest },
    seeds: seeds.map((seed) => readAddress('seeds', seed)),
    dir: dir ?? `.slotmesh-member-${port}`,
    host: readIp('host', host),
    announceHost: readIp('announceHost', announceHost),
  };
  if (['0.0.0.0', '::'].includes(settings.announceHost)) {
    refuse(
      'announceHost',
      `must name the address that other members reach, which ${announceHost} does not`,
    );
  }
  return {
    ...settings,
    standbyFor: readStandbyFor(standbyFor, { host: settings.announceHost, port }),
  };
}

function readStandbyFor(text: unknown, own: Address): string {
  if (text === undefined) return '';
  const { host, port } = readAddress('standbyFor', text);
  const address = formatAddress({ host: readIp('standbyFor', host), port });
  return address === formatAddress(own)
    ? refuse('standbyFor', 'names this member itself')
    : address;
}

function readAddress(name: string, text: unknown): Address {
  return parseAddress(text) ?? refuse(name, `needs host:port, not ${String(text)}`);
}

function readIp(name: string, text: unknown): string {
  return (
    (typeof text === 'string' && normalizeIp(text)) ||
    refuse(name, `needs an IP address, not ${String(text)}`)
  );
}

/** A recorded handshake lets anyone test guesses at full speed. */
function isStrong(secret: unknown): boolean {
  return typeof secret === 'string' && /^[!-~]{32,512}$/.test(secret) && new Set(secret).size >= 8;
}

function isPlainFunction(value: unknown): boolean {
  return typeof value === 'function' && !value.constructor.name.startsWith('Async');
}

function isWithin(value: number, min: number, max: number): boolean {
  return Number.isInteger(value) && value >= min && value <= max;
}

function refuse(name: string, problem: string): never {
  throw new MemberError('BAD_OPTION', `The option ${name} ${problem}`);
}
