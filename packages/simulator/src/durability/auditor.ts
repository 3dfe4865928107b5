// Checks the rules of rules.ts. Data can go back at two moments: when a server starts, and when a replica is promoted. At each of
// them a write that is missing either breaks a rule or gets an excuse. In the end every promised write without one must be there.

import type { Instruments } from '@slotmesh/server';
import { countUp, getOrAdd } from '../collections.ts';
import type { Book, WriteForm } from './books.ts';
import type { Machine, MachineWatcher } from './machine.ts';
import type { DiskRule } from './rules.ts';
import { findHole, Term, Write } from './writes.ts';

const EVERYSEC_MS = 2000;
/** By then a replica that runs has answered its primary, and has synced the history that it follows. */
const SETTLED_MS = 2500;

/** What is known of one machine. */
export class Dossier {
  term: Term = new Term();
  /** The writes in its memory when its last server ended. */
  held: Write[] = [];
  /** The machine's counts when its last server had loaded its data, and that of failures at the last start. */
  powerLossCount = 0;
  failureCount = 0;
  failuresAtStart = 0;
  lastAcknowledgedMs = 0;
  /** While the file is off or has no base: since when. Nothing later is promised. */
  offSinceMs: number = Number.POSITIVE_INFINITY;
  /** Of a replica: when its last stream began, and the term of its primary then. */
  stream: { readonly sinceMs: number; readonly term: Term | undefined } | null = null;
  /** Of a replica that has restarted: it needs no full synchronization during this term of its primary. */
  continuesTerm: Term | undefined;
  /** What it has loaded after a crash, until it has acted as a primary; null if it need not compare that with its replicas. */
  uncompared: ReadonlySet<Write> | null = null;
  /** The start is expected to fail. */
  isDamaged = false;
}

/** What the auditor needs of the world. */
export interface AuditedWorld {
  readonly directives: Readonly<Record<string, string>>;
  readonly machines: readonly Machine[];
  readonly books: readonly Book[];
  readonly nowMs: number;
  shardOf(machine: Machine): Machine[];
  breach(rule: DiskRule, machine: Machine | null, message: string): void;
}

export class Auditor implements MachineWatcher {
  /** By their numbers. */
  readonly writes: Write[] = [];
  /** How often each kind of check was made, and each kind of promise. */
  readonly counts: Map<string, number> = new Map();
  /** Promised writes that are gone in the end, by their excuses. */
  readonly losses: Map<string, number> = new Map();
  readonly #world: AuditedWorld;
  readonly #dossiers = new Map<Machine, Dossier>();
  /** Books that move, and have met something that may lose any of their writes. */
  readonly #excusedBooks = new Map<Book, string>();

  constructor(world: AuditedWorld) {
    this.#world = world;
  }

  of(machine: Machine): Dossier {
    return getOrAdd(this.#dossiers, machine, () => new Dossier());
  }

  count(what: string): void {
    countUp(this.counts, what);
  }

  get #policy(): string {
    return this.#world.directives.appendfsync;
  }

