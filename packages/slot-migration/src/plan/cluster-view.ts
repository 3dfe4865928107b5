// What one node says about its cluster. Reads the reply to CLUSTER NODES of Redis from 3.0 on and of Valkey.

import { SlotRangeError, SlotSet } from '@slotmesh/crc16-slots';
import { textOf } from '@slotmesh/resp/internal';
import { PlanError } from './errors.ts';

/** A node in the table of another node, or in its own. */
export interface KnownNode {
  readonly id: string;
  /** IP address. Empty if it is not known. */
  readonly host: string;
  readonly port: number;
  /** Missing in the reply of Redis 3. */
  readonly busPort?: number;
  /** The name of `cluster-announce-hostname`, if the node has one. */
  readonly hostname?: string;
  /** All flags as they are in the reply, such as `master` and `fail?`. */
  readonly flags: readonly string[];
  readonly role: 'primary' | 'replica';
  /** The id of the primary of a replica. Null for a primary. */
  readonly primary: string | null;
  readonly configEpoch: number;
  readonly slots: SlotSet;
  /** True if the bus has no link to it. Missing otherwise. */
  readonly isDisconnected?: boolean;
}

/** What one node says about its cluster. */
export interface ClusterView {
  /** The id of the node that says this. */
  readonly self: string;
  /** Its table, with itself. */
  readonly nodes: readonly KnownNode[];
  /** Slots that it is giving to another node, with the id of that node. */
  readonly migrating: ReadonlyMap<number, string>;
  /** Slots that it is receiving from another node, with the id of that node. */
  readonly importing: ReadonlyMap<number, string>;
  /**
   * The number of its keys per slot, summed over CLUSTER COUNTKEYSINSLOT of all databases. The reply to CLUSTER NODES does not have it,
   * so add it: `{ ...clusterViewOf(text), keys }`.
   */
  readonly keys?: ReadonlyMap<number, number>;
}

/**
 * Parses the reply of a node to CLUSTER NODES.
 * @throws PlanError `NODES_SYNTAX` if the text is anything else
 */
export function clusterViewOf(text: string): ClusterView {
  return parseClusterView(textOf(text), new Map());
}

/** The same for one of many replies. They share the sets in `slotSets`, by their text: each set takes 2 KiB, and all nodes list it. */
export function parseClusterView(text: string, slotSets: Map<string, SlotSet>): ClusterView {
  const nodes: KnownNode[] = [];
  const migrating = new Map<number, string>();
  const importing = new Map<number, string>();
  let self: string | null = null;
  for (const line of text.replace(GARBLED_HOST, '$1').split(/\r?\n/)) {
    if (line.trim() === '') continue;
    const fields = line.trim().split(' ');
    const open = fields.slice(FIXED_FIELDS).filter((field) => field.startsWith('['));
    const node = readNode(line, fields, slotSets);
    nodes.push(node);
    if (!node.flags.includes('myself')) continue;
    self = node.id;
    for (const mark of open) {
      const match = /^\[(\d+)-([<>])-(\w+)\]$/.exec(mark);
      if (match === null) throw syntaxError(line);
      (match[2] === '>' ? migrating : importing).set(Number(match[1]), match[3]);
    }
  }
  if (self === null) {
    throw new PlanError('NODES_SYNTAX', "no line has the flag 'myself'");
  }
  return { self, nodes, migrating, importing };
}

const ENTRIES = new WeakMap<readonly KnownNode[], ReadonlyMap<string, KnownNode>>();

/** The entry of a node in a view. The tools ask this for every pair of nodes, so each table gets an index. */
export function entryIn({ nodes }: ClusterView, id: string): KnownNode | undefined {
  const entries = ENTRIES.get(nodes) ?? new Map(nodes.map((entry) => [entry.id, entry]));
  ENTRIES.set(nodes, entries);
  return entries.get(id);
}

/** What a node says about itself. */
export function ownEntryOf({ self, nodes }: ClusterView): KnownNode {
  return nodes.find(({ id }) => id === self) as KnownNode;
}

/** Whether the node that has this entry is in contact with that node. */
export function isReached({ flags, isDisconnected }: KnownNode): boolean {
  return !isDisconnected && !flags.some((flag) => ['fail', 'fail?', 'noaddr'].includes(flag));
}

/**
 * Valkey 9.1 takes the internal secret that Redis 8 sends on the bus for that node's IP address, and prints it with whatever
 * follows it in memory, line ends too. Such a host is read as empty, which means unknown.
 *
 * `cluster-nodes.ts` of nodes-conf has the same pattern. To share it, slot-migration would need one more package.
 */
const GARBLED_HOST =
  /^([0-9a-f]{40} )[0-9a-f]{40}(?![\w-]*(?:\.[\w-]+)+:\d+@).*?(?=:\d+@\d+[ ,])/gms;

/** Id, address, flags, primary, time of the PING, time of the PONG, config epoch, state of the link. */
const FIXED_FIELDS = 8;

/** `host:port@busPort,hostname`. Redis 3 has no bus port, and names are newer still. An IPv6 address has colons. */
const ADDRESS = /^([^,]*):(\d+)(?:@(\d+))?(?:,([^,]*).*)?$/;

function readNode(
  line: string,
  fields: readonly string[],
  slotSets: Map<string, SlotSet>,
): KnownNode {
  const [id, address, flagList, primary, , , epoch, link] = fields;
  const match = ADDRESS.exec(address ?? '');
  if (fields.length < FIXED_FIELDS || match === null || !/^\d+$/.test(epoch)) {
    throw syntaxError(line);
  }
  const flags = flagList.split(',');
  const slots = fields.slice(FIXED_FIELDS).filter((field) => !field.startsWith('['));
  return {
    id,
    host: match[1],
    port: Number(match[2]),
    ...(match[3] ? { busPort: Number(match[3]) } : {}),
    ...(match[4] ? { hostname: match[4] } : {}),
    flags,
    role: flags.includes('slave') || flags.includes('replica') ? 'replica' : 'primary',
    primary: primary === '-' ? null : primary,
    configEpoch: Number(epoch),
    slots: readSlots(line, slots.join(' '), slotSets),
    ...(link === 'disconnected' && { isDisconnected: true }),
  };
}

function readSlots(line: string, text: string, slotSets: Map<string, SlotSet>): SlotSet {
  try {
    const slots = slotSets.get(text) ?? SlotSet.parse(text);
    slotSets.set(text, slots);
    return slots;
  } catch (error) {
    if (error instanceof SlotRangeError) throw syntaxError(line);
    throw error;
  }
}

function syntaxError(line: string): PlanError {
  return new PlanError('NODES_SYNTAX', `not a line of CLUSTER NODES: '${line.slice(0, 200)}'`);
}
