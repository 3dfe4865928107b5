// What must be true between the nodes of a configuration, whatever it came from: a file, its JSON form, or a caller who
// wants it written. A file that breaks one of these rules was cut, altered or mixed up, and is not guessed at.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { wrongType } from '@slotmesh/crc16-slots/internal';
import { NodesConfError, type NodesConfErrorCode } from './errors.ts';
import { checkAddresses } from './former-addresses.ts';
import { checkHandover } from './handovers.ts';
import { quote } from './labels.ts';
import { isHost, isNodeId, isPort, type NodesConf, type NodesConfNode } from './nodes-conf.ts';
import { checkVotes } from './votes.ts';

/** A configuration that did not come from a file: its values, and what holds between its nodes. */
export function checkConf(conf: NodesConf): void {
  if (!Array.isArray(conf?.nodes)) throw wrongType('a configuration', 'a NodesConf', conf);
  conf.nodes.forEach(checkValues);
  checkNumber(conf.currentEpoch, 'currentEpoch');
  checkNumber(conf.lastVoteEpoch ?? 0, 'lastVoteEpoch');
  for (const handover of conf.handovers ?? []) checkHandover(handover);
  if (conf.laterDataIds !== undefined) checkDataIds(conf.laterDataIds);
  if (conf.durable !== undefined) checkDurable(conf.durable);
  if (conf.stoppedAt !== undefined) checkStop(conf.stoppedAt);
  if (conf.starts !== undefined) checkStarts(conf.starts);
  if (conf.votes !== undefined) checkVotes(conf.votes);
  if (conf.formerAddresses !== undefined) checkAddresses(conf.formerAddresses);
  if (conf.cluster !== undefined) checkCluster(conf.cluster);
  checkNumber(conf.singleShard ?? 0, 'singleShard');
  checkNodes(conf.nodes);
}

export function checkDataIds(word: string, line = 0): string {
  return checkWord(word, /^[0-9a-f]{16}(,[0-9a-f]{16})*$/, 'the data ids are', line);
}

/** A blank or a quote would make other servers refuse the line. */
export function checkDurable(word: string, line = 0): string {
  if (/^[0-9a-z,:;/+=-]+$/.test(word)) return word;
  throw new NodesConfError('BAD_VARS', line, 'the state of durable writes is not one plain word');
}

/** Returns the word. `subject` has its verb. */
function checkWord(word: string, pattern: RegExp, subject: string, line: number): string {
  if (typeof word === 'string' && pattern.test(word)) return word;
  throw new NodesConfError('BAD_VARS', line, `${subject} not one plain word`);
}

export function checkStop(word: string, line = 0): string {
  return checkWord(word, /^[\w/]+$/, 'the position of the last stop is', line);
}

export function checkStarts(word: string, line = 0): string {
  return checkWord(word, /^[\w/;-]+$/, 'the positions of the starts are', line);
}

export function checkCluster(word: string, line = 0): string {
  return checkWord(word, /^[\w/;.:+-]+$/, 'the record of the cluster is', line);
}

/** `lineOf` gives the line of a node of the list, 0 where there are no lines. */
export function checkNodes(
  nodes: readonly NodesConfNode[],
  lineOf: (index: number) => number = () => 0,
): void {
  if (!Array.isArray(nodes)) throw wrongType('the nodes of a configuration', 'an array', nodes);
  const byId = new Map<string, NodesConfNode>();
  nodes.forEach((node, index) => {
    if (byId.has(node.id)) {
      throw new NodesConfError('DUPLICATE_NODE', lineOf(index), `${node.id} has a line already`);
    }
    byId.set(node.id, node);
  });
  checkSelf(nodes, lineOf);
  const owned = new Int32Array(SLOT_COUNT / 32);
  nodes.forEach((node, index) => {
    const fail: Fail = (code, reason) => {
      throw new NodesConfError(code, lineOf(index), reason);
    };
    checkPrimary(node, byId, fail);
    checkSlots(node, owned, fail);
    checkOpenSlots(node, byId, fail);
  });
  checkCircles(nodes, byId, lineOf);
}

type Fail = (code: NodesConfErrorCode, reason: string) => never;

function checkSelf(nodes: readonly NodesConfNode[], lineOf: (index: number) => number): void {
  const first = nodes.findIndex((node) => node.isSelf);
  const last = nodes.findLastIndex((node) => node.isSelf);
  if (first < 0) throw new NodesConfError('NO_MYSELF', 0, 'no node is myself');
  if (first !== last) {
    throw new NodesConfError('TWO_MYSELF', lineOf(last), 'another node is myself already');
  }
}

function checkPrimary(
  node: NodesConfNode,
  byId: ReadonlyMap<string, NodesConfNode>,
  fail: Fail,
): void {
  if (node.primary === null) return;
  if (node.role !== 'replica') fail('BAD_PRIMARY', 'a node that is no replica follows another');
  if (node.primary === node.id) fail('BAD_PRIMARY', 'the node follows itself');
  if (!byId.has(node.primary)) fail('UNKNOWN_NODE', `its primary ${node.primary} has no line`);
}

