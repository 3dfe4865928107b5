// Checks the rules of rules.ts. Data can go back at two moments: when a server starts, and when a replica is promoted. At each of
// them a write that is missing either breaks a rule or gets an excuse. In the end every promised write without one must be there.

import type { ReplicationNotice } from '@slotmesh/replication';
import { countUp, getOrAdd } from '../collections.ts';
import { InvariantError } from '../invariants/invariant.ts';
import { isOpen, isPrimary, ownSlots } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Observer, WatchedCall } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { type Book, booksOf, type WriteForm } from './books.ts';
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
  /** The writes with which it has replaced a failed primary. It need not have synced them, unlike in a handover. */
  inherited: ReadonlySet<Write> | null = null;
  /** The machine's counts when its last server had loaded its data, and that of failures at the last start. */
  powerLossCount = 0;
  failureCount = 0;
  failuresAtStart = 0;
  lastAcknowledgedMs = 0;
  /** While the file is off or has no base: since when. Nothing later is promised. */
  offSinceMs: number = Number.POSITIVE_INFINITY;
  /** Of a replica: when its last stream began, and the term of its primary then. */
  stream: { readonly sinceMs: number; readonly term: Term | undefined } | null = null;
  /** Of a replica that has restarted: the term that it followed, and whether it had had the time to sync that history. */
  followed: Term | undefined;
  wasSettled = false;
  startedMs = 0;
  /** Syncs that begin before this time end only then. */
  hangsUntilMs = 0;
  /** What it has loaded, until it has taken a write or followed another node. */
  uncompared: ReadonlySet<Write> | null = null;
  /** The start is expected to fail. */
  isDamaged = false;
}

export class Auditor implements Observer {
  /** By their numbers. */
  readonly writes: Write[] = [];
  /** How often each kind of check was made, and each kind of promise. */
  readonly counts: Map<string, number> = new Map();
  readonly books: readonly Book[];
  /** The end of the last fault of the network. */
  cutUntilMs: number = Number.NEGATIVE_INFINITY;
  /** The audit has passed. The phase that follows damages volumes, and has its own rule. */
  isOver = false;
  readonly #world: ClusterWorld;
  readonly #dossiers = new Map<SimulatedNode, Dossier>();
  /** Books that an elected replica serves, although they had left its shard. */
  readonly #contested = new Set<Book>();

  constructor(world: ClusterWorld) {
    this.#world = world;
    this.books = booksOf(world);
  }

  breach(rule: DiskRule, node: SimulatedNode | null, message: string): void {
    if (!this.isOver) this.#world.fail(new InvariantError(rule, node?.index ?? -1, message));
  }

  of(node: SimulatedNode): Dossier {
    return getOrAdd(this.#dossiers, node, () => new Dossier());
  }

  count(what: string): void {
    countUp(this.counts, what);
  }

  get #policy(): string | undefined {
    return this.#world.options.appendfsync;
  }

