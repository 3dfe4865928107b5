// Finds out which nodes are behind the list of `--join`. Each node says hello at the listed addresses, and learns there who else has
// called. So nodes that the list or a partial answer of DNS leaves out are counted too.

import { ReplyError } from '@slotmesh/resp';
import { textOf } from '@slotmesh/resp/internal';
import {
  type ClusterReply,
  type ClusterTask,
  type NodeAddress,
  NoReply,
} from '@slotmesh/slot-migration';
import { addressText, ClusterAccess } from '@slotmesh/slot-migration/internal';
import { automationOrder } from '../admin/cluster-record.ts';

const KINDS = ['blank', 'founder', 'member', 'other'] as const;

/** What a node says about itself in CLUSTER AUTOMATION HELLO and in the reply, as JSON. */
export interface Hello {
  readonly id: string;
  /**
   * `blank`: it has nothing to lose, though it may be part of an unfinished founding. `founder`: it leads a founding. `member`: it knows
   * the primaries of a cluster with an id. `other`: it has data, or knows that a cluster exists.
   */
  readonly kind: (typeof KINDS)[number];
  /** Empty if it has none. */
  readonly record: string;
  /** Its flags for the shape, for comparison. */
  readonly flags: string;
  /** The entries of its `--join`. */
  readonly list: readonly string[];
  readonly hostname: string;
  /** `cluster-announce-ip`, or empty. */
  readonly host: string;
  readonly port: number;
  readonly busPort: number;
  /** It has left its cluster on purpose, and stays out. */
  readonly isRetired: boolean;
}

/** A node that has said hello lately. */
export interface Caller extends NodeAddress {
  readonly isMember: boolean;
}

/** The hello of the node that was called, with what it knows of its callers. */
export interface HelloReply extends Hello {
  readonly knowsCaller: boolean;
  readonly callers: readonly Caller[];
}

/** A node that has answered, and where. */
export interface Contact extends HelloReply {
  readonly address: NodeAddress;
  readonly isListed: boolean;
}

/** The result of one visit to the list. */
export interface Census {
  /** One for each node that has answered. */
  readonly contacts: readonly Contact[];
  /** What is missing for a complete picture. Each completes the sentence "It waits for ...". */
  readonly gaps: readonly string[];
}

/** An entry of the list. It has no address if its name does not resolve. */
export interface Seed {
  readonly entry: string;
  readonly addresses: readonly NodeAddress[];
}

const HELLO_TIMEOUT_MS = 2000;
/** All members call the listed nodes at once after a restart. If they gave up early, their new connections would keep those overloaded. */
const MEMBER_TIMEOUT_MS = 5000;

/** Null if the text is anything else. Unknown fields are left to later releases. */
export function parseHello(text: string): HelloReply | null {
  let value: HelloReply;
  try {
    value = { knowsCaller: false, callers: [], ...JSON.parse(text) };
  } catch {
    return null;
  }
  const { id, kind, record, flags, list, hostname, host, callers } = value;
  if (!Array.isArray(list) || !Array.isArray(callers) || !KINDS.includes(kind)) return null;
  const texts = [id, record, flags, hostname, host, ...list];
  const isPort = (port: number): boolean => Number.isInteger(port) && port > 0 && port < 65_536;
  const isAddress = (one: NodeAddress | null): boolean =>
    typeof one?.host === 'string' && one.host.length < 256 && isPort(one.port);
  const isSound = texts.every((one) => typeof one === 'string') && isPort(value.busPort);
  return isSound && [value, ...callers].every(isAddress) ? value : null;
}

/** Addresses get reused, and DNS is late. So a node counts as one of ours only if its list has an entry in common with ours. */
export function sharesList(a: Hello, b: Hello): boolean {
  return a.list.some((entry) => b.list.includes(entry));
}

/** `callers`: those of this node. */
export function* takeCensus(
  own: Hello,
  seeds: readonly Seed[],
  callers: readonly Caller[],
): ClusterTask<Census> {
  const cluster = new ClusterAccess(
    [],
    own.kind === 'member' ? MEMBER_TIMEOUT_MS : HELLO_TIMEOUT_MS,
  );
  const command = automationOrder('HELLO', JSON.stringify(own));
  const contacts = new Map<string, Contact>();
  const asked = new Set<string>();
  const gaps = seeds
    .filter(({ addresses }) => addresses.length === 0)
    .map(({ entry }) => `the name of ${entry} to resolve`);

  function* visit(those: readonly (NodeAddress | Caller)[], isListed: boolean): ClusterTask<void> {
    const fresh = those.filter(
      (one) => !asked.has(addressText(one)) && asked.add(addressText(one)),
    );
    if (fresh.length === 0) return;
    const calls = fresh.map(({ host, port }) => ({ address: { host, port }, command }));
    for (const [i, reply] of (yield* cluster.send(calls)).entries()) {
      const [{ address }, target, answer] = [calls[i], fresh[i], answerOf(reply)];
      if (typeof answer !== 'string') {
        if (!contacts.has(answer.id)) contacts.set(answer.id, { ...answer, address, isListed });
      } else if (!('isMember' in target) || target.isMember) {
        // Silence and a wrong password do not mean that a node is blank.
        gaps.push(`an answer of ${addressText(address)}: ${answer}`);
      }
    }
  }

  yield* visit(
    seeds.flatMap(({ addresses }) => addresses),
    true,
  );
  const ours = [...contacts.values()].filter((one) => sharesList(own, one));
  if (own.kind !== 'member' && !ours.some(({ kind }) => kind === 'member')) {
    const referred = [...callers, ...ours.flatMap((one) => one.callers)];
    const members = referred.filter(({ isMember }) => isMember);
    // Only a listed node founds, so the others need not count the blank ones.
    yield* visit(contacts.has(own.id) ? [...members, ...referred] : members, false);
  }
  return { contacts: [...contacts.values()], gaps };
}

function answerOf(reply: ClusterReply): HelloReply | string {
  if (reply instanceof NoReply) return reply.reason;
  if (!(reply instanceof ReplyError)) return parseHello(textOf(reply)) ?? 'its reply is malformed';
  return /^ERR unknown/i.test(reply.message) ? 'it does not run with --join' : reply.message;
}
