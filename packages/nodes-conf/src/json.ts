// The same as JSON: for tools, tests and people. Slots are text, such as `0-5460 10923`; everything else is as it is in
// memory. What comes from outside is checked field by field.

import { SlotRangeError, SlotSet } from '@slotmesh/crc16-slots';
import { wrongType } from '@slotmesh/crc16-slots/internal';
import type { Handover } from '@slotmesh/topology';
import { checkConf } from './check.ts';
import { NodesConfError } from './errors.ts';
import { emptyNode, type NodesConf, type NodesConfNode, type OpenSlot } from './nodes-conf.ts';

/** {@link NodesConfNode} with its slots as text. */
export type NodesConfNodeJson = Omit<NodesConfNode, 'slots'> & { readonly slots: string };

/** What `JSON.stringify` takes and `JSON.parse` gives. */
export interface NodesConfJson {
  readonly nodes: readonly NodesConfNodeJson[];
  readonly currentEpoch: number;
  readonly lastVoteEpoch: number | null;
  readonly wasReset?: boolean;
  readonly handovers?: readonly { readonly targetId: string; readonly slots: string }[];
  readonly laterDataIds?: string;
  readonly durable?: string;
  readonly stoppedAt?: string;
  readonly starts?: string;
  readonly votes?: string;
  readonly formerAddresses?: string;
  readonly cluster?: string;
  readonly singleShard?: number;
}

/** The configuration as a value that JSON can hold. */
export function nodesConfToJson(conf: NodesConf): NodesConfJson {
  if (!Array.isArray(conf?.nodes)) throw wrongType('a configuration', 'a NodesConf', conf);
  const nodes = conf.nodes.map((node) => ({ ...node, slots: node.slots.toString() }));
  const { currentEpoch, lastVoteEpoch, wasReset, durable, stoppedAt, starts, votes } = conf;
  const handovers = conf.handovers?.map((one) => ({ ...one, slots: one.slots.toString() }));
  return {
    nodes,
    currentEpoch,
    lastVoteEpoch,
    ...(wasReset && { wasReset }),
    ...(handovers && { handovers }),
    ...(conf.laterDataIds && { laterDataIds: conf.laterDataIds }),
    ...(durable && { durable }),
    ...(stoppedAt && { stoppedAt }),
    ...(starts && { starts }),
    ...(votes && { votes }),
    ...(conf.formerAddresses && { formerAddresses: conf.formerAddresses }),
    ...(conf.cluster && { cluster: conf.cluster }),
    ...(conf.singleShard !== undefined && { singleShard: conf.singleShard }),
  };
}

/**
 * Reads what `JSON.parse` gave. A node needs its `id`; other fields that are left out have the value of a node of which
 * nothing is known, fields that nobody knows are refused. Throws {@link NodesConfError}.
 */
export function nodesConfFromJson(value: unknown): NodesConf {
  const fields = new Map(entriesOf(value, 'the configuration'));
  const conf: NodesConf = {
    nodes: list(readNode)(fields.get('nodes'), 'nodes'),
    currentEpoch: number(fields.get('currentEpoch'), 'currentEpoch'),
    lastVoteEpoch: orNull(number)(fields.get('lastVoteEpoch'), 'lastVoteEpoch'),
    ...(fields.has('wasReset') && { wasReset: flag(fields.get('wasReset'), 'wasReset') }),
    ...(fields.has('handovers') && {
      handovers: list(handover)(fields.get('handovers'), 'handovers'),
    }),
    ...(fields.has('laterDataIds') && {
      laterDataIds: text(fields.get('laterDataIds'), 'laterDataIds'),
    }),
    ...(fields.has('durable') && { durable: text(fields.get('durable'), 'durable') }),
    ...(fields.has('stoppedAt') && { stoppedAt: text(fields.get('stoppedAt'), 'stoppedAt') }),
    ...(fields.has('starts') && { starts: text(fields.get('starts'), 'starts') }),
    ...(fields.has('votes') && { votes: text(fields.get('votes'), 'votes') }),
    ...(fields.has('formerAddresses') && {
      formerAddresses: text(fields.get('formerAddresses'), 'formerAddresses'),
    }),
    ...(fields.has('cluster') && { cluster: text(fields.get('cluster'), 'cluster') }),
    ...(fields.has('singleShard') && {
      singleShard: number(fields.get('singleShard'), 'singleShard'),
    }),
  };
  for (const name of fields.keys()) if (!Object.hasOwn(conf, name)) throw unknown(name);
  checkConf(conf);
  return conf;
}

