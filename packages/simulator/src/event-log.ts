// The event log: one line for each event, in fixed columns: time in seconds, node, what, detail.
//
//      12.340  n3    <- ping                  on 14: from n2, epoch 7/3, 5461 slots; 3 entries, n4 pfail

import {
  type BusHeader,
  type BusMessage,
  type GossipEntry,
  NodeFlag,
  type PingExtension,
} from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { NodeNames } from './node-names.ts';
import type { Change, Observer, Position, SimNode, World } from './world/contract.ts';

const TIME_WIDTH = 10;
const NODE_WIDTH = 6;
const WHAT_WIDTH = 25;
/** Of longer lists, only the length is written; of longer slot ranges, only the number of slots. */
const LIST_LENGTH_MAX = 8;
const RANGES_LENGTH_MAX = 60;

/** One event of a run. */
export interface LogEvent {
  /** Virtual ms since the run began. */
  readonly atMs: number;
  /** The index of a node; -1 = none. */
  readonly node: number;
  readonly what: string;
  /** Describes the event in words. Most events of a run are never described, so this is done on demand. */
  readonly detail: () => string;
  /** A fault, an order of an operator, the start or end of a process, or a notice of a node. */
  readonly isNews: boolean;
}

/** The event as a line in fixed columns. */
export function logLine({ atMs, node, what, detail }: LogEvent): string {
  const time = (atMs / 1000).toFixed(3).padStart(TIME_WIDTH);
  const name = (node < 0 ? '-' : `n${node}`).padEnd(NODE_WIDTH);
  return `${time}  ${name}${what.padEnd(WHAT_WIDTH)}${detail()}`.trimEnd();
}

/** An observer that makes log events of what happens in a world. */
export function logEvents(world: World, write: (event: LogEvent) => void): Observer {
  const names = new NodeNames();
  const log =
    (isNews: boolean) =>
    (node: SimNode | null, what: string, detail: () => string): void => {
      write({ atMs: world.nowMs, node: node?.index ?? -1, what, detail, isNews });
    };
  const news = log(true);
  const detail = log(false);
  return {
    started(node) {
      names.set(node.id, `n${node.index}`);
      const text = describeStart(node);
      news(node, 'start', () => text);
    },
    stopped: (node, end) => news(node, 'stop', () => end),
    noted: (what, text, node) => news(node, `~ ${what}`, () => names.inText(text)),
    logged: (node, line) => detail(node, '# log', () => names.inText(line)),
    noticed: (node, notice) => news(node, `* ${notice.kind}`, () => fields(notice, names)),
    replicationNoticed: (node, notice) => {
      news(node, `* ${notice.kind}`, () => fields(notice, names));
    },
    executed(node, command, { text }) {
      // CLUSTER RESET HARD gives the node another id.
      names.set(node.id, `n${node.index}`);
      news(node, `! ${command.kind}`, () => {
        const words = fields(command, names);
        return words === '' ? text : `${words}: ${text}`;
      });
    },
    linkUp: (node, link, host) => detail(node, '<- link up', () => `${link}: ${host}`),
    linkDown: (node, link) => detail(node, '<- link down', () => `${link}`),
    receiving: (node, link, message) => {
      detail(node, `<- ${message.kind}`, () => {
        const from = message.header === null ? '' : `from ${names.of(message.header.sender)}, `;
        return `on ${link}: ${from}${describeMessage(message, names)}`;
      });
    },
    sending: (node, link, message) => {
      detail(node, `-> ${message.kind}`, () => `on ${link}: ${describeMessage(message, names)}`);
    },
    published: (node, publication) => detail(node, 'publish', () => fields(publication, names)),
    delivered: (node, publication) => detail(node, 'deliver', () => fields(publication, names)),
    acknowledged: (node, changes, position) => {
      detail(node, 'write', () => `${describeChanges(changes)}, up to ${positionText(position)}`);
    },
    exchanged: detail,
    worked: (node, forMs) => news(node, 'work', () => `${forMs} ms`),
    dataReplaced: (node, position) => {
      detail(node, 'data', () => (position === null ? 'dropped' : `of ${positionText(position)}`));
    },
    deleting: (node, deleted) => detail(node, 'delete keys', () => shown(deleted, names)),
  };
}

