// The links of proxies at this node: opening one, answering for a broken one, and ending those that nobody asks for.
// docs/internals/receipts.md has the protocol.
//
// A link may write only while this node is the primary that has opened it. Otherwise a command that was delayed in the network could run
// here after a successor has told the proxy that it has not run. And the node has to lead: a candidate may run a write on a slot that its
// shard has given away. That write ends with the slot's keys, but its receipt would stay.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import {
  linkCommandName,
  RECEIPTS_CLOSED,
  RECEIPTS_COMMAND,
} from '@slotmesh/command-table/internal';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import type { InfoField } from '@slotmesh/metrics';
import { type Arguments, latin1 } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import { integerOf, latin1Of } from '../../bytes/bytes.ts';
import type { Ports } from '../../ports/ports.ts';
import { ReceiptState } from '../../sessions/receipt-state.ts';
import type { Session, Wait } from '../../sessions/session.ts';
import type { Availability } from '../availability.ts';
import type { Pause } from '../blocking/pause.ts';
import type { WaitingClients } from '../blocking/waiting-clients.ts';
import { UNTIL_PAUSE_ENDS } from '../blocking/waits.ts';
import { ANY_DATABASE, type ChangeFeed, Sink } from '../propagation/change-feed.ts';
import type { DurableReplies } from '../propagation/durable-replies.ts';
import type { FilePositions } from '../propagation/file-positions.ts';
import type { Settings } from '../settings.ts';
import { isUndecided } from '../undecided-node.ts';
import { Backpressure, isWatching } from './backpressure.ts';
import { PROXY_BYTES_MAX, tableBytesMax } from './limits.ts';
import { ID_BYTES, NoteKind, NoteWriter } from './notes.ts';
import { type LinkReceipts, ReceiptTable } from './receipt-table.ts';
import { type RecorderParts, ReplyRecorder } from './reply-recorder.ts';
import { StallFence } from './stall-fence.ts';

const KEEP_SECONDS_MAX = 24 * 60 * 60;
const SWEEP_INTERVAL_US = 1_000_000;
/** Acknowledged receipts leave the table with their link's next note. More than this is worth a note of its own. */
const ACKNOWLEDGED_BYTES_MAX = 16 * 1024;
/** What the reply to CLOSE adds to each receipt. */
const FRAME_BYTES = 24;
const IDLE_TICKETS_MAX = 4096;
const NOT_SERVING = '';
/** The proxy sends a command again after these errors. */
const PASSING = /^(CLUSTERDOWN|LOADING|NOREPLICAS|MISCONF) /;

/** And after these, which do not fence the link. */
const REPEATED = /^(MOVED|ASK|TRYAGAIN|BUSY|MASTERDOWN|READONLY) /;

interface ReceiptsParts extends RecorderParts {
  readonly ports: Ports;
  readonly nowMs: number;
  readonly callDepth: number;
  readonly settings: Settings;
  readonly availability: Availability;
  readonly durableReplies: DurableReplies | null;
  readonly filePositions: FilePositions | null;
  readonly feed: ChangeFeed;
  readonly pause: Pause;
  readonly waiting: WaitingClients;
  /** Closes a client's connection. */
  drop(session: Session): void;
}

export class Receipts {
  readonly table: ReceiptTable;
  readonly backpressure: Backpressure;
  readonly recorder: ReplyRecorder;
  readonly #parts: ReceiptsParts;
  readonly #note = new NoteWriter();
  readonly #stalls = new StallFence();
  /** The connections of links, by id. */
  readonly #sessions = new Map<string, Session>();
  /** The links of a record that this node has led to its end, by ticket. They belong to no data any more. */
  readonly #released = new Map<string, LinkReceipts>();
  /**
   * The tickets of the last links that have ended here without any effect. A leader that has written nothing may step down for a copy
   * that lacks its links, and then only this node can say that nothing has run.
   */
  readonly #idleTickets = new Set<string>();
  #sweptUs = Number.NEGATIVE_INFINITY;
  /** As it was at the last sweep. */
  #tenure: object | null = null;
  /** A replica has continued during a pause. */
  #owesLinks = false;
  /** The last command of a link whose script has cost this node its lead. */
  #overdue = '';

