// A client library whose every command and reply goes into the ledger. It talks to the proxy, or to the nodes and follows redirections.

import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Attempt, Sender } from '../judge/attempt.ts';
import { textOf } from '../judge/replies.ts';
import type { Outcome } from '../judge/verdict.ts';
import type { Dice } from '../random.ts';
import { isPrimary } from '../tables.ts';
import { commandNamed } from '../workload/catalog.ts';
import { bodyOf, type Operation, single } from '../workload/operation.ts';
import { LOADS } from '../workload/scripts.ts';
import type { Place } from '../world/contract.ts';
import { databaseOf, selecting } from '../world/keys.ts';
import type { Line } from './line.ts';
import { type Redirection, redirectionIn } from './line.ts';
import { PROXY, withheldErrors } from './proxy.ts';
import type { Surroundings } from './surroundings.ts';

/** `reply` is undefined if the connection has closed without one, or the operation was not sent. */
export type Done = (outcome: Outcome, reply: Reply | undefined) => void;

export type LedgerClientOptions = Pick<Sender, 'isProxied' | 'protocol'>;

interface Link {
  readonly line: Line;
  readonly sender: Sender;
  /** What waits for the reply to SELECT; null = that has come. A busy node refuses SELECT, and may run the next command. */
  waiting: (() => void)[] | null;
}

/** Where an operation is sent next. */
interface Way {
  readonly place: Place;
  /** A command that has to precede it. */
  readonly prefix: 'ASKING' | 'READONLY' | null;
  readonly hops: number;
}

const HOPS_MAX = 4;
/** The errors with which the proxy ends a command that it has tried in vain. */
const GIVES_UP = /^(CLUSTERDOWN|TRYAGAIN|LOADING|MASTERDOWN|MOVED|ASK|UNBLOCKED force)/;
const SCRIPT_MISSING = /^(NOSCRIPT|ERR Function not found)/;

export class LedgerClient {
  readonly #parts: Surroundings;
  readonly #options: LedgerClientOptions;
  readonly #dice: Dice;
  /** By host and database. */
  readonly #links = new Map<string, Link>();
  /** By slot. */
  readonly #owners = new Map<number, Place>();

  constructor(parts: Surroundings, options: LedgerClientOptions, dice: Dice) {
    this.#parts = parts;
    this.#options = options;
    this.#dice = dice;
  }

  /** Sends an operation without waiting for earlier ones. It is sent again only after a redirection. */
  perform(operation: Operation, done: Done): void {
    this.#start(operation, { place: this.#placeOf(operation.slot), prefix: null, hops: 0 }, done);
  }

