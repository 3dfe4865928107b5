// Hot path: the one place that decides whether a command may touch its keys now; bench in bench/execute.bench.ts.
//
// Every command that runs for a client passes here with the keys that it really touches:
//
//   the command of a client, and EXEC with its queue    redirection, then isPaused and isHeld
//   a command inside a script or a transaction          inner
//   a command inside the handler of an extension        inHandler
//   the command of a blocked client that is woken       woken
//
// The answer is one of three: the command runs, its client waits, or it gets an error. The permissions of its user come first (admission.ts
// asks for them before `redirection`). Only the primary's stream and the append-only file are not asked.
//
// A script or a transaction is one unit. The state of the cluster and the lease count as they were when it began, so it is not cut between
// two writes. If it meets a key that is migrating or at another node, the whole unit is withdrawn (undo-log.ts): its client waits, or is
// told to try again. A unit that has had an effect is never withdrawn.

import type { Route } from '@slotmesh/cluster-core';
import { type Command, CommandFlag, FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import type { Arguments } from '@slotmesh/resp';
import { sameBytes } from '../bytes/bytes.ts';
import { LOADING, OUT_OF_MEMORY, READ_ONLY_REPLICA, TRY_AGAIN } from '../data/errors.ts';
import { NONE } from '../names/columns.ts';
import { NameTable } from '../names/name-table.ts';
import type { ClusterPort } from '../ports/cluster-port.ts';
import {
  UNTIL_KEYS_ARRIVE,
  UNTIL_PAUSE_ENDS,
  type WaitForKeys,
} from '../services/blocking/waits.ts';
import { databaseAfter, targetDatabase } from '../services/named-databases.ts';
import type { Session, Wait } from '../sessions/session.ts';
import { CommandRoute, redirectionText } from './routing.ts';
import type { ServerState } from './server-state.ts';
import { busyText, isStale, writeRefusal } from './state-checks.ts';
import { type ScriptRights, Unit } from './unit.ts';

const ONLY_READS = 'ERR Write commands are not allowed from read-only scripts.';
const STALE = 'ERR Can not execute the command on a stale replica';
const CLUSTER_READ_ONLY =
  'ERR Script attempted to execute a write command while the cluster is down and readonly';
const CLUSTER_DOWN = 'ERR Script attempted to execute a command while the cluster is down';
const NOT_LOCAL = 'ERR Attempted to access a non local key in a cluster node';
const OTHER_SLOT = 'ERR Script attempted to access keys that do not hash to the same slot';
const IN_TRANSIT = 'ERR Script attempted to access a key that is being moved to another node';

/** Commands without keys that change no data, and lack the flag `readonly`. The proxy puts INFO around some scripts. */
const HARMLESS: ReadonlySet<string> = new Set(['ping', 'echo', 'time', 'info', 'select']);

const SERVE: Route = { kind: 'serve' };
const CHANGES = CommandFlag.write | CommandFlag.mayReplicate;

export class Gate {
  /** The slot of the keys of the command that has passed last; 0 outside of a cluster and without keys, -1 = several, or not known. */
  slot = 0;
  /** The script or transaction of a client that runs, or has run last. */
  readonly unit: Unit = new Unit();
  readonly #server: ServerState;
  readonly #route: CommandRoute;
  readonly #found = new FoundKeys();
  /** The command of a client that has passed last has keys. */
  #hasKeys = false;

  constructor(server: ServerState) {
    this.#server = server;
    this.#route = new CommandRoute(server.databases, server.moves.keysInTransit);
  }

  // ---- commands of clients ---------------------------------------------------------------------------------------

  /** Why another node has to be asked; null if this node serves the command. `keySlot` is that of all its keys, -1 = not known. */
  redirection(session: Session, command: Command, args: Arguments, keySlot: number): string | null {
    this.slot = 0;
    const { cluster } = this.#server.ports;
    if (cluster === null) return null;
    const { onlyKey } = command;
    // After ASKING, a command with several keys may have to be tried again although this node owns the slot.
    if (onlyKey > 0 || (keySlot >= 0 && !session.asking)) {
      const slot =
        keySlot >= 0
          ? keySlot
          : keySlotOfRange(args.buffer, args.starts[onlyKey], args.ends[onlyKey]);
      if (cluster.serves(slot, (command.flags & CommandFlag.write) !== 0)) {
        this.slot = slot;
        this.#hasKeys = true;
        return null;
      }
    }
    return this.#routed(cluster, session, command, args);
  }

  #routed(
    cluster: ClusterPort,
    session: Session,
    command: Command,
    args: Arguments,
  ): string | null {
    const server = this.#server;
    const { nowMs } = server;
    const request = this.#route;
    const { transaction } = session;
    const hasKeys =
      command.keys.length > 0
        ? request.prepare(command, args, session, nowMs)
        : transaction !== null &&
          (command.flags & CommandFlag.exec) !== 0 &&
          request.prepareExec(transaction, session, nowMs);
    this.#hasKeys = hasKeys;
    if (!hasKeys) return null;
    const slot = request.crossSlot ? -1 : request.slot;
    const route = this.#routeOf(cluster, session, request);
    // A paused script may have deleted the key, and create it again.
    if (route.kind === 'ask' && server.availability.isBusy) return busyText(server);
    // The key may be in the part of the file that is not loaded yet.
    if (route.kind === 'ask' && server.availability.isLoading) return LOADING;
    if (route.kind === 'ask') this.#awaitAbsence(session);
    if (route.kind !== 'serve') return redirectionText(route, cluster, session);
    this.slot = slot;
    return null;
  }

  /** A single shard has all slots, so the first key stands for the others. */
  #routeOf(cluster: ClusterPort, session: Session, request: CommandRoute): Route {
    if (request.crossSlot && (cluster.singleShard?.isOn || cluster.automation?.defersCrossing))
      request.crossSlot = false;
    return this.#skipsRouting(cluster, session) ? SERVE : cluster.route(request);
  }

  /** A client of a Sentinel is answered as by a standalone replica: state-checks.ts refuses its writes, and everything during a load. */
  #skipsRouting({ sentinel }: ClusterPort, session: Session): boolean {
    if (!sentinel?.treatsAsStandalone(session)) return false;
    const { isReplica, isLoading } = this.#server.availability;
    return isReplica || isLoading;
  }

  /**
   * After ASK the client writes at the target. If a crash brought the key back here, or closed the slot, this node's copy would replace
   * those writes. So with an append-only file, ASK waits until the key's deletion and the open slot are on the disk.
   */
  #awaitAbsence(session: Session): void {
    const { filePositions } = this.#server;
    if (!filePositions?.isActive) return;
    filePositions.awaitSync(session);
    if (session.awaitsSave === 'nothing') session.awaitsSave = 'shown';
  }

  /** Whether CLIENT PAUSE, a manual failover or a shutdown holds the command back. */
  isPaused(session: Session, command: Command): boolean {
    const { pause, nowMs, durableReplies } = this.#server;
    pause.check(nowMs);
    // A read would report an expired key as missing without deleting it. A successor with a slower clock would show it again.
    if (pause.mode !== null && durableReplies?.showsData(command)) return true;
    return pause.holdsBack(session, command);
  }

  /** Whether the command has to wait for keys that are migrating to another server. */
  isHeld(session: Session, command: Command, args: Arguments): boolean {
    if ((command.flags & CommandFlag.exec) === 0) return this.#isHeld(command, args);
    const { transaction } = session;
    if (transaction === null) return false;
    const hasScript = (transaction.flags & CommandFlag.script) !== 0;
    return transaction.some(
      (queued, itsArgs) => this.#isHeld(queued, itsArgs) || (hasScript && !canBeUndone(queued)),
    );
  }

  #isHeld(command: Command, args: Arguments): boolean {
    const { ports } = this.#server;
    const { keysInTransit } = this.#server.moves;
    const { flags } = command;
    // Outside of a cluster there is no undo log, so a script waits for all keys.
    if ((flags & CommandFlag.script) !== 0 && ports.cluster === null) return true;
    const found = this.#found;
    findKeys(command, args, found);
    // A write that names no key may change all, as FLUSHALL does.
    if (found.count === 0) return (flags & CommandFlag.write) !== 0;
    for (let i = 0; i < found.count; i++) {
      if (keysInTransit.holds(args, found.positions[i], (flags & CHANGES) !== 0)) return true;
    }
    return false;
  }

  // ---- clients that wait for keys --------------------------------------------------------------------------------

  /** What stops the command of a blocked client now that `key` has changed: an error, or what it has to wait for. Null: it may run. */
  woken(session: Session, wait: WaitForKeys, key: Uint8Array): string | Wait | null {
    const { command, args } = wait;
    const { access, pause, ports, stats, waiting, nowMs } = this.#server;
    const { keysInTransit } = this.#server.moves;
    const { cluster } = ports;
    const refusal = session.rights && access.refusal(session, session.rights, command, args);
    if (refusal !== null) {
      // The command counts as rejected, and not as called.
      stats.rejected[command.id]++;
      session.blockedCall = null;
      return refusal;
    }
    if (pause.mode !== null && this.isPaused(session, command)) return UNTIL_PAUSE_ENDS;
    if (!keysInTransit.isEmpty && this.#isHeld(command, args)) return UNTIL_KEYS_ARRIVE;
    if (cluster === null) return null;
    const writes = (command.flags & CommandFlag.write) !== 0;
    if (wait.slot >= 0 && cluster.serves(wait.slot, writes)) return null;
    const request = this.#route;
    request.prepare(command, args, session, nowMs);
    request.asking = hasAsked(cluster, wait);
    // The other keys that the client waits for may be missing: its command does not create them.
    const { table } = waiting.awaitedKeys;
    request.settledKeys = {
      includes: (database, bytes, start, end) =>
        !(end - start === key.length && sameBytes(key, 0, bytes, start, end)) &&
        table.pairOf(session, table.names.find(database, bytes, start, end)) !== NONE,
    };
    const route = this.#routeOf(cluster, session, request);
    if (route.kind === 'ask') this.#awaitAbsence(session);
    return route.kind === 'serve' ? null : redirectionText(route, cluster, session);
  }

  /** The redirection of a blocked client if this node no longer serves its keys, else null. */
  lostKeys(session: Session, wait: WaitForKeys): string | null {
    const { cluster } = this.#server.ports;
    if (cluster === null) return null;
    const request = this.#route.prepareWait(wait, session, this.#server.nowMs);
    request.asking = hasAsked(cluster, wait);
    const route = this.#routeOf(cluster, session, request);
    // While a slot migrates its missing keys are asked for elsewhere, but a client that waits here is still served.
    const isServed = route.kind === 'serve' || route.kind === 'ask' || route.kind === 'tryAgain';
    return isServed ? null : redirectionText(route, cluster, session);
  }

  // ---- scripts and transactions ----------------------------------------------------------------------------------

  /** To be called before a script or an EXEC runs that has just passed {@link redirection}. */
  beginUnit(session: Session, command: Command, args: Arguments): void {
    const { unit } = this;
    const { ports, undo, databases, probe } = this.#server;
    const { keysInTransit } = this.#server.moves;
    const { cluster } = ports;
    unit.begin(session.asking);
    if (cluster === null) return;
    const { clusterState, migratingSlots, importingSlots } = cluster.topology;
    if (this.#hasKeys) unit.slot = this.slot >= 0 ? this.slot : this.#route.slot;
    unit.mayCrossSlots = cluster.singleShard?.isOn === true;
    unit.beganReadable = clusterState === 'ok';
    unit.beganWritable = unit.beganReadable && (cluster.mayWrite?.() ?? true);
    if (keysInTransit.isEmpty && migratingSlots.size === 0 && importingSlots.size === 0) return;
    const isExec = (command.flags & CommandFlag.exec) !== 0;
    const transaction = isExec ? session.transaction : null;
    // All keys of a transaction without scripts have been checked.
    if (((transaction ?? command).flags & CommandFlag.script) === 0) return;
    const settledKeys = new NameTable(probe);
    unit.settledKeys = settledKeys;
    let { database } = session;
    const settle = (one: Command, itsArgs: Arguments): boolean => {
      const { buffer, starts, ends } = itsArgs;
      for (const i of this.#keysOf(one, itsArgs)) {
        settledKeys.add(database, buffer, starts[i], ends[i]);
      }
      database = databaseAfter(one, itsArgs, database, databases.length);
      return false;
    };
    if (transaction === null) settle(command, args);
    else transaction.some(settle);
    undo.open();
  }

  /** The arguments that are keys; valid until the next call. Shard channels are not keys. */
  #keysOf(command: Command, args: Arguments): Int32Array {
    const found = this.#found;
    findKeys(command, args, found);
    const isChannel = (command.flags & CommandFlag.shardedPubSub) !== 0;
    return found.positions.subarray(0, isChannel ? 0 : found.count);
  }

  /**
   * Why a command inside the unit may not run; null if it may. The caller has to stop if the unit is withdrawn afterwards. `script` is
   * null for a queued command. `keySlot` is that of the command's only key, -1 = not known.
   */
  inner(
    session: Session,
    command: Command,
    args: Arguments,
    keySlot: number,
    script: ScriptRights | null,
  ): string | null {
    const { unit } = this;
    const { flags } = command;
    const { ports } = this.#server;
    const { isRestricted } = this.#server.availability;
    const { cluster } = ports;
    this.slot = cluster === null ? 0 : -1;
    if (session.rights !== null) {
      const refusal = this.#server.access.innerRefusal(session, session.rights, command, args);
      if (refusal !== null) return refusal;
    }
    // EXEC has passed for its queued commands, and nothing has changed since unless a script was paused.
    if (script !== null || unit.wasPaused || unit.settledKeys !== null) {
      if (isRestricted || script?.isLimited === true) {
        const refusal = this.#stateRefusal(session, command, script);
        if (refusal !== null) return refusal;
      }
      if (cluster !== null) {
        const refusal = this.#keyRefusal(cluster, session, command, args, keySlot, script);
        if (refusal !== null) return refusal;
      }
    }
    if ((flags & CommandFlag.script) !== 0) return null;
    if ((flags & CommandFlag.write) !== 0) unit.hasWritten = true;
    if ((flags & CHANGES) !== 0 || (script === null && !canBeUndone(command)))
      unit.hasEffects = true;
    return null;
  }

  /** Such a command uses only keys with which the handler's own command has passed, and is never paused. So only the permissions are left. */
  inHandler(session: Session, command: Command, args: Arguments): string | null {
    const { rights } = session;
    return rights && this.#server.access.handlerRefusal(session, rights, command, args);
  }

  #stateRefusal(session: Session, command: Command, script: ScriptRights | null): string | null {
    const server = this.#server;
    const { flags } = command;
    if (script !== null) {
      if ((flags & CommandFlag.stale) === 0 && isStale(server)) return STALE;
      if (script.isReadOnly && (flags & CHANGES) !== 0) return ONLY_READS;
    }
    if ((flags & CommandFlag.write) !== 0) {
      const refusal = writeRefusal(server, session, command);
      if (refusal === READ_ONLY_REPLICA) return this.#sendToPrimary(session);
      // A unit that has changed something runs to its end, although saves fail or replicas leave meanwhile.
      if (refusal !== null && script !== null && !this.unit.hasWritten) return refusal;
    }
    const lacksRoom = script?.lacksRoom === true && !script.hasWritten;
    return lacksRoom && (flags & CommandFlag.denyOom) !== 0 ? OUT_OF_MEMORY : null;
  }

  /** A script of a client that has sent READONLY wants to write. Clients follow a redirection, but pass the error READONLY on. */
  #sendToPrimary(session: Session): string {
    const { cluster } = this.#server.ports;
    const { slot } = this.unit;
    if (cluster === null || slot < 0) return READ_ONLY_REPLICA;
    if (this.#skipsRouting(cluster, session)) return READ_ONLY_REPLICA;
    const route = cluster.route(this.#route.prepareWrite(slot));
    if (route.kind !== 'moved') return READ_ONLY_REPLICA;
    return this.#withdraw(
      redirectionText(route, cluster, session.caller ?? session),
      READ_ONLY_REPLICA,
    );
  }

  #keyRefusal(
    cluster: ClusterPort,
    session: Session,
    command: Command,
    args: Arguments,
    keySlot: number,
    script: ScriptRights | null,
  ): string | null {
    const { unit } = this;
    const writes = (command.flags & CommandFlag.write) !== 0;
    let slot = keySlot;
    let isCrossing = false;
    if (slot < 0 || !cluster.serves(slot, writes)) {
      const request = this.#route;
      const hasKeys = request.prepare(command, args, session, this.#server.nowMs);
      slot = hasKeys ? request.slot : -1;
      isCrossing = request.crossSlot;
      const refusal = hasKeys ? this.#innerRouteRefusal(cluster, session, request) : null;
      if (refusal !== null) return refusal;
    }
    if (slot >= 0 && script !== null && !script.useSlot(slot) && !unit.mayCrossSlots) {
      return OTHER_SLOT;
    }
    this.slot = isCrossing ? -1 : Math.max(slot, 0);
    if (unit.settledKeys !== null) {
      const refusal = this.#guard(session, command, args, unit.settledKeys, script);
      if (refusal !== null) return refusal;
    }
    if (writes && slot >= 0) unit.wroteTo(slot);
    return null;
  }

  #innerRouteRefusal(cluster: ClusterPort, session: Session, request: CommandRoute): string | null {
    const { unit } = this;
    request.isQueueing = false;
    if (unit.mayCrossSlots) request.crossSlot = false;
    request.asking = unit.asking;
    request.hasBegun = request.write ? unit.beganWritable || unit.hasWritten : unit.beganReadable;
    request.settledKeys = unit.settledKeys;
    // The command is one of several, so that an importing node does not take a missing key for a new one.
    request.keyCount++;
    if (this.#skipsRouting(cluster, session)) return null;
    const route = cluster.route(request);
    switch (route.kind) {
      case 'serve':
        return null;
      case 'ask':
      case 'tryAgain':
        return this.#withdraw(TRY_AGAIN, NOT_LOCAL);
      case 'moved':
        if (this.#hasToFinish(cluster, route.slot)) return null;
        if (route.slot !== unit.slot && !unit.mayCrossSlots) return NOT_LOCAL;
        return this.#withdraw(
          redirectionText(route, cluster, session.caller ?? session),
          NOT_LOCAL,
        );
      case 'crossSlot':
        return NOT_LOCAL;
      case 'clusterDown':
        if (route.reason === 'slotNotServed') return NOT_LOCAL;
        if (route.reason !== 'down') return CLUSTER_READ_ONLY;
        if (!unit.beganReadable) return CLUSTER_DOWN;
        // Only the lease is missing. Clients repeat a command after CLUSTERDOWN, but not after an error of a script.
        return this.#withdraw(redirectionText(route, cluster, session), CLUSTER_DOWN);
    }
  }

  /**
   * A stale node can take a slot by gossip while a slow script runs. A shard with durable writes keeps the keys and takes the slot back,
   * so half of the script would stay.
   */
  #hasToFinish({ topology, durable }: ClusterPort, slot: number): boolean {
    const { unit } = this;
    if (!unit.hasWritten || this.#server.undo.isOpen || topology.isReplica(topology.self))
      return false;
    const isOwn = unit.mayCrossSlots || slot === unit.slot || unit.writtenSlots.includes(slot);
    return isOwn && durable?.moves.keepsSlot(slot) === true;
  }

  /** While keys move: withdraws the unit if the command has to wait, and otherwise saves what it may change. */
  #guard(
    { database }: Session,
    command: Command,
    args: Arguments,
    settledKeys: NameTable,
    script: ScriptRights | null,
  ): string | null {
    const { undo, nowMs, databases } = this.#server;
    const { keysInTransit, leavingSlots } = this.#server.moves;
    const { flags } = command;
    if (!keysInTransit.isEmpty && this.#isHeld(command, args)) {
      return this.#withdraw(UNTIL_KEYS_ARRIVE, IN_TRANSIT);
    }
    if ((flags & CommandFlag.script) !== 0) return null;
    const keys = this.#keysOf(command, args);
    const target = targetDatabase(command, args, database, databases.length);
    for (const i of keys) {
      const [bytes, start, end] = [args.buffer, args.starts[i], args.ends[i]];
      const key = { slot: keySlotOfRange(bytes, start, end), bytes, start, end };
      leavingSlots.arrive(key.slot);
      settledKeys.add(database, key.bytes, key.start, key.end);
      if (!undo.isOpen) continue;
      undo.save(database, key, (flags & CHANGES) !== 0, nowMs);
      if (target !== database) undo.save(target, key, true, nowMs);
    }
    // The commands without keys that scripts may call change nothing, unless they write.
    const isFinal = !canBeUndone(command) && (script === null || (flags & CommandFlag.write) !== 0);
    if (isFinal && undo.isOpen) undo.commit();
    return null;
  }

  /** Takes the unit back, so that its client gets `verdict` instead. Returns `refusal`, which counts only if it is too late for that. */
  #withdraw(verdict: string | Wait, refusal: string): string {
    const { unit } = this;
    const { undo, nowMs } = this.#server;
    if (unit.hasEffects && !undo.isOpen) return refusal;
    undo.rollBack(nowMs);
    unit.withdrawal = verdict;
    return refusal;
  }

  /**
   * Whether the writes of a finished unit may be acknowledged. `unsure`: the lease has run out meanwhile, so a replica may have been
   * elected. `lost`: another node has taken this node's place or the slot.
   */
  standing(slots: readonly number[]): 'safe' | 'unsure' | 'lost' {
    const { cluster } = this.#server.ports;
    if (cluster === null || slots.length === 0) return 'safe';
    const { topology } = cluster;
    for (const slot of slots) {
      const isImported = topology.importingSlots.has(slot) && topology.isPrimary(topology.self);
      if (topology.ownerOf(slot) !== topology.self && !isImported) return 'lost';
    }
    return (cluster.mayWrite?.() ?? true) ? 'safe' : 'unsure';
  }
}

/** Only ASKING can have led a blocked client to a slot that is being imported. */
function hasAsked({ topology }: ClusterPort, { slot }: WaitForKeys): boolean {
  return topology.importingSlots.has(slot);
}

/** Whether the undo log covers all that a command does. */
function canBeUndone({ keys, flags, fullName }: Command): boolean {
  if ((flags & CommandFlag.pubsub) !== 0) return (flags & CommandFlag.mayReplicate) !== 0;
  return keys.length > 0 || (flags & CommandFlag.readonly) !== 0 || HARMLESS.has(fullName);
}