  constructor(parts: ReceiptsParts) {
    this.#parts = parts;
    this.table = new ReceiptTable(() => tableBytesMax(parts.settings.memory.maxMemoryBytes));
    this.backpressure = new Backpressure(parts, this.#sessions);
    this.recorder = new ReplyRecorder(parts, this.table, this.backpressure, this.#note);
  }

  /** The name of the shard's record. Null without durable writes. */
  get #era(): string | null {
    return this.#parts.ports.cluster?.durable?.era ?? null;
  }

  /** Whether a note can be written now, and a reply can wait for the members. */
  get #isServing(): boolean {
    const { availability, durableReplies } = this.#parts;
    if (durableReplies === null || durableReplies.keepsKeys || availability.isBusy) return false;
    return !availability.isLoading && !availability.isComparing && !availability.isFounding;
  }

  /** The error for a command that may write, on a link that has to be opened again; otherwise null. */
  refusal(session: Session, state: ReceiptState, { flags }: Command): string | null {
    const { transaction } = session;
    const isExec = (flags & CommandFlag.exec) !== 0;
    const runFlags = transaction === null ? flags : isExec ? transaction.flags : 0;
    if (!mayHaveEffects(runFlags)) return null;
    const { durableReplies } = this.#parts;
    const leads = !durableReplies?.isDown && !durableReplies?.isCandidate;
    const isCurrent = state.era === null || (state.tenure === durableReplies && leads);
    if (!isCurrent || state.isFenced || state.era !== this.#era) return RECEIPTS_CLOSED;
    // No earlier write of the link was refused, or the link would be fenced.
    if (isWatching(session)) state.isTurnedAway = false;
    if (state.isTurnedAway) return RECEIPTS_CLOSED;
    this.#lookForStall();
    // A client that blocks or watches has the connection to itself, and the proxy closes it when that client leaves.
    const isShared = session.waitsFor === null && !isWatching(session);
    if (this.#stalls.fences(state) && isShared) return RECEIPTS_CLOSED;
    state.hasWritten = true;
    return null;
  }

  /** What stops a blocked command whose key has changed: an error, or a wait. Null if the command may run. */
  verdictOnWake(session: Session, state: ReceiptState, command: Command): string | Wait | null {
    const waits = state.share?.isFull === true && mayHaveEffects(command.flags);
    if (waits && state.share?.isStuck) state.isFenced = true;
    return this.refusal(session, state, command) ?? (waits ? UNTIL_PAUSE_ENDS : null);
  }

  /** Keeps a command of a link that cannot run yet. An ACK counts at once, because the commands before it may wait for it. */
  keep(session: Session, state: ReceiptState, args: Arguments): void {
    const acknowledged = this.backpressure.keep(session, state, args);
    if (acknowledged > 0) this.#acknowledgeUpTo(state, acknowledged);
  }

  #lookForStall(): void {
    const { pause, availability, nowMs, ports } = this.#parts;
    if (pause.mode !== null || availability.isBusy) return;
    this.#stalls.look(nowMs, ports.server.beatMs?.() ?? Number.POSITIVE_INFINITY);
  }

  /** A command of a link is refused with this error. */
  refused(session: Session, state: ReceiptState, command: Command | null, error: string): void {
    if (state.id === '') return;
    if (error === RECEIPTS_CLOSED || PASSING.test(error)) state.isFenced = true;
    const flags = command?.flags ?? 0;
    if (session.transaction !== null && (flags & CommandFlag.exec) === 0)
      state.abortCause ??= error;
    else if (state.isFenced || REPEATED.test(error)) state.abortCause = null;
    else this.recorder.recordRefusal(state, flags, error);
  }

  /** Executes a command that is in no table. False unless it is one about receipts. */
  execute(session: Session, args: Arguments): boolean {
    if (args.count < 2 || !isWord(args, 0, RECEIPTS_COMMAND)) return false;
    const state = session.receipts;
    const isAcknowledgement = args.count >= 3 && isWord(args, 1, 'ACK');
    if (isAcknowledgement && state !== null) this.#acknowledge(state, args);
    else if (args.count === 2 && isWord(args, 1, 'END') && state !== null)
      this.#end(session, state);
    else if (args.count === 2 && isWord(args, 1, 'OVERDUE') && session.transaction === null)
      session.reply.simple(this.#overdue);
    else if (args.count < 3 || args.count > 4 || session.transaction !== null) return false;
    else if (isWord(args, 1, 'OPEN') && args.count === 3) this.#open(session, args);
    else if (isWord(args, 1, 'CLOSE') && (args.count === 3 || isSlot(args, 3)))
      this.#close(session, args);
    else return false;
    return true;
  }

  /** The session's script has run for too long. Its proxy must not repeat it at the successor. */
  noteOverdue({ receipts }: Session): void {
    if (receipts !== null) this.#overdue = linkCommandName(hexOf(receipts.id), receipts.number);
  }

  /** ACK has no number and no reply. */
  #acknowledge(state: ReceiptState, args: Arguments): void {
    state.number--;
    this.#acknowledgeUpTo(state, countAt(args, 2));
    if (args.count === 5 && isWord(args, 3, 'FROM')) {
      if (state.id !== '') this.backpressure.join(state, latin1Of(args, 4));
    } else for (let i = 3; i < args.count; i++) this.recorder.want(state, countAt(args, i));
  }

  #acknowledgeUpTo(state: ReceiptState, number: number): void {
    this.recorder.acknowledge(state, number);
    // A note may cost an fsync, so a small table waits for the sweep.
    if (this.table.usedBytes > 2 * PROXY_BYTES_MAX) this.#dropAcknowledged(state);
  }