  /** The same after READONLY, at a replica that has keys of the slot. */
  performAtReplica(operation: Operation, done: Done): void {
    const replicas = this.#parts.world.nodes.filter((node) => {
      return !isPrimary(node) && node.data.keysOf(operation.slot).length > 0;
    });
    if (this.#options.isProxied || replicas.length === 0) this.perform(operation, done);
    else {
      const { place } = this.#dice.pick(replicas);
      this.#start(operation, { place, prefix: 'READONLY', hops: 0 }, done);
    }
  }

  /** Closes all connections. */
  leave(gently: boolean): void {
    for (const { line } of [...this.#links.values()]) line.leave(gently);
  }

  #placeOf(slot: number): Place {
    if (this.#options.isProxied) return PROXY;
    return this.#owners.get(slot) ?? this.#dice.pick(this.#parts.world.nodes).place;
  }

  #linkTo(place: Place, database: number): Link {
    const name = `${place.host} ${database}`;
    const known = this.#links.get(name);
    if (known?.line.isOpen) return known;
    const { connect, fail } = this.#parts;
    const { isProxied, protocol } = this.#options;
    const line = connect(place, {
      unasked: (reply) => fail('C9', `${place.host} sends ${textOf(reply)} without a command`),
      closed: () => this.#owners.clear(),
    });
    if (protocol === 3) line.send([['HELLO', '3']]);
    const origin = isProxied ? PROXY.host : line.address;
    const sender = { origin, isProxied, protocol, lastExecuted: new Map(), watch: null };
    const link: Link = { line, sender, waiting: database === 0 ? null : [] };
    this.#links.set(name, link);
    if (database === 0) return link;
    line.send(selecting(database), (replies) => {
      if (replies?.[0] !== 'OK') line.leave();
      const { waiting } = link;
      link.waiting = null;
      for (const send of waiting ?? []) send();
    });
    return link;
  }

  #start(operation: Operation, way: Way, done: Done): void {
    const link = this.#linkTo(way.place, databaseOf(operation.calls[0].keys[0]));
    const finish = (outcome: Outcome, replies: readonly Reply[]): void => {
      const redirection = outcome === 'refused' ? redirectionIn(replies) : null;
      if (redirection === null || this.#options.isProxied) done(outcome, replies.at(-1));
      else this.#follow(operation, way, redirection, done);
    };
    const send = (): void => {
      if (operation.watched.length === 0) this.#send(link, operation, way, finish);
      else this.#sendWatched(link, operation, way, finish);
    };
    if (link.waiting === null) send();
    else link.waiting.push(send);
  }

  #follow(operation: Operation, { hops }: Way, { isAsk, place }: Redirection, done: Done): void {
    if (!isAsk) this.#owners.set(operation.slot, place);
    // ASK names one command. The client cannot know at which of the two nodes its watched keys are.
    if (hops === HOPS_MAX || (isAsk && operation.watched.length > 0)) done('refused', undefined);
    else this.#start(operation, { place, prefix: isAsk ? 'ASKING' : null, hops: hops + 1 }, done);
  }

  /** Other clients have a moment between WATCH and the transaction. */
  #sendWatched(link: Link, operation: Operation, way: Way, finish: Finish): void {
    const { world, ledger } = this.#parts;
    const { slot, watched: keys } = operation;
    const watch = single(slot, { command: commandNamed('watch'), words: ['WATCH', ...keys], keys });
    const end: Finish = (outcome, replies) => {
      ledger.unwatch(link.sender);
      if (outcome !== 'checked') link.line.send([['UNWATCH']]);
      finish(outcome, replies);
    };
    this.#send(link, watch, way, (outcome, replies) => {
      if (replies.at(-1) !== 'OK') end(outcome, replies);
      else world.after(this.#dice.logarithmic(1, 200), () => this.#send(link, operation, way, end));
    });
  }

  #send({ line, sender }: Link, operation: Operation, { prefix }: Way, finish: Finish): void {
    const { world, ledger, wallMs } = this.#parts;
    if (!line.isOpen || !ledger.canTell(sender.origin, operation)) {
      finish('unknown', []);
      return;
    }
    const attempt = ledger.send(sender, operation, wallMs());
    if (prefix !== null) line.send([[prefix]]);
    line.send(bodyOf(operation), (replies) => {
      const reply = replies?.at(-1);
      const outcome = ledger.receive(attempt, reply);
      if (outcome === 'refused' && reply instanceof ReplyError) this.#refused(line, attempt, reply);
      const withheld = replies === null ? withheldErrors(world).get(line.address) : undefined;
      if (withheld !== undefined) this.#refused(line, attempt, { message: withheld });
      finish(outcome, replies ?? []);
    });
    if (prefix === 'READONLY') line.send([['READWRITE']]);
  }

  #refused(line: Line, attempt: Attempt, { message }: { readonly message: string }): void {
    const { world, ledger, retryMs } = this.#parts;
    if (SCRIPT_MISSING.test(message)) line.send(LOADS);
    // The time that a command has waited at a node does not count against the patience of the proxy.
    const isHasty = world.nowMs - attempt.blockedMs < retryMs / 2;
    if (attempt.sender.isProxied && isHasty && GIVES_UP.test(message)) {
      ledger.fail('C14', attempt, `the proxy gives up a blocked command at once: ${message}`);
    }
  }
}

type Finish = (outcome: Outcome, replies: readonly Reply[]) => void;
