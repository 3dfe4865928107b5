// Hot path with durable writes: per published message. The leader numbers the messages of its shard and sends them through the stream,
// so every member has each message that a subscriber has got. A proxy resumes from its last number: docs/internals/messages.md.
// In a single shard, key events are such messages too.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import type { Arguments } from '@slotmesh/resp';
import { latin1Of } from '../../bytes/bytes.ts';
import type { Ports } from '../../ports/ports.ts';
import type { ReplicationPort } from '../../ports/replication-port.ts';
import type { Session } from '../../sessions/session.ts';
import type { Availability } from '../availability.ts';
import type { Pushes } from '../notifications/pushes.ts';
import type { Audience, PubSub, SubscriptionKind } from '../notifications/subscriptions.ts';
import { ANY_DATABASE, type ChangeFeed, Sink } from '../propagation/change-feed.ts';
import type { DurableReplies } from '../propagation/durable-replies.ts';
import type { Propagation } from '../propagation/propagation.ts';
import { isUndecided } from '../undecided-node.ts';
import { type KnownMessages, messagesOfPieces, piecesOf } from './copied-run.ts';
import {
  entryOfNote,
  MessageNote,
  numberingNote,
  numberingOfNote,
  TERMS_MAX,
  type Term,
  UNNUMBERED_NOTE,
} from './message-notes.ts';
import { EntryFlag, MessageRun, RUN_BYTES_MAX } from './message-run.ts';
import { moveOf, NotedMoves } from './noted-moves.ts';
import {
  type MessagePosition,
  ResumingSubscribers,
  type Resumption,
} from './resuming-subscribers.ts';

/** The position of an idle subscriber is renewed before the run drops it. */
const RENEWAL_BYTES = RUN_BYTES_MAX / 4;
/** It is also renewed after this many messages, at most once in the interval, so that a resumption has little to search. */
const RENEWAL_COUNT = 1024;
const RENEWAL_INTERVAL_MS = 1000;
/** The argument of a PING that announces subscriptions which follow their slot. */
const MOVED = /^slotmesh-moved (\w{1,64})$/;
const NOT_LEADING = 'TRYAGAIN This node does not lead its shard';

interface MessageParts {
  readonly ports: Ports;
  readonly replication: ReplicationPort | null;
  readonly durableReplies: DurableReplies | null;
  readonly availability: Availability;
  readonly feed: ChangeFeed;
  readonly propagation: Propagation;
  readonly pubsub: PubSub;
  readonly pushes: Pushes;
  readonly nowMs: number;
}

export class NumberedMessages {
  readonly moves: NotedMoves = new NotedMoves();
  /** The move that the next SSUBSCRIBE of a proxy follows. */
  readonly #followed = new Map<Session, string>();
  readonly #server: MessageParts;
  readonly #subscribers: ResumingSubscribers;
  readonly #note = new MessageNote();
  #known: KnownMessages | null = null;
  readonly #direct: Audience = { admits: (session) => !this.#subscribers.all.has(session) };
  /** The last term is this node's, and has not ended. */
  #hasTerm = false;
  /** The state at the last renewal of all positions; null if they are due. */
  #renewed: { last: number; bytes: number; atMs: number; coversChannels: boolean } | null = null;

  constructor(server: MessageParts) {
    this.#server = server;
    this.#subscribers = new ResumingSubscribers(server.pubsub, server.pushes);
  }