  /** Without this, an idle link would keep its last reply on every copy. */
  #dropAcknowledged({ id, acknowledged }: ReceiptState): void {
    const notes = this.table.links.get(id)?.notes;
    const bytes = notes === undefined ? 0 : notes.usedBytes - notes.usedBytesAfter(acknowledged);
    if (bytes > ACKNOWLEDGED_BYTES_MAX && this.#mayNote)
      this.#send(this.#note.begin(NoteKind.ack, id).number(acknowledged));
  }

  #open(session: Session, args: Arguments): void {
    const { ports, pause, waiting, durableReplies, availability } = this.#parts;
    const era = this.#era;
    const isOpened = era !== null && this.#isServing && availability.fileFailure === null;
    // A manual failover waits until the replication offset stops growing.
    if (isOpened && pause.mode !== null) {
      waiting.holdBack(session, args, UNTIL_PAUSE_ENDS);
      return;
    }
    this.#lookForStall();
    const sparedUntilMs = this.#stalls.sparedUntilMs(session.receipts);
    if (session.receipts !== null) this.#dropAcknowledged(session.receipts);
    this.forget(session);
    if (!isOpened) {
      const isWithout = era === null && !isUndecided(ports);
      session.receipts = new ReceiptState('', isWithout ? null : NOT_SERVING, null);
      session.receipts.sparedUntilMs = sparedUntilMs;
      if (isWithout) session.reply.integer(0);
      else session.reply.error(RECEIPTS_CLOSED);
      return;
    }
    const id = latin1(ports.auth.randomBytes(ID_BYTES));
    const keepSeconds = Math.min(countAt(args, 2), KEEP_SECONDS_MAX);
    session.receipts = new ReceiptState(id, era, durableReplies);
    session.receipts.sparedUntilMs = sparedUntilMs;
    this.#sessions.set(id, session);
    this.#send(this.#note.begin(NoteKind.open, id).number(0).number(keepSeconds));
    this.#awaitMembers(session);
    session.reply.simple(`${era}/${hexOf(id)}`);
  }

  /** The reply waits for the members, which proves that this node leads and that its successors have what it has. */
  #close(session: Session, args: Arguments): void {
    const { reply } = session;
    const ticket = latin1Of(args, 2);
    const released = this.#released.get(ticket);
    if (released !== undefined) {
      this.#answer(session, idOf(ticket.slice(-2 * ID_BYTES)), released);
      return;
    }
    const { isReplica, isLoading } = this.#parts.availability;
    const era = this.#era;
    if (isReplica && this.#idleTickets.has(ticket)) {
      reply.array(1);
      reply.integer(0);
      return;
    }
    if (isReplica || isLoading || (era !== null && !this.#isServing)) {
      reply.error(
        `CLUSTERDOWN ${this.#parts.durableReplies?.stallReason ?? 'This node does not lead'}`,
      );
      return;
    }
    if (era !== null) this.#awaitMembers(session);
    const id = ticket.startsWith(`${era}/`) ? idOf(ticket.slice(`${era}/`.length)) : '';
    const link = this.table.links.get(id);
    if (link === undefined && args.count === 4 && !this.#answersFor(countAt(args, 3))) {
      reply.error('CLUSTERDOWN This node does not serve the slot');
      return;
    }
    if (link !== undefined) this.#parts.durableReplies?.notePromise();
    this.#answer(session, id, link);
  }

  #answer(session: Session, id: string, link: LinkReceipts | undefined): void {
    const { reply } = session;
    const former = this.#sessions.get(id);
    if (link === undefined || former === session) {
      reply.integer(0);
      return;
    }
    if (former !== undefined) this.#parts.drop(former);
    const replies = this.table.repliesOf(link);
    // A node closes the connection at a longer reply, and the proxy would learn nothing.
    const bytesMax = Math.min(reply.lengthMax, this.#parts.settings.clientMemoryMax || Infinity);
    const doubtUpTo = Math.max(link.doubtUpTo, dropLargest(replies, bytesMax));
    reply.array(1 + 2 * replies.size);
    reply.integer(doubtUpTo);
    for (const [number, bytes] of replies) {
      reply.integer(number);
      reply.bulk(bytes, 0, bytes.length);
    }
  }

  /**
   * The leader that turns the mode off sends the replies that it has held, so its receipts are as true as those replies. No link can
   * write from now on, except one that is amid a command. A blocked command is refused when it wakes.
   */
  release(era: string): void {
    const { ports, availability } = this.#parts;
    this.#released.clear();
    for (const [id, link] of availability.isBusy ? [] : this.table.links) {
      const wait = this.#sessions.get(id)?.waitsFor;
      if (wait && wait.kind !== 'keys') continue;
      link.detachedUs = ports.clock.monotonicUs();
      this.#released.set(`${era}/${hexOf(id)}`, link);
    }
  }

  /** Another node may have the address of the slot's primary now. Its lack of a link says nothing. */
  #answersFor(slot: number): boolean {
    const { topology } = this.#parts.ports.cluster!;
    if (this.#era === null && isUndecided(this.#parts.ports)) return false;
    return topology.ownerOf(slot) === topology.self;
  }

  /** END has no reply: the proxy has every reply, and closes the connection. */
  #end(session: Session, { id }: ReceiptState): void {
    if (id !== '' && this.#mayNote) this.#send(this.#note.begin(NoteKind.end, id));
    this.#parts.drop(session);
  }

  get #mayNote(): boolean {
    const { pause, availability } = this.#parts;
    return this.#isServing && pause.mode === null && availability.fileFailure === null;
  }

  #send(note: NoteWriter): void {
    this.table.apply(note.buffer, note.starts[1], note.ends[1]);
    this.#parts.feed.send(Sink.file | Sink.replicas, ANY_DATABASE, note);
  }

  #awaitMembers(session: Session): void {
    this.#parts.filePositions?.awaitAll(session);
    this.#parts.durableReplies?.awaitMembers(session);
  }

  /** The session has no link any more. The link's receipts stay for its proxy. */
  forget(session: Session): void {
    const state = session.receipts;
    if (state === null) return;
    this.backpressure.leave(state);
    this.#sessions.delete(state.id);
    // A script that is paused goes on. Its unit still needs a receipt, and the replies that wait for one.
    if (state.id !== '') this.#parts.availability.whenIdle(() => this.recorder.discard(state));
    if (!session.closed) session.receipts = null;
    // A command that is still running may be the link's.
    const isRunning = this.#parts.availability.isBusy || this.#parts.callDepth > 0;
    if (state.id === '' || state.hasEffects || isRunning) return;
    const tickets = this.#idleTickets.add(`${state.era}/${hexOf(state.id)}`);
    if (tickets.size > IDLE_TICKETS_MAX) tickets.delete(tickets.values().next().value as string);
  }

  /** To be called from a timer. Ends the links that have been without a connection for too long. */
  tick(): void {
    this.#lookForStall();
    if (this.backpressure.needsTicks) this.backpressure.tick(this.#parts.ports.clock.monotonicUs());
    if (this.table.links.size + this.#released.size === 0) return;
    const { ports, durableReplies, availability, pause } = this.#parts;
    if (this.#owesLinks && pause.mode === null) this.replicaContinued();
    const nowUs = ports.clock.monotonicUs();
    if (nowUs - this.#sweptUs < SWEEP_INTERVAL_US) return;
    this.#sweptUs = nowUs;
    for (const [ticket, link] of this.#released) {
      if (isOver(link, nowUs)) this.#released.delete(ticket);
    }
    if (this.#era === null && !availability.isLoading && !availability.isReplica) {
      this.table.replace([]);
    }
    // The proxy cannot ask while the shard does not serve, so that time does not count.
    const tenure = this.#mayNote ? durableReplies : null;
    const hasServed = tenure === this.#tenure;
    this.#tenure = tenure;
    if (tenure === null) return;
    for (const [id, link] of this.table.links) {
      const state = this.#sessions.get(id)?.receipts ?? null;
      link.detachedUs = state !== null ? null : hasServed ? (link.detachedUs ?? nowUs) : nowUs;
      if (isOver(link, nowUs)) this.#send(this.#note.begin(NoteKind.end, id));
      else if (state !== null) this.#dropAcknowledged(state);
    }
  }

  /**
   * A replica continues without a snapshot. It may have skipped notes, and no file has those of messages. It gets them before it can become
   * a member, also while the shard is down. Otherwise it would say that a PUBLISH has not run.
   *
   * A manual failover fails if the stream grows during its pause. So the links without messages wait: a copy that lacks those says nothing.
   */
  replicaContinued(): void {
    const { availability, feed, pause } = this.#parts;
    availability.whenIdle(() => {
      this.#owesLinks = pause.mode !== null;
      if (this.#parts.durableReplies === null || this.#era === null) return;
      for (const [id, link] of this.table.links) {
        const messages = this.table.messageNotesOf(link);
        if (this.#owesLinks && messages.length === 0) continue;
        feed.send(Sink.replicas, ANY_DATABASE, this.#announcement(id, link));
        for (const message of messages)
          feed.send(Sink.replicas, ANY_DATABASE, this.#note.repeat(id, message));
      }
    });
  }

  /** A member that has just been upgraded, or has skipped a part of the stream, lacks the link's notes. */
  #announcement(id: string, { doubtUpTo, notes, keepSeconds }: LinkReceipts): NoteWriter {
    const session = this.#sessions.get(id);
    // Without a connection, the last command with an effect is the last one with a note.
    const lastRun = session?.receipts
      ? session.receipts.number - Number(session.waitsFor?.kind === 'keys')
      : Math.max(doubtUpTo, notes.length > 0 ? notes.numberAt(notes.length - 1) : 0);
    return this.#note.begin(NoteKind.open, id).number(lastRun).number(keepSeconds);
  }

  fields(): InfoField[] {
    return [
      ['receipt_links', this.table.links.size],
      ['receipt_bytes', this.table.usedBytes + this.recorder.usedBytes],
    ];
  }
}

/** Removes the largest replies until the others take at most three quarters of `bytesMax`. Returns the highest number removed, or 0. */
function dropLargest(replies: Map<number, Uint8Array>, bytesMax: number): number {
  let bytes = 0;
  let highest = 0;
  for (const [number, { length }] of [...replies].sort((a, b) => a[1].length - b[1].length)) {
    bytes += length + FRAME_BYTES;
    if (4 * bytes <= 3 * bytesMax) continue;
    replies.delete(number);
    highest = Math.max(highest, number);
  }
  return highest;
}

function isOver({ detachedUs, keepSeconds }: LinkReceipts, nowUs: number): boolean {
  return nowUs - (detachedUs ?? nowUs) > keepSeconds * 1_000_000;
}

/** Of the commands that only may replicate, SCRIPT LOAD and PFCOUNT can run any number of times. */
function mayHaveEffects(flags: number): boolean {
  if ((flags & CommandFlag.write) !== 0) return true;
  const isScriptOrMessage = (flags & (CommandFlag.script | CommandFlag.pubsub)) !== 0;
  return isScriptOrMessage && (flags & CommandFlag.mayReplicate) !== 0;
}

function isSlot(args: Arguments, i: number): boolean {
  const value = integerOf(args, i);
  return typeof value === 'number' && value >= 0 && value < SLOT_COUNT;
}

/** 0 unless the argument is a safe integer that is not negative. */
function countAt(args: Arguments, i: number): number {
  const value = integerOf(args, i);
  return typeof value === 'number' && value >= 0 ? value : 0;
}

function hexOf(id: string): string {
  return Array.from(id, (one) => one.charCodeAt(0).toString(16).padStart(2, '0')).join('');
}

function idOf(hex: string): string {
  const pairs = hex.length === 2 * ID_BYTES ? (hex.match(/../g) ?? []) : [];
  return String.fromCharCode(...pairs.map((pair) => Number.parseInt(pair, 16)));
}