/** Gives the value back with its type, or throws. */
type Reader<T> = (value: unknown, name: string) => T;

const text = primitive<string>('string', 'text');
const number = primitive<number>('number', 'a number');
const flag = primitive<boolean>('boolean', 'true or false');

/** One reader for each field: a field that is forgotten here does not compile. */
const NODE_FIELDS: { readonly [Name in keyof NodesConfNode]-?: Reader<NodesConfNode[Name]> } = {
  id: text,
  isSelf: flag,
  host: text,
  port: number,
  busPort: number,
  hostname: text,
  shardId: text,
  nodename: text,
  tcpPort: orNull(number),
  tlsPort: orNull(number),
  clientIpv4: text,
  clientIpv6: text,
  clientTcpPort: number,
  clientTlsPort: number,
  availabilityZone: text,
  machine: text,
  role,
  primary: orNull(text),
  isPfail: flag,
  isFail: flag,
  hasNoAddress: flag,
  hasNoFailover: flag,
  pingSentMs: number,
  pongReceivedMs: number,
  configEpoch: number,
  isConnected: flag,
  slots,
  migrating: list(openSlot),
  importing: list(openSlot),
};
const nodeReaders = new Map<string, Reader<unknown>>(Object.entries(NODE_FIELDS));

function readNode(value: unknown, name: string): NodesConfNode {
  const fields = entriesOf(value, name).map(([field, inner]) => {
    const reader = nodeReaders.get(field);
    if (reader === undefined) throw unknown(`${name}.${field}`);
    return [field, reader(inner, `${name}.${field}`)];
  });
  return { ...emptyNode(''), ...Object.fromEntries(fields) };
}

function primitive<T>(type: string, description: string): Reader<T> {
  return (value, name) => {
    if (typeof value !== type)
      throw new NodesConfError('BAD_JSON', 0, `${name} is not ${description}`);
    return value as T;
  };
}

function orNull<T>(reader: Reader<T>): Reader<T | null> {
  return (value, name) => (value === null ? null : reader(value, name));
}

function list<T>(reader: Reader<T>): Reader<T[]> {
  return (value, name) => {
    if (!Array.isArray(value)) throw new NodesConfError('BAD_JSON', 0, `${name} is not a list`);
    return value.map((item, index) => reader(item, `${name}[${index}]`));
  };
}

function role(value: unknown, name: string): NodesConfNode['role'] {
  if (value === 'primary' || value === 'replica' || value === 'unknown') return value;
  throw new NodesConfError('BAD_JSON', 0, `${name} is not primary, replica or unknown`);
}

function slots(value: unknown, name: string): SlotSet {
  try {
    return SlotSet.parse(text(value, name));
  } catch (error) {
    if (!(error instanceof SlotRangeError)) throw error;
    throw new NodesConfError('BAD_SLOT', 0, `${name}: ${error.message}`);
  }
}

function openSlot(value: unknown, name: string): OpenSlot {
  const fields = new Map(entriesOf(value, name));
  return {
    slot: number(fields.get('slot'), `${name}.slot`),
    node: text(fields.get('node'), `${name}.node`),
  };
}

function handover(value: unknown, name: string): Handover {
  const fields = new Map(entriesOf(value, name));
  return {
    targetId: text(fields.get('targetId'), `${name}.targetId`),
    slots: slots(fields.get('slots'), `${name}.slots`),
  };
}

function entriesOf(value: unknown, name: string): [string, unknown][] {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
    return Object.entries(value);
  }
  throw new NodesConfError('BAD_JSON', 0, `${name} is not an object`);
}

function unknown(name: string): NodesConfError {
  return new NodesConfError('BAD_JSON', 0, `there is no field ${name}`);
}
