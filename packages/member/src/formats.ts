// Messages and the saved state as bytes. Both are JSON, and are checked field by field when they are read. Unknown fields are dropped.

import { crc16, SlotSet } from '@slotmesh/crc16-slots';
import type { TransferMessage } from './data/transfers.ts';
import type { PostMessage } from './messaging/post.ts';
import type { Ballot, Message, Proposal, SavedState } from './roster/messages.ts';
import type { Entry, Move, Peer, Profile, Roster } from './roster/roster.ts';
import { RELEASED_SEATS_MAX } from './roster/seats.ts';

/** Anything that one member sends to another, apart from gossip. */
export type Packet = Message | TransferMessage | PostMessage;

const FILE_FORMAT = 1;
const LINE_END = 10;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** One line of JSON. The bytes of a piece or a batch follow it. */
export function encodePacket(packet: Packet): Uint8Array {
  if (!('bytes' in packet)) return encoder.encode(`${JSON.stringify(packet)}\n`);
  const { bytes, ...fields } = packet;
  const line = encoder.encode(`${JSON.stringify(fields)}\n`);
  const whole = new Uint8Array(line.length + bytes.length);
  whole.set(line);
  whole.set(bytes, line.length);
  return whole;
}

/** Null for anything else, such as a kind that a later release has added. */
export function decodePacket(bytes: Uint8Array): Packet | null {
  try {
    const end = bytes.indexOf(LINE_END) + 1;
    const json = JSON.parse(decoder.decode(bytes.subarray(0, end)));
    const read = PACKETS.get(json.kind);
    if (read === undefined) return null;
    const packet = Object.assign(read(json), { kind: json.kind });
    const hasBytes = json.kind === 'piece' || json.kind === 'batch';
    return (hasBytes ? { ...packet, bytes: bytes.subarray(end) } : packet) as Packet;
  } catch {
    return null;
  }
}

export function encodeState(state: SavedState): Uint8Array {
  const json = JSON.stringify(state);
  return encoder.encode(
    `{"format":${FILE_FORMAT},"checksum":${checksumOf(json)},"state":${json}}\n`,
  );
}

/** Throws an error that names the flaw. */
export function decodeState(bytes: Uint8Array): SavedState {
  const { format, checksum, state } = JSON.parse(decoder.decode(bytes));
  if (format !== FILE_FORMAT) throw new Error(`its format is ${format}, not ${FILE_FORMAT}`);
  if (checksum !== checksumOf(JSON.stringify(state))) throw new Error('its checksum is wrong');
  return savedState(state);
}

function checksumOf(json: string): number {
  return crc16(encoder.encode(json));
}

type Reader<T> = (json: unknown) => T;

function checked<T>(name: string, isValid: (json: unknown) => boolean): Reader<T> {
  return (json) => {
    if (!isValid(json)) throw new Error(`a field is not ${name}`);
    return json as T;
  };
}

function object<T>(fields: { readonly [K in keyof T]: Reader<T[K]> }): Reader<T> {
  const names = Object.keys(fields) as (keyof T)[];
  return (json) => {
    const result = {} as T;
    for (const name of names) result[name] = fields[name]((json as T)[name]);
    return result;
  };
}

function list<T>(read: Reader<T>): Reader<T[]> {
  return (json) => array(json).map(read);
}

function nullable<T>(read: Reader<T>): Reader<T | null> {
  return (json) => (json === null ? null : read(json));
}

/** For a field that an earlier release does not write. */
function optional<T>(read: Reader<T>, absent: T): Reader<T> {
  return (json) => (json === undefined ? absent : read(json));
}

const array = checked<unknown[]>('a list', Array.isArray);
const text = checked<string>('a string', (json) => typeof json === 'string');
const flag = checked<boolean>('a boolean', (json) => typeof json === 'boolean');
const count = checked<number>('a count', (json) => Number.isSafeInteger(json) && Number(json) >= 0);
const id = checked<string>('an id', (json) => /^[0-9a-f]{40}$/.test(text(json)));
const host = checked<string>('an IP address', (json) => /^[0-9a-f.:]{2,45}$/.test(text(json)));
const port = checked<number>('a port', (json) => count(json) > 0 && count(json) <= 0xffff);
const slots: Reader<SlotSet> = (json) => SlotSet.parse(text(json));
const texts = list(text);

const profileFields = {
  id,
  host,
  port,
  run: count,
  timeoutMs: count,
  meta: text,
  standbyFor: text,
  hasStore: flag,
};
const roster = object<Roster>({
  cluster: id,
  version: count,
  voters: list(object<Peer>({ id, host, port })),
  votersSince: count,
  members: list(object<Entry>({ ...profileFields, since: count, isLeaving: flag, slots })),
  moves: list(object<Move>({ id: text, from: id, to: id, slots })),
  left: texts,
});
const ballot = object<Ballot>({ round: count, by: text });
const voteFields = {
  promised: nullable(ballot),
  accepted: nullable(object<Proposal>({ ballot, roster })),
};
const savedState = object<SavedState>({
  id,
  run: count,
  name: optional(text, ''),
  roster: nullable(roster),
  strays: optional(slots, SlotSet.EMPTY),
  ...voteFields,
});
const head = { cluster: text, version: count, name: optional<string | null>(text, null) };
const sessions = { from: count, to: count };

const READERS: {
  [K in Packet['kind']]: Reader<Omit<Extract<Packet, { kind: K }>, 'kind' | 'bytes'>>;
} = {
  hello: object({ ...head, seeds: texts, hasAll: flag, expect: optional(count, 1) }),
  behind: object(head),
  roster: object({ ...head, roster, isToSeed: optional(flag, false) }),
  status: object({
    ...head,
    profile: object<Profile>(profileFields),
    seatsMax: optional(count, RELEASED_SEATS_MAX),
    sentMs: count,
    isConnected: flag,
    isStarting: optional(flag, false),
    isLeaving: flag,
    sent: texts,
    abandoned: texts,
    silent: texts,
  }),
  answer: object({ ...head, run: count, sentMs: count, votersSince: count, granted: count }),
  prepare: object({ ...head, ballot }),
  accept: object({ ...head, ballot, roster }),
  vote: object({ ...head, ...voteFields }),
  offer: object({ move: text }),
  want: object({ move: text, index: nullable(count) }),
  piece: object({ move: text }),
  batch: object({ ...sessions, index: count, attempt: count }),
  receipt: object({ ...sessions, next: count, missed: count }),
};
const PACKETS = new Map<string, Reader<object>>(Object.entries(READERS));
