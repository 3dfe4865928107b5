// What a script sends to the bus: messages that no node has sent, and changes to the bytes of a message or a file. A forged message says
// what its sender would say now, except for some fields.

import {
  type BusHeader,
  type BusMessage,
  type GossipEntry,
  MessageFlag,
  NodeFlag,
  type PingExtension,
} from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { flipBit } from '../disk/sector-file.ts';
import { BUS_PORT_OFFSET } from '../world/contract.ts';
import { badArgument, type Kind, pattern, type Setting, setting } from './grammar.ts';
import { NUMBER, parseNumber, SLOT_LIST, text } from './kinds.ts';
import { indexOf } from './names.ts';
import type { Stage } from './stage.ts';

export const FORGED_KINDS = ['ping', 'pong', 'meet', 'fail', 'update', 'request', 'vote'] as const;

/** All that a forged message may contain. */
interface Draft {
  header: BusHeader;
  gossip: readonly GossipEntry[];
  extensions: readonly PingExtension[];
  /** Of a FAIL or an UPDATE. */
  about: { node: string | null; configEpoch: number; slots: SlotSet };
}

export type Field = (draft: Draft, stage: Stage) => void;

/** A node, or an id that no node needs to have. */
const ID: Kind<(stage: Stage) => string> = pattern('ID', 'a node or an id', (word) => {
  if (/^[0-9a-z]{40}$/.test(word)) return () => word;
  return indexOf(word) === -1 ? undefined : (stage) => stage.node(indexOf(word)).id;
});

const HEALTH_FLAGS: Readonly<Record<string, number>> = {
  ...{ ok: 0, pfail: NodeFlag.pfail, fail: NodeFlag.fail },
};

const GOSSIP: Kind<readonly (readonly [node: number, flag: number])[]> = pattern(
  'GOSSIP',
  'B:ok, B:pfail or B:fail',
  (word) => {
    const entries = word.split(',').map((entry) => {
      const [name, health] = entry.split(':');
      return [indexOf(name), HEALTH_FLAGS[health]] as const;
    });
    return entries.every(([node, flag]) => node !== -1 && flag !== undefined) ? entries : undefined;
  },
);

function header<V>(
  kind: Kind<V>,
  change: (value: V, stage: Stage) => Partial<BusHeader>,
): Setting<Field> {
  return setting(kind, (value) => (draft, stage) => {
    draft.header = { ...draft.header, ...change(value, stage) };
  });
}

export const FORGED_FIELDS: Readonly<Record<string, Setting<Field>>> = {
  sender: header(ID, (id, stage) => ({ sender: id(stage) })),
  epoch: header(NUMBER, (currentEpoch) => ({ currentEpoch })),
  'config-epoch': header(NUMBER, (configEpoch) => ({ configEpoch })),
  slots: header(SLOT_LIST, (slots) => ({ slots })),
  'replica-of': header(ID, (id, stage) => {
    return { replicaOf: id(stage), flags: NodeFlag.myself | NodeFlag.replica };
  }),
  tells: setting(GOSSIP, (entries) => (draft, stage) => {
    draft.gossip = entries.map(([node, flag]) => gossipEntry(stage, node, flag));
  }),
  hostname: setting(text('TEXT'), (hostname) => (draft) => {
    draft.extensions = [{ kind: 'hostname', hostname }];
  }),
  about: setting(ID, (id) => (draft, stage) => {
    draft.about.node = id(stage);
  }),
  'about-epoch': setting(NUMBER, (epoch) => (draft) => {
    draft.about.configEpoch = epoch;
  }),
  'about-slots': setting(SLOT_LIST, (slots) => (draft) => {
    draft.about.slots = slots;
  }),
};

export function forgeMessage(
  stage: Stage,
  kind: (typeof FORGED_KINDS)[number],
  from: number,
  fields: readonly Field[],
): BusMessage {
  const draft: Draft = {
    header: headerOf(stage, from),
    gossip: [],
    extensions: [],
    about: { node: null, configEpoch: 0, slots: SlotSet.EMPTY },
  };
  for (const set of fields) set(draft, stage);
  const { header, gossip, extensions, about } = draft;
  switch (kind) {
    case 'fail':
    case 'update':
      if (about.node === null) throw badArgument(`expected about=NODE in a forged ${kind}`);
      if (kind === 'fail') return { kind, header, node: about.node };
      return { kind, header, ...about, node: about.node };
    case 'request':
      return { kind: 'failoverAuthRequest', header };
    case 'vote':
      return { kind: 'failoverAuthAck', header };
    default:
      return { kind, header, gossip, extensions };
  }
}

function headerOf(stage: Stage, from: number): BusHeader {
  const { id, topology } = stage.node(from);
  const { self, currentEpoch, clusterState } = topology;
  const { port, altPort, busPort } = topology.addressOf(self);
  return {
    sender: id,
    currentEpoch,
    configEpoch: topology.configEpochOf(self),
    offset: 0,
    slots: topology.slotsOf(self),
    replicaOf: null,
    host: '',
    ...{ port, altPort, busPort },
    flags: NodeFlag.myself | NodeFlag.primary,
    clusterState,
    messageFlags: MessageFlag.extensionData,
  };
}

function gossipEntry(stage: Stage, index: number, flag: number): GossipEntry {
  const { id, place, clockMs } = stage.node(index);
  return {
    node: id,
    pingSentS: 0,
    pongReceivedS: Math.floor(clockMs / 1000),
    host: place.host,
    port: place.port,
    altPort: 0,
    busPort: place.port + BUS_PORT_OFFSET,
    flags: NodeFlag.primary | flag,
  };
}

export type Patch = (bytes: Uint8Array) => Uint8Array;

const INTEGER_BYTES: Readonly<Record<string, number>> = { u8: 1, u16: 2, u32: 4, u64: 8 };

export const PATCH: Kind<Patch> = pattern(
  'PATCH',
  'a patch (u8@N=V, u16@N=V, u32@N=V, u64@N=V, text@N=T, bit@N, cut@N)',
  (word) => {
    const [, what, at, value] = /^([a-z]+\d*)@(\d+)(?:=(.+))?$/.exec(word) ?? [];
    const offset = Number(at);
    if (value === undefined) {
      if (what === 'bit') return (bytes) => flipBitIn(bytes, offset);
      return what === 'cut' ? (bytes) => bytes.slice(0, offset) : undefined;
    }
    if (what === 'text') return write(offset, new TextEncoder().encode(value));
    const size = INTEGER_BYTES[what];
    const number = parseNumber(value);
    if (size === undefined || number === undefined) return undefined;
    const digits = Array.from({ length: size }, (_, i) => {
      return Math.floor(number / 256 ** (size - 1 - i)) % 256;
    });
    return write(offset, digits);
  },
);

export function flipBitIn(bytes: Uint8Array, bit: number): Uint8Array {
  if (bit >= bytes.length * 8) throw badArgument(`there is no bit ${bit} in ${bytes.length} bytes`);
  return flipBit(bytes, bit);
}

function write(offset: number, digits: ArrayLike<number>): Patch {
  return (bytes) => {
    if (offset + digits.length > bytes.length) {
      throw badArgument(`byte ${offset} is not within ${bytes.length} bytes`);
    }
    const result = bytes.slice();
    result.set(digits, offset);
    return result;
  };
}
