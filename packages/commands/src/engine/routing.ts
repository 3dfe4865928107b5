// Hot path: which slot a command's keys lie in, and what to answer where another node serves it; bench in
// bench/execute.bench.ts. The rules are cluster-core's; the texts are Redis's.

import { sameWords, viewOf } from '@slotmesh/arena';
import type { KeyPresence, Route, RouteRequest } from '@slotmesh/cluster-core';
import { type Command, CommandFlag, FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import type { Database } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { clientAddress, clientPort, preferredEndpoint, type ViewOptions } from '@slotmesh/topology';
import { CROSS_SLOT, READ_ONLY_REPLICA, TRY_AGAIN } from '../data/errors.ts';
import type { KeysInTransit } from '../migration/keys-in-transit.ts';
import type { NameSet } from '../names/name-table.ts';
import type { ClusterPort } from '../ports/cluster-port.ts';
import type { WaitForKeys } from '../services/blocking/waits.ts';
import { databaseAfter, targetDatabase } from '../services/named-databases.ts';
import type { Session } from '../sessions/session.ts';
import { Transaction } from '../sessions/transaction.ts';

const OPEN = 0x7b; // {
const CLOSE = 0x7d; // }

/** EVAL_RO and the like have both flags, EVAL and the like only the first. */
const READING_SCRIPT = CommandFlag.script | CommandFlag.readonly;

const NO_COMMANDS = new Transaction();

/** The question to cluster-core, and the answers to what it asks back. Filled in anew for each command. */
export class CommandRoute implements RouteRequest, KeyPresence {
  slot = -1;
  crossSlot = false;
  write = false;
  shardedPubSub = false;
  isMigrate = false;
  readonlyClient = false;
  asking = false;
  hasBegun = false;
  /** The command is only queued, so no key counts as missing. */
  isQueueing = false;
  keyCount = 0;
  /** Keys that do not count as missing, tagged with their databases. */
  settledKeys: NameSet | null = null;

  readonly #keys = new FoundKeys();
  #command!: Command;
  #args!: Arguments;
  /** Of EXEC, whose keys are those of all queued commands; null: of one command. */
  #queue: Transaction | null = null;
  readonly #databases: readonly Database[];
  readonly #keysInTransit: KeysInTransit;
  /** The number of the database in which the command or the transaction begins. */
  #database = 0;
  #nowMs = 0;

  constructor(databases: readonly Database[], keysInTransit: KeysInTransit) {
    this.#databases = databases;
    this.#keysInTransit = keysInTransit;
  }

  get presence(): KeyPresence {
    return this;
  }

  /** False if the command names no keys, so that any node serves it. */
  prepare(command: Command, args: Arguments, session: Session, nowMs: number): boolean {
    this.slot = -1;
    this.crossSlot = false;
    this.keyCount = 0;
    this.#addKeys(command, args);
    if (this.keyCount === 0) return false;
    this.#args = args;
    this.#command = command;
    this.#queue = null;
    this.isQueueing = session.transaction !== null;
    this.isMigrate = command.facts.name === 'migrate';
    this.#ask(command.flags, session, nowMs);
    if ((command.flags & CommandFlag.asking) !== 0) this.asking = true;
    return true;
  }

  /** As {@link prepare}, for the EXEC of a transaction. */
  prepareExec(transaction: Transaction, session: Session, nowMs: number): boolean {
    this.slot = -1;
    this.crossSlot = false;
    this.keyCount = 0;
    let hasScript = false;
    let channelCount = 0;
    for (const queued = transaction.read(); queued.next(); ) {
      const { command, args } = queued;
      const before = this.keyCount;
      this.#addKeys(command, args);
      if ((command.flags & CommandFlag.shardedPubSub) !== 0) channelCount += this.keyCount - before;
      if ((command.flags & READING_SCRIPT) === CommandFlag.script) hasScript = true;
    }
    if (this.keyCount === 0) return false;
    this.isMigrate = false;
    this.#queue = transaction;
    this.isQueueing = false;
    this.#ask(transaction.flags, session, nowMs);
    // Shard channels have their own rules only if there is no key beside them.
    this.shardedPubSub = channelCount === this.keyCount;
    this.keyCount -= channelCount;
    // A replica learns that a script writes when it runs. Then the reply of EXEC has begun, and the client cannot be redirected any more.
    if (hasScript) this.readonlyClient = false;
    return true;
  }

  /** Asks which node takes writes to a slot. */
  prepareWrite(slot: number): this {
    this.slot = slot;
    this.write = true;
    this.crossSlot = false;
    this.shardedPubSub = false;
    this.isMigrate = false;
    this.readonlyClient = false;
    this.asking = false;
    this.hasBegun = false;
    this.isQueueing = true;
    this.#queue = NO_COMMANDS;
    return this;
  }

  /** Asks whether this node still serves the slots of a blocked client. No key is read, and none counts as missing. */
  prepareWait({ slot, command, args }: WaitForKeys, session: Session, nowMs: number): this {
    this.prepareWrite(slot);
    if (slot < 0) this.#addKeys(command, args);
    this.keyCount = 1;
    this.#ask(command.flags, session, nowMs);
    return this;
  }

  #addKeys(command: Command, args: Arguments): void {
    const { buffer, starts, ends } = args;
    const keys = this.#keys;
    findKeys(command, args, keys);
    for (let i = 0; i < keys.count; i++) {
      const key = keys.positions[i];
      const slot = keySlotOfRange(buffer, starts[key], ends[key]);
      if (this.slot < 0) this.slot = slot;
      else if (slot !== this.slot) this.crossSlot = true;
    }
    this.keyCount += keys.count;
  }

  #ask(flags: number, session: Session, nowMs: number): void {
    this.write = (flags & CommandFlag.write) !== 0;
    this.shardedPubSub = (flags & CommandFlag.shardedPubSub) !== 0;
    this.readonlyClient = session.readonly;
    this.asking = session.asking;
    this.hasBegun = false;
    this.settledKeys = null;
    this.#database = session.database;
    this.#nowMs = nowMs;
  }

  /** While commands are queued nothing is missing: keys count when they are used, at EXEC. */
  missingCount(): number {
    if (this.isQueueing) return 0;
    return this.#sum((command, args, database) => this.#missingOf(command, args, database));
  }

  crossesDatabases(): boolean {
    const { length } = this.#databases;
    const crosses = (command: Command, args: Arguments, database: number): number =>
      targetDatabase(command, args, database, length) === database ? 0 : 1;
    return length > 1 && this.#sum(crosses) > 0;
  }

  /** Sums over the command, or over those of the transaction. `database` is the one in which a command will run. */
  #sum(of: (command: Command, args: Arguments, database: number) => number): number {
    let database = this.#database;
    if (this.#queue === null) return of(this.#command, this.#args, database);
    let sum = 0;
    for (const queued = this.#queue.read(); queued.next(); ) {
      const { command, args } = queued;
      sum += of(command, args, database);
      database = databaseAfter(command, args, database, this.#databases.length);
    }
    return sum;
  }

  #missingOf(command: Command, args: Arguments, number: number): number {
    // Shard channels, and the cursor of CLUSTERSCAN.
    if (command.keys[0]?.flags === 'not_key') return 0;
    const { buffer, starts, ends } = args;
    const database = this.#databases[number];
    const keys = this.#keys;
    findKeys(command, args, keys);
    let missing = 0;
    for (let i = 0; i < keys.count; i++) {
      const key = keys.positions[i];
      if (this.settledKeys?.includes(number, buffer, starts[key], ends[key])) continue;
      if (database.find(this.slot, buffer, starts[key], ends[key], this.#nowMs)) continue;
      // A key can expire or be evicted while its copy is in flight. That copy could replace what a client writes after ASK.
      if (!this.#keysInTransit.isInFlight(args, key)) missing++;
    }
    return missing;
  }
}

/** The slot of all keys that were found, of which there is at least one. -1 if they are in different slots. */
export function commonSlot(
  { buffer, starts, ends }: Arguments,
  { positions, count }: FoundKeys,
): number {
  const first = starts[positions[0]];
  const slot = keySlotOfRange(buffer, first, ends[positions[0]]);
  if (count === 1) return slot;
  // Keys with the same bytes up to the end of the hash tag have the same slot.
  const tagged = taggedLength(buffer, first, ends[positions[0]]);
  const view = viewOf(buffer);
  for (let i = 1; i < count; i++) {
    const start = starts[positions[i]];
    const end = ends[positions[i]];
    const hasTag =
      tagged > 0 && end - start >= tagged && sameWords(view, first, view, start, tagged);
    if (!hasTag && keySlotOfRange(buffer, start, end) !== slot) return -1;
  }
  return slot;
}

/** The length of a key up to the brace that closes its hash tag. 0 if it has no hash tag. */
function taggedLength(bytes: Uint8Array, start: number, end: number): number {
  let open = start;
  while (open < end && bytes[open] !== OPEN) open++;
  let close = open + 1;
  while (close < end && bytes[close] !== CLOSE) close++;
  return close < end && close > open + 1 ? close + 1 - start : 0;
}

/** How nodes are named to this client. A script gets the names of its caller. */
export function endpointOptions(cluster: ClusterPort, session: Session): ViewOptions {
  const { isTls, address } = session.caller ?? session;
  return {
    endpointType: cluster.endpointType,
    tlsClient: isTls,
    ipv6Client: address.startsWith('['),
    tlsCluster: cluster.tlsCluster,
  };
}

/** The error that sends a client elsewhere, or tells it why nobody serves the command. */
export function redirectionText(
  route: Exclude<Route, { kind: 'serve' }>,
  cluster: ClusterPort,
  session: Session,
): string {
  switch (route.kind) {
    case 'moved':
    case 'ask': {
      if (cluster.sentinel?.treatsAsStandalone(session)) return READ_ONLY_REPLICA;
      const options = endpointOptions(cluster, session);
      const host = preferredEndpoint(cluster.topology, route.node, options);
      const port = clientPort(clientAddress(cluster.topology, route.node, options), options);
      return `${route.kind === 'moved' ? 'MOVED' : 'ASK'} ${route.slot} ${host}:${port}`;
    }
    case 'tryAgain':
      return TRY_AGAIN;
    case 'crossSlot':
      return CROSS_SLOT;
    case 'clusterDown':
      return CLUSTER_DOWN[route.reason];
  }
}

const CLUSTER_DOWN = {
  slotNotServed: 'CLUSTERDOWN Hash slot not served',
  down: 'CLUSTERDOWN The cluster is down',
  readOnly: 'CLUSTERDOWN The cluster is down and only accepts read commands',
} as const;