/** `owned` collects the slots of all nodes, as the words of a SlotSet. */
function checkSlots(node: NodesConfNode, owned: Int32Array, fail: Fail): void {
  if (node.slots?.count === 0) return;
  if (node.slots?.count === undefined) {
    // An empty text or array has only one meaning.
    if (String(node.slots) === '') return;
    fail('BAD_SLOT', "slots must be a SlotSet, such as SlotSet.parse('0-5460')");
  }
  if (/^(replica|slave)$/.test(node.role)) fail('REPLICA_WITH_SLOTS', 'a replica owns slots');
  // By words: this runs at every save, and a step for each of 16384 slots would be most of its cost.
  const { words, low, high } = node.slots;
  let common = 0;
  for (let i = low; i < high; i++) common |= owned[i] & words[i];
  if (common !== 0) {
    const twice = SlotSet.fromBitmap(new Uint8Array(owned.buffer)).intersection(node.slots);
    fail('SLOT_TWICE', `slot ${twice.first} has another owner already`);
  }
  for (let i = low; i < high; i++) owned[i] |= words[i];
}

function checkOpenSlots(
  node: NodesConfNode,
  byId: ReadonlyMap<string, NodesConfNode>,
  fail: Fail,
): void {
  const seen = new Set<number>();
  for (const { slot, node: peer } of [...node.migrating, ...node.importing]) {
    if (!node.isSelf) fail('BAD_OPEN_SLOT', 'open slots of another node than this one');
    if (seen.has(slot)) fail('BAD_OPEN_SLOT', `slot ${slot} is open twice`);
    if (!byId.has(peer))
      fail('UNKNOWN_NODE', `slot ${slot} is open towards ${peer}: it has no line`);
    if (peer === node.id) fail('BAD_OPEN_SLOT', `slot ${slot} is open towards the node itself`);
    seen.add(slot);
  }
}

/** Each chain of primaries is followed once: nodes that were seen to end well are not walked again. */
function checkCircles(
  nodes: readonly NodesConfNode[],
  byId: ReadonlyMap<string, NodesConfNode>,
  lineOf: (index: number) => number,
): void {
  const ends = new Set<NodesConfNode>();
  nodes.forEach((start, index) => {
    const chain = new Set<NodesConfNode>();
    let node: NodesConfNode | undefined = start;
    while (node !== undefined && !ends.has(node)) {
      if (chain.has(node)) {
        throw new NodesConfError(
          'REPLICATION_CYCLE',
          lineOf(index),
          `following the primaries of ${start.id} leads in a circle`,
        );
      }
      chain.add(node);
      node = node.primary === null ? undefined : byId.get(node.primary);
    }
    for (const one of chain) ends.add(one);
  });
}

const PORTS = ['port', 'busPort', 'tcpPort', 'tlsPort', 'clientTcpPort', 'clientTlsPort'] as const;

/** The text `5` must not look like a number. */
function shown(value: unknown): string {
  return typeof value === 'string' ? `the string ${quote(value)}` : String(value);
}

/** What the types leave open: values that would not come back from a line as they went in. */
function checkValues(node: NodesConfNode): void {
  if (!isNodeId(node.id)) throw new NodesConfError('BAD_ID', 0, `${quote(node.id)} is no node id`);
  if (node.shardId !== '' && !isNodeId(node.shardId)) {
    throw new NodesConfError('BAD_ID', 0, `${quote(node.shardId)} is no shard id`);
  }
  if (!isHost(node.host)) {
    throw new NodesConfError('BAD_ADDRESS', 0, `${quote(node.host)} is no host of a node`);
  }
  // Any other role would be written as `slave`.
  if (!/^(primary|replica|unknown|slave)$/.test(node.role)) {
    throw new NodesConfError('BAD_FLAGS', 0, "role must be 'primary', 'replica' or 'unknown'");
  }
  for (const name of PORTS) {
    const port = node[name];
    if (port === undefined && name !== 'port' && name !== 'busPort') continue;
    if (port === null ? name === 'tcpPort' || name === 'tlsPort' : isPort(port)) continue;
    const reason = `${name} must be a number from 0 to 65535, not ${shown(port)}`;
    throw new NodesConfError('BAD_ADDRESS', 0, reason);
  }
  const open = [...node.migrating, ...node.importing].find(({ slot }) => !isSlot(slot));
  if (open !== undefined) throw new NodesConfError('BAD_SLOT', 0, `${shown(open.slot)} is no slot`);
  checkNumber(node.pingSentMs, 'pingSentMs');
  checkNumber(node.pongReceivedMs, 'pongReceivedMs');
  checkNumber(node.configEpoch, 'configEpoch');
}

function checkNumber(value: number, name: string): void {
  if (Number.isSafeInteger(value) && value >= 0) return;
  throw new NodesConfError(
    'BAD_NUMBER',
    0,
    `${name} is ${shown(value)} and not a whole number up to 2^53 - 1`,
  );
}

function isSlot(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value < SLOT_COUNT;
}