  #writesAt({ server }: SimulatedNode, books = this.books): Write[] {
    return books.flatMap((book) => book.logAt(server).flatMap((id) => this.writes.at(id) ?? []));
  }

  get #stayingBooks(): Book[] {
    return this.books.filter(({ movement }) => movement === 'none');
  }

  // ---- clients -----------------------------------------------------------------------------------------------------

  newWrite(book: Book, form: WriteForm): Write {
    const write = new Write(this.writes.length, book, form);
    this.writes.push(write);
    return write;
  }

  /** A client has got the reply to a write. */
  promised(write: Write): void {
    const { nowMs } = this.#world;
    const node = write.execution?.node ?? null;
    if (node === null) this.breach('P1', null, `${write} was never executed`);
    else this.of(node).lastAcknowledgedMs = nowMs;
    write.acknowledgedMs = nowMs;
    this.count('acknowledged');
    this.#world.exchanged(
      node,
      'acknowledged',
      () => `${write.id} ${write.book.name} ${write.form}`,
    );
  }

  shown(node: SimulatedNode, ids: readonly number[]): void {
    if (this.#policy !== 'always' || this.of(node).offSinceMs <= this.#world.nowMs) return;
    for (const id of ids) this.writes.at(id)?.readAt.add(node);
    this.count('read');
  }

  /** The reply of WAITAOF. It does not name the replicas, so they count only if it has counted all of them. */
  synced(node: SimulatedNode, write: Write, [local, replicas]: readonly number[]): void {
    const others = this.othersOf(node);
    const keepers = [...(local > 0 ? [node] : []), ...(replicas >= others.length ? others : [])];
    for (const keeper of keepers) {
      write.confirmedAt.add(keeper);
      this.count(keeper === node ? 'confirmed' : 'confirmed by a replica');
    }
  }

  // ---- servers -----------------------------------------------------------------------------------------------------

  replicationNoticed(node: SimulatedNode, { kind }: ReplicationNotice): void {
    if (kind === 'promoted') this.#promoted(node);
    else if (kind === 'fullSyncStarted') this.#synchronizing(node, 'full');
    else if (kind === 'partialSyncAccepted') this.#synchronizing(node, 'partial');
  }

  streamBegun(node: SimulatedNode): void {
    this.of(node).inherited = null;
    this.of(node).uncompared = null;
    this.of(node).stream = { sinceMs: this.#world.nowMs, term: this.#termAbove(node) };
  }

  /** If the command was a write at a primary, that is at the end of a log now. */
  commandEnded(node: SimulatedNode, { isInner }: WatchedCall): void {
    if (isInner || !node.isServing || !isPrimary(node)) return;
    const { term } = this.of(node);
    for (const book of this.books) {
      const [id, parent] = book.endAt(node.server).reverse();
      const write = id === undefined ? undefined : this.writes.at(id);
      if (write?.execution !== null) continue;
      const rank = book.movement === 'none' ? term.writeCount++ : -1;
      write.execution = { node, term, rank, parent };
      this.#excuseRivals(write);
      this.#leading(node);
    }
  }

  started(node: SimulatedNode): void {
    this.of(node).startedMs = this.#world.nowMs;
  }

  stopped(node: SimulatedNode): void {
    const dossier = this.of(node);
    const { stream, failureCount, hangsUntilMs } = dossier;
    dossier.failuresAtStart = node.appendDisk.failureCount;
    if (!node.hasLoaded) return;
    dossier.held = this.#writesAt(node);
    dossier.followed = node.replication.isLinkUp ? stream?.term : undefined;
    const calmMs = this.#world.nowMs - Math.max(stream?.sinceMs ?? 0, hangsUntilMs);
    dossier.wasSettled = calmMs >= SETTLED_MS && failureCount === node.appendDisk.failureCount;
    dossier.stream = null;
  }

  noted(what: string, reason: string, node: SimulatedNode): void {
    if ((what !== 'startRefused' && what !== 'firstSaveFailed') || this.of(node).isDamaged) return;
    const hasFailed = node.appendDisk.failureCount > this.of(node).failuresAtStart;
    if (hasFailed) this.#world.history.tally.excuse('P6', 'failing-disk');
    else this.breach('P6', node, `does not start: ${reason}`);
  }

  loaded(node: SimulatedNode): void {
    const dossier = this.of(node);
    if (dossier.isDamaged) this.breach('P7', node, 'has started with a damaged file');
    const hole = findHole(node, this.books, this.writes);
    if (hole !== null) this.breach('P5', node, `has started with a hole: ${hole}`);
    const loaded = new Set(this.#writesAt(node));
    const missing = dossier.held.filter((write) => !loaded.has(write));
    const lost = missing.filter(({ book }) => book.movement === 'none');
    this.#judge(node, lost);
    for (const write of lost) write.wasDropped ||= write.execution?.node === node;
    for (const write of missing) {
      const isOwn = write.execution?.node === node;
      if (!isOwn && !dossier.inherited?.has(write)) continue;
      if (!(isOwn && lost.includes(write)) && !this.#mayLose(node, write)) continue;
      write.excuse ??= (write.acknowledgedMs ?? 0) < dossier.offSinceMs ? 'unsynced' : 'file-off';
    }
    this.count('starts');
    dossier.uncompared = loaded;
    dossier.term = new Term();
    dossier.inherited = null;
    dossier.powerLossCount = node.disk.powerLossCount;
    dossier.failureCount = dossier.failuresAtStart;
    dossier.offSinceMs = Number.POSITIVE_INFINITY;
  }

  /** Whether the kernel's cache has been lost since the last load, or the disk has refused to take something. */
  #hasLostCache(node: SimulatedNode): boolean {
    const { powerLossCount, failureCount } = this.of(node);
    return node.disk.powerLossCount > powerLossCount || node.appendDisk.failureCount > failureCount;
  }

  /** Checks the writes that a machine had in its memory, and has not loaded. */
  #judge(node: SimulatedNode, missing: readonly Write[]): void {
    const lost = missing.filter(({ wasDropped }) => !wasDropped);
    const breach = (rule: DiskRule, write: Write | undefined, more = ''): void => {
      if (write !== undefined) this.breach(rule, node, `has lost ${write}${more}`);
    };
    const { offSinceMs } = this.of(node);
    const acknowledged = lost.filter(({ execution, acknowledgedMs }) => {
      return execution?.node === node && acknowledgedMs !== null && acknowledgedMs < offSinceMs;
    });
    const confirmed = lost.find(({ confirmedAt }) => confirmedAt.has(node));
    const read = lost.find(({ readAt }) => readAt.has(node));
    if (this.#policy === 'always') breach('P1', acknowledged[0]);
    breach('P2', read, ', which a client has read');
    breach('P4', confirmed, ', which WAITAOF has confirmed');
    if (!this.#hasLostCache(node)) breach('P3', acknowledged[0], ', without a loss of power');
    const times = acknowledged.map(({ acknowledgedMs }) => acknowledgedMs as number);
    const spanMs = Math.max(...times) - Math.min(...times);
    if (this.#policy === 'everysec' && spanMs > EVERYSEC_MS) {
      breach('P3', acknowledged[0], `, and others that span ${spanMs} ms`);
    }
  }

  /** For an inherited write, or a book that moves. Another node may have the write, so only the end of the run shows whether it is lost. */
  #mayLose(node: SimulatedNode, { acknowledgedMs, confirmedAt, readAt }: Write): boolean {
    if (confirmedAt.has(node) || readAt.size > 0) return false;
    if (acknowledgedMs === null) return true;
    if (this.#policy === 'always' || !this.#hasLostCache(node)) return false;
    const ageMs = this.of(node).lastAcknowledgedMs - acknowledgedMs;
    return this.#policy === 'no' || ageMs <= EVERYSEC_MS;
  }

  // ---- shards ------------------------------------------------------------------------------------------------------

  /** No replica of these runs changes its shard. */
  shardOf({ index }: SimulatedNode): SimulatedNode[] {
    const { nodes, options } = this.#world;
    return nodes.filter((other) => (other.index - index) % options.voters === 0);
  }

  othersOf(node: SimulatedNode): SimulatedNode[] {
    return this.shardOf(node).filter((other) => other !== node);
  }

  /** The node that runs, and has the slot according to all nodes that run. */
  agreedOwner({ slot }: Book): SimulatedNode | undefined {
    const running = this.#world.nodes.filter(({ isServing }) => isServing);
    const owner = running.find((node) => ownSlots(node).has(slot));
    const agrees = ({ topology }: SimulatedNode) =>
      topology.ownerOf(slot) === topology.find(owner?.id ?? '');
    return owner && running.every(agrees) ? owner : undefined;
  }

  #runningOthers(node: SimulatedNode): SimulatedNode[] {
    return this.othersOf(node).filter(({ isServing }) => isServing);
  }

  #termAbove(replica: SimulatedNode): Term | undefined {
    const primaries = this.#runningOthers(replica).filter(isPrimary);
    return primaries.length === 1 ? this.of(primaries[0]).term : undefined;
  }

  #synchronizing(replica: SimulatedNode, kind: 'full' | 'partial'): void {
    const dossier = this.of(replica);
    const { followed, wasSettled } = dossier;
    if (kind === 'full' && replica.source) this.#compare(replica.source as SimulatedNode, replica);
    dossier.followed = undefined;
    if (followed === undefined || followed !== this.#termAbove(replica)) return;
    const hasBacklog = Number(this.#world.options.directives?.['repl-backlog-size']) > 1000;
    if (kind === 'partial') this.count('continued replicas');
    else if (wasSettled && hasBacklog && this.#policy !== 'no') {
      this.breach('P8', replica, 'needs a full synchronization after its restart');
    } else this.#world.history.tally.excuse('P8', 'unsettled-replica');
  }

  #promoted(node: SimulatedNode): void {
    this.of(node).term = new Term();
    this.of(node).uncompared = null;
    const has = new Set(this.#writesAt(node));
    const former = this.#runningOthers(node).find((one) => {
      return isPrimary(one) && (one.replication.isPaused || one.core.hasSteppedDown);
    });
    // A primary that was cut off is replaced whatever it does.
    if (
      former === undefined ||
      (node.topology.isFail(node.topology.find(former.id)) && this.#wasCut)
    ) {
      this.#elected(node, has);
      return;
    }
    const { hasSteppedDown } = former.core;
    const lost = this.#writesAt(former, this.#stayingBooks).find((write) => !has.has(write));
    const rule = hasSteppedDown ? 'P9' : 'P10';
    if (lost) this.breach(rule, node, `replaces node ${former.index} without ${lost}`);
    this.count(hasSteppedDown ? 'step-downs' : 'manual failovers');
  }

  get #wasCut(): boolean {
    return this.#world.nowMs - this.cutUntilMs < SETTLED_MS;
  }

  /** Excuses the writes that the shard had, and the elected replica has not. */
  #elected(node: SimulatedNode, has: ReadonlySet<Write>): void {
    const lacking = (nodes: readonly SimulatedNode[]): Write[] =>
      nodes
        .flatMap((one) => (one.isServing ? this.#writesAt(one) : this.of(one).held))
        .filter((write) => !has.has(write));
    for (const write of lacking(this.othersOf(node))) write.excuse ??= 'unreplicated';
    for (const book of this.books) {
      const { slot } = book;
      const isAsked = isOpen(node, slot) && book.logAt(node.server).length === 0;
      const rivals = this.#world.nodes.filter((one) => {
        return !this.shardOf(node).includes(one) && (isOpen(one, slot) || ownSlots(one).has(slot));
      });
      if (!ownSlots(node).has(slot) || isAsked || rivals.length === 0) continue;
      this.#contested.add(book);
      for (const write of lacking(rivals)) if (write.book === book) write.excuse ??= 'stale-owner';
    }
    this.of(node).inherited = has;
    this.count('elections');
  }

  /** While two shards serve a book, the writes of either may be lost. */
  #excuseRivals(write: Write): void {
    const { book } = write;
    if (this.agreedOwner(book) !== undefined) this.#contested.delete(book);
    if (this.#contested.has(book)) write.excuse = 'stale-owner';
  }

  /** A primary takes a write. It must have waited for the replicas that it could reach. The others save their writes: see W1. */
  #leading(primary: SimulatedNode): void {
    const { startedMs, uncompared } = this.of(primary);
    if (uncompared === null) return;
    for (const replica of this.cutUntilMs > startedMs ? [] : this.#runningOthers(primary)) {
      if (this.of(replica).startedMs <= startedMs + SETTLED_MS / 2) this.#compare(primary, replica);
    }
    this.of(primary).uncompared = null;
  }

  /** Until its first write, a restarted primary must yield to a replica that is ahead, however late that is. */
  #compare(primary: SimulatedNode, replica: SimulatedNode): void {
    const has = this.of(primary).uncompared;
    if (has === null || !primary.isServing || isPrimary(replica)) return;
    const { secondId } = primary.replication.facts(primary.clockMs);
    // A replica of another history cannot be compared.
    if (replica.server.replication.historyId !== secondId) return;
    const more = this.#writesAt(replica, this.#stayingBooks).find((write) => !has.has(write));
    if (more) this.breach('P9', primary, `leads without ${more}, which node ${replica.index} has`);
  }

  // ---- the end -----------------------------------------------------------------------------------------------------

  /** To be called when all servers run and agree. */
  audit(): void {
    const world = this.#world;
    for (const node of world.nodes) {
      const hole = findHole(node, this.books, this.writes);
      if (hole !== null) this.breach('P5', node, `ends with a hole: ${hole}`);
    }
    const kept = new Set(
      this.books.flatMap((book) =>
        this.#writesAt(this.agreedOwner(book) ?? world.nodes[0], [book]),
      ),
    );
    for (const write of this.writes) {
      if (kept.has(write) || (write.acknowledgedMs === null && write.readAt.size === 0)) continue;
      if (write.excuse === null) this.breach('P10', null, `${write} is lost`);
      else {
        this.#world.history.tally.excuse('P10', write.excuse);
        countUp(world.history.losses, write.excuse);
      }
    }
  }
}