  #writesAt({ server }: Machine, books = this.#world.books): Write[] {
    return books.flatMap((book) => book.logAt(server).flatMap((id) => this.writes.at(id) ?? []));
  }

  get #stayingBooks(): Book[] {
    return this.#world.books.filter(({ movement }) => movement === 'none');
  }

  // ---- clients -----------------------------------------------------------------------------------------------------

  newWrite(book: Book, form: WriteForm): Write {
    const write = new Write(this.writes.length, book, form);
    this.writes.push(write);
    return write;
  }

  acknowledged(machine: Machine, write: Write): void {
    const { nowMs } = this.#world;
    if (write.execution === null) this.#world.breach('P1', machine, `${write} was never executed`);
    write.acknowledgedMs = nowMs;
    this.of(machine).lastAcknowledgedMs = nowMs;
    this.count('acknowledged');
  }

  read(machine: Machine, ids: readonly number[]): void {
    if (this.#policy !== 'always' || this.of(machine).offSinceMs <= this.#world.nowMs) return;
    for (const id of ids) this.writes.at(id)?.readAt.add(machine);
    this.count('read');
  }

  /** The reply of WAITAOF. It does not name the replicas, so they count only if it has counted all of them. */
  confirmed(machine: Machine, write: Write, [local, replicas]: readonly number[]): void {
    const others = this.#world.shardOf(machine).filter((other) => other !== machine);
    const keepers = [...(local > 0 ? [machine] : []), ...(replicas >= others.length ? others : [])];
    for (const keeper of keepers) {
      write.confirmedAt.add(keeper);
      this.count(keeper === machine ? 'confirmed' : 'confirmed by a replica');
    }
  }

  // ---- servers -----------------------------------------------------------------------------------------------------

  instruments(machine: Machine): Pick<Instruments, 'commands' | 'data'> {
    const nothing = (): void => undefined;
    this.of(machine).failuresAtStart = machine.failureCount;
    return {
      commands: {
        beginning: nothing,
        ended: ({ isInner }) => {
          if (!isInner && machine.state === 'running' && machine.isPrimary) this.#executed(machine);
        },
      },
      data: {
        replicationNoticed: ({ kind }) => {
          if (kind === 'promoted') this.#promoted(machine);
          else if (kind === 'fullSyncAsked') this.#leading(machine);
          else if (kind === 'fullSyncStarted') this.#synchronizing(machine, 'full');
          else if (kind === 'partialSyncAccepted') this.#synchronizing(machine, 'partial');
        },
        streamBegun: () => {
          this.of(machine).stream = { sinceMs: this.#world.nowMs, term: this.#termAbove(machine) };
        },
        wrote: nothing,
        streamReceived: nothing,
        applied: nothing,
        deleting: nothing,
        emptied: nothing,
        loaded: nothing,
      },
    };
  }

  /** A command has ended at a primary. If it was a write, that is at the end of a log. */
  #executed(machine: Machine): void {
    const { term } = this.of(machine);
    for (const book of this.#world.books) {
      const [id, parent] = book.endAt(machine.server).reverse();
      const write = id === undefined ? undefined : this.writes.at(id);
      if (write?.execution !== null) continue;
      const rank = book.movement === 'none' ? term.writeCount++ : -1;
      write.execution = { machine, term, rank, parent };
      this.#leading(machine);
    }
  }

  ending(machine: Machine): void {
    const dossier = this.of(machine);
    const { stream, failureCount } = dossier;
    const { nowMs, directives } = this.#world;
    const { server } = machine;
    dossier.held = this.#writesAt(machine);
    const isSettled = stream !== null && nowMs - stream.sinceMs >= SETTLED_MS;
    const hasHung = nowMs - machine.faults.hangsUntilMs < SETTLED_MS;
    const isDiskSound = failureCount === machine.failureCount && !hasHung;
    const mayContinue = this.#policy !== 'no' && directives['repl-backlog-size'] === undefined;
    const continues = server.replication.isLinkUp && isSettled && isDiskSound && mayContinue;
    dossier.continuesTerm = continues ? stream.term : undefined;
    dossier.stream = null;
  }

  refused(machine: Machine, reason: string): void {
    const { isDamaged, failuresAtStart } = this.of(machine);
    if (isDamaged || machine.failureCount > failuresAtStart) return;
    this.#world.breach('P6', machine, `does not start: ${reason}`);
  }

  loaded(machine: Machine): void {
    const world = this.#world;
    const dossier = this.of(machine);
    if (dossier.isDamaged) world.breach('P7', machine, 'has started with a damaged file');
    const hole = findHole(machine, world.books, this.writes);
    if (hole !== null) world.breach('P5', machine, `has started with a hole: ${hole}`);
    const loaded = new Set(this.#writesAt(machine));
    const missing = dossier.held.filter((write) => !loaded.has(write));
    const lost = missing.filter(({ book }) => book.movement === 'none');
    this.#judge(
      machine,
      lost.filter(({ wasDropped }) => !wasDropped),
    );
    for (const write of lost) write.wasDropped ||= write.execution?.machine === machine;
    for (const write of missing) {
      const isOwn = write.execution?.machine === machine;
      if (isOwn && (lost.includes(write) || this.#mayLose(machine, write)))
        write.excuse ??= 'unsynced';
    }
    this.#excuseStaleCopy(machine, loaded);
    this.count('starts');
    dossier.uncompared = this.#policy !== 'always' && machine.ending !== 'stopped' ? loaded : null;
    dossier.term = new Term();
    dossier.powerLossCount = machine.powerLossCount;
    dossier.failureCount = dossier.failuresAtStart;
    dossier.offSinceMs = Number.POSITIVE_INFINITY;
  }

  /** Whether the kernel's cache has been lost since the last load, or the disk has refused to take something. */
  #hasLostCache(machine: Machine): boolean {
    const { powerLossCount, failureCount } = this.of(machine);
    return machine.powerLossCount > powerLossCount || machine.failureCount > failureCount;
  }

  /** Checks the writes that a machine had in its memory, and has not loaded. */
  #judge(machine: Machine, lost: readonly Write[]): void {
    const breach = (rule: DiskRule, write: Write | undefined, more = ''): void => {
      if (write !== undefined) this.#world.breach(rule, machine, `has lost ${write}${more}`);
    };
    const { offSinceMs } = this.of(machine);
    const acknowledged = lost.filter(({ execution, acknowledgedMs }) => {
      return (
        execution?.machine === machine && acknowledgedMs !== null && acknowledgedMs < offSinceMs
      );
    });
    const confirmed = lost.find(({ confirmedAt }) => confirmedAt.has(machine));
    const read = lost.find(({ readAt }) => readAt.has(machine));
    if (this.#policy === 'always') breach('P1', acknowledged[0]);
    breach('P2', read, ', which a client has read');
    breach('P4', confirmed, ', which WAITAOF has confirmed');
    if (!this.#hasLostCache(machine)) breach('P3', acknowledged[0], ', without a loss of power');
    const times = acknowledged.map(({ acknowledgedMs }) => acknowledgedMs as number);
    const spanMs = Math.max(...times) - Math.min(...times);
    if (this.#policy === 'everysec' && spanMs > EVERYSEC_MS) {
      breach('P3', acknowledged[0], `, and others that span ${spanMs} ms`);
    }
  }

  /** For a book that moves. Another shard may have the write, so only the end of the run shows whether it is lost. */
  #mayLose(machine: Machine, { acknowledgedMs, confirmedAt, readAt }: Write): boolean {
    if (confirmedAt.has(machine) || readAt.size > 0) return false;
    if (acknowledgedMs === null) return true;
    if (this.#policy === 'always' || !this.#hasLostCache(machine)) return false;
    const ageMs = this.of(machine).lastAcknowledgedMs - acknowledgedMs;
    return this.#policy === 'no' || ageMs <= EVERYSEC_MS;
  }

  /** MIGRATE's deletion is as durable as any write. If it is lost, the key is at both nodes, and the stale one wins. */
  #excuseStaleCopy(machine: Machine, loaded: ReadonlySet<Write>): void {
    const held = new Set(this.of(machine).held);
    if (this.#policy === 'always' || !this.#hasLostCache(machine)) return;
    for (const write of loaded) {
      const { book } = write;
      const isBack = book.movement === 'keyByKey' && !held.has(write);
      if (isBack) this.#excusedBooks.set(book, 'stale copy');
    }
  }

  // ---- shards ------------------------------------------------------------------------------------------------------

  #othersOf(machine: Machine): Machine[] {
    const others = this.#world.shardOf(machine).filter((other) => other !== machine);
    return others.filter(({ state }) => state === 'running');
  }

  #termAbove(replica: Machine): Term | undefined {
    const primaries = this.#othersOf(replica).filter(({ isPrimary }) => isPrimary);
    return primaries.length === 1 ? this.of(primaries[0]).term : undefined;
  }

  #synchronizing(replica: Machine, kind: 'full' | 'partial'): void {
    const dossier = this.of(replica);
    const { continuesTerm } = dossier;
    dossier.continuesTerm = undefined;
    if (continuesTerm === undefined || continuesTerm !== this.#termAbove(replica)) return;
    if (kind === 'partial') this.count('continued replicas');
    else this.#world.breach('P8', replica, 'needs a full synchronization after its restart');
  }

  #promoted(machine: Machine): void {
    const world = this.#world;
    this.of(machine).term = new Term();
    this.of(machine).uncompared = null;
    const former = this.#othersOf(machine).find(({ isPrimary, server }) => {
      return (
        isPrimary && (server.replication.machine.isPaused || server.cluster?.core.hasSteppedDown)
      );
    });
    const has = new Set(this.#writesAt(machine));
    if (former !== undefined) {
      const hasSteppedDown = former.server.cluster?.core.hasSteppedDown;
      const lost = this.#writesAt(former, this.#stayingBooks).find((write) => !has.has(write));
      const rule = hasSteppedDown ? 'P9' : 'P10';
      if (lost) world.breach(rule, machine, `replaces node ${former.index} without ${lost}`);
      this.count(hasSteppedDown ? 'step-downs' : 'manual failovers');
      return;
    }
    const shard = world.shardOf(machine);
    for (const write of this.writes) {
      const { execution, book } = write;
      if (book.movement !== 'none') this.#excusedBooks.set(book, 'async');
      else if (execution && shard.includes(execution.machine) && !has.has(write))
        write.excuse ??= 'async';
    }
    this.count('elections');
  }

  /** A primary takes a write, or replaces the data of a replica. */
  #leading(primary: Machine): void {
    const has = this.of(primary).uncompared;
    if (has === null) return;
    this.of(primary).uncompared = null;
    const { secondId } = primary.server.replication.machine.facts(
      primary.server.clocks.clusterNow(),
    );
    for (const replica of this.#othersOf(primary)) {
      // A replica of another history cannot be compared, and one that has started late may not have been heard.
      const isInTime = replica.startedMs <= primary.startedMs + SETTLED_MS / 2;
      if (!isInTime || replica.isPrimary || replica.server.replication.historyId !== secondId)
        continue;
      const more = this.#writesAt(replica, this.#stayingBooks).find((write) => !has.has(write));
      if (more)
        this.#world.breach('P9', primary, `leads without ${more}, which node ${replica.index} has`);
    }
  }

  // ---- the end -----------------------------------------------------------------------------------------------------

  /** To be called when all servers run and agree. `owners` has the primary of each book. */
  audit(owners: ReadonlyMap<Book, Machine>): void {
    const world = this.#world;
    for (const machine of world.machines) {
      const hole = findHole(machine, world.books, this.writes);
      if (hole !== null) world.breach('P5', machine, `ends with a hole: ${hole}`);
    }
    const kept = new Set([...owners].flatMap(([book, owner]) => this.#writesAt(owner, [book])));
    for (const write of this.writes) {
      if (kept.has(write) || (write.acknowledgedMs === null && write.readAt.size === 0)) continue;
      const excuse = write.excuse ?? this.#excusedBooks.get(write.book);
      if (excuse === undefined) world.breach('P10', null, `${write} is lost`);
      else countUp(this.losses, excuse);
    }
  }
}