/** Its id, how many nodes it knows, and its epoch. */
function describeStart({ id, index, topology }: SimNode): string {
  const others = topology.size - 1;
  const known = others === 0 ? 'alone' : `knows ${others} ${others === 1 ? 'other' : 'others'}`;
  return `${id.slice(0, 8)} (n${index}), ${known}, epoch ${topology.currentEpoch}`;
}

function describeChanges(changes: readonly Change[]): string {
  return changes.map(({ kind, slot, value }) => `${kind} ${slot}/${value}`).join(', ');
}

export function positionText({ id, offset }: Position): string {
  return `${id.slice(0, 8)}:${offset}`;
}

/** "epoch 7/3, 5461 slots; 3 entries, n4 pfail". Epochs: current/config. */
function describeMessage({ kind: _, header, ...body }: BusMessage, names: NodeNames): string {
  const {
    gossip = [],
    extensions = [],
    ...others
  } = body as {
    gossip?: GossipEntry[];
    extensions?: PingExtension[];
  };
  const forgotten = extensions.filter(({ kind }) => kind === 'forgottenNode');
  const parts = [
    header === null ? 'light' : describeHeader(header, names),
    gossip.length === 0 ? '' : describeGossip(gossip, names),
    ...forgotten.map((extension) => `forget ${fields(extension, names)}`),
    fields(others, names),
  ];
  return parts.filter((part) => part !== '').join('; ');
}

function describeHeader(header: BusHeader, names: NodeNames): string {
  const { currentEpoch, configEpoch, replicaOf, slots, clusterState } = header;
  const role = replicaOf === null ? `${slots.count} slots` : `replica of ${names.of(replicaOf)}`;
  return `epoch ${currentEpoch}/${configEpoch}, ${role}${clusterState === 'fail' ? ', down' : ''}`;
}

const FLAGS = ['pfail', 'fail', 'handshake', 'noAddress'] as const;

/** The number of entries, and the nodes that are not well. */
function describeGossip(entries: readonly GossipEntry[], names: NodeNames): string {
  const words = entries.flatMap(({ node, flags }) => {
    const set = FLAGS.filter((flag) => (flags & NodeFlag[flag]) !== 0);
    return set.length === 0 ? [] : [`${names.of(node)} ${set.join('+')}`];
  });
  return [`${entries.length} ${entries.length === 1 ? 'entry' : 'entries'}`, ...words].join(', ');
}

/** The fields of plain data except its kind: "link=4 address=10.0.0.1:7000@17000". */
function fields(data: object, names: NodeNames): string {
  return Object.entries(data)
    .filter(([name]) => name !== 'kind')
    .map(([name, value]) => `${name}=${shown(value, names)}`)
    .join(' ');
}

function shown(value: unknown, names: NodeNames): string {
  if (typeof value === 'string') return value === '' ? '-' : names.inText(value);
  if (value instanceof SlotSet) {
    const text = value.toString() || 'none';
    return text.length <= RANGES_LENGTH_MAX ? text : `(${value.count})`;
  }
  if (value instanceof Uint8Array) return `(${value.length} bytes)`;
  if (Array.isArray(value)) {
    if (value.length > LIST_LENGTH_MAX) return `(${value.length})`;
    return `[${value.map((item) => shown(item, names)).join(' ')}]`;
  }
  if (typeof value !== 'object' || value === null) return String(value);
  if ('host' in value && 'port' in value && 'busPort' in value && !('hostname' in value)) {
    return `${value.host === '' ? '?' : value.host}:${value.port}@${value.busPort}`;
  }
  return `{${fields(value, names)}}`;
}