  /** Output of this node waits until the members have the stream. */
  get #isLeading(): boolean {
    const { durableReplies, replication } = this.#server;
    return durableReplies?.isDown === false && replication?.feed.isActive === true;
  }

  /** With several shards, a message of PUBLISH belongs to none of them. */
  get #coversChannels(): boolean {
    return this.#server.ports.cluster?.singleShard?.isOn === true;
  }

  // ---- at the leader ---------------------------------------------------------------------------------------------

  /** A client's message. Returns the number of its receivers here; null if it gets no number, and the caller has to deliver it. */
  publish(sharded: boolean, channel: Uint8Array, text: Uint8Array): number | null {
    if (!this.#isLeading) return null;
    if (sharded || this.#coversChannels) return this.#number(sharded, false, channel, text);
    this.#feed(UNNUMBERED_NOTE, false);
    return null;
  }

  /** The same for a message from the cluster bus. Proxies get one that a leader has numbered from the run, however late this copy is. */
  receive(
    sharded: boolean,
    channel: Uint8Array,
    text: Uint8Array,
    isNumbered: boolean,
  ): number | null {
    if (isNumbered) return this.#server.pubsub.publish(sharded, channel, text, this.#direct);
    if (!sharded && !this.#coversChannels) return null;
    // The unit of a paused script may still be withdrawn.
    if (!this.#isLeading || this.#server.availability.isBusy) return null;
    return this.#number(sharded, true, channel, text);
  }

  /**
   * Whether key events get numbers. Before the first term no subscriber has a position, so none could ask for them. A primary that is down
   * still deletes an expired key that a command finds, and its successor may do that again.
   */
  get numbersEvents(): boolean {
    if (this.#known === null) return false;
    const { durableReplies, replication } = this.#server;
    return durableReplies !== null && replication?.feed.isActive === true && this.#coversChannels;
  }

  /** Delivers a key event. `isAlone`: its change belongs to no unit. `isMiss`: it reports no change. */
  publishEvent(channel: Uint8Array, text: Uint8Array, isAlone: boolean, isMiss: boolean): void {
    const { pubsub, availability, ports } = this.#server;
    // A shard with full disks still answers reads, which must not wait for a note.
    if (this.numbersEvents && (!isMiss || this.#isLeading)) {
      this.#number(false, isAlone, channel, text);
      return;
    }
    // A replica repeats the events of its leader, where the proxies get them.
    const isRepeated =
      availability.isReplica && this.#coversChannels && ports.cluster?.durable?.moves.isInMode;
    pubsub.publish(false, channel, text, isRepeated ? this.#direct : undefined);
  }

  /** The reply to a client's message waits until the members have it. */
  holdReply(session: Session, sharded: boolean): void {
    if (this.#isLeading && (sharded || this.#coversChannels)) this.#awaitMembers(session);
  }

  #number(sharded: boolean, isAlone: boolean, channel: Uint8Array, text: Uint8Array): number {
    const { run } = this.#lead(isAlone);
    const { pubsub, replication } = this.#server;
    const number = run.last + 1;
    const offset = replication!.offset;
    const head = { number, offset, flags: sharded ? EntryFlag.sharded : 0 };
    run.add(this.#note.write(head, channel, text));
    this.#feed(this.#note, isAlone);
    this.#server.durableReplies?.notePromise();
    const receivers = pubsub.publish(sharded, channel, text, this.#subscribers);
    // The output of a primary that is down waits only on request.
    for (const session of this.#subscribers.opened) this.#awaitMembers(session);
    if (receivers > 0 && this.#server.feed.holdsMessages) this.#awaitMembersAgain();
    this.#subscribers.close(number);
    if (run.addedBytes - (this.#renewed?.bytes ?? 0) >= RENEWAL_BYTES) this.#renewPositions();
    return receivers;
  }

  /** A member may acknowledge a note of the time that precedes the message, and still lack the message. */
  #awaitMembersAgain(): void {
    const sessions = [...this.#subscribers.opened];
    this.#server.feed.afterMessages(() => {
      if (this.#server.durableReplies === null) return;
      for (const session of sessions) this.#awaitMembers(session);
    });
  }

  /** Begins a term, unless this node has one, and one for each arrival of slots. */
  #lead(isAlone: boolean): KnownMessages {
    if (this.#known !== null && this.#hasTerm && !this.moves.hasPending) return this.#known;
    const { id, offset } = this.#server.availability.replicationFacts;
    const known = this.#known ?? newKnown(0, offset);
    const own = `${id}-${offset}`;
    const names = [...(this.#hasTerm ? [] : [own]), ...this.moves.takeTermNames(own)];
    const begun = names.map((name) => ({ name, after: known.run.last }));
    known.terms = [...known.terms, ...begun].slice(-TERMS_MAX);
    this.#known = known;
    this.#hasTerm = true;
    this.#feed(this.#numberingNote(), isAlone);
    this.#renewPositions();
    return known;
  }

  #numberingNote(): Arguments {
    const { run, terms = [] } = this.#known ?? {};
    return numberingNote({ last: run?.last ?? 0, offset: this.#server.replication!.offset, terms });
  }

  /** `isAlone`: outside of every unit. A note goes to the replicas whatever a script has chosen by `redis.set_repl`. */
  #feed(note: Arguments, isAlone: boolean): void {
    const { propagation, feed } = this.#server;
    if (isAlone) {
      feed.send(Sink.replicas, ANY_DATABASE, note);
      return;
    }
    const { sinks } = propagation;
    propagation.sinks = Sink.all;
    propagation.add(ANY_DATABASE, note, false, Sink.replicas);
    propagation.sinks = sinks;
  }

  #awaitMembers(session: Session): void {
    this.#server.durableReplies!.awaitMembers(session.caller ?? session);
  }

  #position(number: number): MessagePosition {
    return { shard: this.#shardId, term: this.#known!.terms.at(-1)!.name, number };
  }

  get #shardId(): string {
    const topology = this.#server.ports.cluster?.topology;
    return topology?.shardIdOf(topology.self) || '-';
  }

  #renewPositions(): void {
    const { last, addedBytes } = this.#known!.run;
    const coversChannels = this.#coversChannels;
    const position = this.#position(last);
    this.#renewed = { last, bytes: addedBytes, atMs: this.#server.nowMs, coversChannels };
    for (const [session, resumption] of this.#subscribers.all) {
      if (resumption !== null || session.subscriptionCount === 0) continue;
      this.#subscribers.sendPosition(session, position, coversChannels);
    }
  }

  /** To be called regularly, between commands, and not while a script is paused. */
  tick(): void {
    if (this.#subscribers.all.size === 0 || !this.#isLeading) return;
    if (!this.#hasTerm && ![...this.#subscribers.all.keys()].some(this.#isCovered)) return;
    const { run } = this.#lead(true);
    const renewed = this.#renewed;
    const isDue =
      renewed === null ||
      renewed.coversChannels !== this.#coversChannels ||
      (run.last - renewed.last >= RENEWAL_COUNT &&
        Math.abs(this.#server.nowMs - renewed.atMs) >= RENEWAL_INTERVAL_MS);
    if (isDue) this.#renewPositions();
  }

  /** What a snapshot for a member carries, if it is taken now. */
  snapshot(): Uint8Array[] {
    return this.#known === null ? [] : piecesOf(this.#known, this.#server.replication!.offset);
  }

  /** A replica has begun to follow the stream. It may lack earlier messages, so no subscriber may depend on those. */
  replicaJoined(): void {
    this.#server.availability.whenIdle(() => {
      if (this.#known === null || this.#server.durableReplies === null) return;
      this.#feed(this.#numberingNote(), true);
      if (this.#hasTerm && this.#isLeading) this.#renewPositions();
      else this.#renewed = null;
    });
  }

  /** The role has changed, or durable writes have begun or ended. */
  stateChanged(): void {
    const { durableReplies, availability, ports } = this.#server;
    if (availability.isReplica) this.moves.clear();
    if (!this.#hasTerm || durableReplies !== null) return;
    this.#hasTerm = false;
    const { durable, topology } = ports.cluster!;
    if (durable?.moves.isInMode || topology.isReplica(topology.self)) {
      this.#closeCovered();
      return;
    }
    this.clear();
    for (const session of this.#subscribers.all.keys())
      this.#subscribers.sendPosition(session, null, false);
    availability.whenIdle(() => this.#feed(this.#numberingNote(), true));
  }

  /** To be called before shard subscriptions end with their slots. A proxy resumes them at the successor, or at the target of a move. */
  slotsLost(slots: SlotSet): void {
    if (!this.#hasTerm) return;
    const { topology } = this.#server.ports.cluster!;
    if (topology.isReplica(topology.self)) this.#closeCovered();
    else this.#subscribers.sendDeparture(this.moves.departureOf(slots));
  }

  /** The proxies resume at the successor. */
  #closeCovered(): void {
    for (const session of [...this.#subscribers.all.keys()].filter(this.#isCovered)) {
      session.transport.close();
    }
  }

  // ---- subscribers -----------------------------------------------------------------------------------------------

  /** The connection of a proxy asks for numbers. */
  greet(session: Session, resumption: Resumption | null): void {
    this.#subscribers.all.set(session, resumption);
  }

  forget(session: Session): void {
    this.#subscribers.all.delete(session);
    this.#followed.delete(session);
  }

  /** Takes each PING of a client, also a refused one, because a subscriber's user may lack the right to it. */
  pinged(session: Session, args: Arguments): void {
    if (!this.#subscribers.all.has(session)) return;
    const id = args.count === 2 ? MOVED.exec(latin1Of(args, 1))?.[1] : undefined;
    if (id === undefined) this.#followed.delete(session);
    else this.#followed.set(session, id);
  }

  /** Whether some messages of a subscriber get numbers. */
  readonly #isCovered = ({ names, subscriptionCount }: Session): boolean =>
    this.#coversChannels ? subscriptionCount > 0 : names.shardChannels.count > 0;

  /** The error for a proxy that subscribes at a node which cannot give it a position now; otherwise null. */
  refusal(session: Session, kind: SubscriptionKind): string | null {
    const resumption = this.#subscribers.all.get(session);
    if (resumption === undefined) return null;
    const { availability, ports } = this.#server;
    // A proxy subscribes to keyspace events at a primary without slots too, so such a node takes new subscriptions.
    if (resumption === null ? ports.cluster?.automation?.awaitsShape : isUndecided(ports))
      return NOT_LEADING;
    if (this.#isLeading) return null;
    const isInMode = ports.cluster?.durable?.moves.isInMode === true;
    if (resumption === null) {
      return isInMode && (kind === 'shardChannels' || this.#coversChannels) ? NOT_LEADING : null;
    }
    return isInMode || availability.isReplica || availability.isLoading ? NOT_LEADING : null;
  }

  /** To be called when a command has begun subscriptions. */
  subscribed(session: Session, args: Arguments): void {
    const subscribers = this.#subscribers;
    const resumption = subscribers.all.get(session);
    if (resumption === undefined || session.subscriptionCount < (resumption?.count ?? 0)) return;
    const hasNumbers = this.#isLeading && (resumption !== null || this.#isCovered(session));
    const known = hasNumbers ? this.#lead(false) : null;
    subscribers.all.set(session, null);
    if (known === null) {
      if (isUndecided(this.#server.ports)) subscribers.sendUndecided(session);
      return;
    }
    const move = this.#followed.get(session);
    const isComplete =
      resumption === null
        ? move === undefined || this.#follow(session, known, move, args)
        : this.#resume(session, known, resumption.from);
    if (isComplete) {
      subscribers.sendPosition(session, this.#position(known.run.last), this.#coversChannels);
    } else subscribers.sendGap(session);
    // A leader that has been replaced must give no position, and declare no gap.
    this.#awaitMembers(session);
  }

  /** Returns false if the subscriber may have missed a message. */
  #resume(session: Session, { run, terms }: KnownMessages, from: MessagePosition): boolean {
    const index = terms.findIndex(({ name }) => name === from.term);
    const { shardChannels } = session.names;
    // Channels and patterns have moved here, which only a single shard numbers.
    if (index < 0 && from.shard !== this.#shardId) return shardChannels.count === 0;
    const names = shardChannels.table?.bytesOfOwn(shardChannels) ?? [];
    const slots = SlotSet.from(Array.from(names, (name) => keySlot(name)));
    if (slots.count > 0 && this.moves.mayHaveArrived(terms.slice(index + 1), slots)) return false;
    const end = Math.min(run.last, ...terms.slice(index + 1).map(({ after }) => after));
    if (index < 0 || from.number > end || from.number < run.seenAfter) return false;
    this.#subscribers.sendPosition(session, this.#position(from.number), this.#coversChannels);
    return this.#subscribers.replay(session, run, from.number);
  }

  /** The same for the channels of an SSUBSCRIBE, whose messages the subscriber has got up to a move of their slot. */
  #follow(session: Session, { run, terms }: KnownMessages, move: string, args: Arguments): boolean {
    const index = terms.findLastIndex((term) => moveOf(term) === move);
    if (index < 0 || terms[index].after < run.seenAfter) return false;
    const slots = SlotSet.of(keySlot(args.buffer.subarray(args.starts[1], args.ends[1])));
    if (this.moves.mayHaveArrived(terms.slice(index + 1), slots)) return false;
    return this.#subscribers.replayArrived(session, run, terms[index].after, args);
  }

  // ---- at a replica ----------------------------------------------------------------------------------------------

  /** This replica has loaded a snapshot of its primary, which had these pieces. */
  snapshotLoaded(pieces: readonly Uint8Array[]): void {
    this.#known = messagesOfPieces(pieces);
  }

  /** Takes a PING of the primary that has an argument. */
  readNote(args: Arguments): void {
    const entry = entryOfNote(args);
    if (entry === null) {
      this.#readNumbering(args);
      return;
    }
    if (entry.number !== (this.#known?.run.last ?? -1) + 1) this.clear();
    // A replica that has restarted gets messages from the backlog first. The numbering that follows them names their terms.
    this.#known ??= newKnown(entry.number - 1, entry.offset);
    this.#known.run.add(entry);
  }

  #readNumbering(args: Arguments): void {
    const numbering = numberingOfNote(args);
    if (numbering === null) return;
    const { last, offset, terms } = numbering;
    const known = this.#known;
    const latest = known?.terms.at(-1)?.name;
    const isSame = latest === undefined || terms.some(({ name }) => name === latest);
    const continues = known?.run.last === last && isSame;
    if (terms.length === 0) this.clear();
    else this.#known = { ...(continues ? known : newKnown(last, offset)), terms };
  }

  /** This replica has gone back to an offset of the stream. The terms that began after that offset go with their messages. */
  streamRewound(offset: number): void {
    const known = this.#known;
    if (known === null) return;
    known.terms = known.terms.filter((term) => startOffsetOf(term) < offset);
    if (known.terms.length === 0 || !known.run.rewind(offset)) this.clear();
  }

  /** This node may lack messages of its shard. */
  clear(): void {
    this.#known = null;
    this.#hasTerm = false;
    this.moves.clear();
  }
}

/** The name of a term begins with the id of a history, and the offset of its first note. */
function startOffsetOf({ name }: Term): number {
  return Number(name.split('-')[1]);
}

function newKnown(last: number, offset: number): KnownMessages {
  return { run: new MessageRun(last, offset), terms: [] };
}
