// Clients that take the proxy for one server: they keep their connections, never give up, and repeat nothing. S8 and S9 judge them.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { HttpClient, replyOf } from '../../applications/http-client.ts';
import type { Line } from '../../applications/line.ts';
import { clientSockets, keepAlive, PROXY } from '../../applications/proxy.ts';
import { countUp } from '../../collections.ts';
import type { Operation } from '../../durable-writes/data-types.ts';
import { primaryOf } from '../../durable-writes/shards.ts';
import type { ExemptionName } from '../../history/exemptions.ts';
import { demand } from '../../join-runs/rules.ts';
import type { Dice } from '../../random.ts';
import { play, type Story, Timers } from '../../story.ts';
import { passwordOf } from '../../world/directives.ts';
import { APPLICATION_PREFIX, tagOf } from '../../world/keys.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import type { Scene } from '../scene.ts';
import { Exchange } from './exchange.ts';
import { ImpatientClients } from './impatient-clients.ts';
import { logIn } from './log-in.ts';
import { Messages } from './messages.ts';
import { Outages } from './outages.ts';
import * as steps from './steps.ts';

const OPEN_MAX = 8;
const FAULTY_PAUSE_MS = 120;
/** Probability that a client opens a new connection, and logs in, although an idle one exists. */
const NEW_LINE_CHANCE = 0.05;
/** Probability that a caller with a timeout writes too. */
const IMPATIENT_CHANCE = 0.3;
/** A witness reads the key of an exchange that is still open after these times. */
const WITNESS_MS = [5, 20, 80];

interface Client {
  readonly line: Line;
  hasScript: boolean;
}

/** What a reader at the primary has seen of an exchange, and how often its cache had started empty by then. */
interface Witnessed {
  readonly writes: string;
  readonly emptyStarts: number;
}

export class OneServerClients {
  readonly outages: Outages;
  readonly impatient: ImpatientClients;
  readonly #scene: Scene;
  readonly #dice: Dice;
  readonly #messages: readonly Messages[];
  readonly #idle: Client[] = [];
  readonly #idleHttp: HttpClient[] = [];
  /** The exchanges that are not judged yet, each with the exemption for a loss of its key. */
  readonly #exchanges = new Map<Exchange, () => ExemptionName | null>();
  readonly #witnessed = new Map<Exchange, Witnessed>();
  /** Null while the clients pause. */
  #timers: Timers | null = null;
  #isStarting = false;
  #openCount = 0;
  #keyCount = 0;

  /** To be called before the first event of the world. */
  constructor(scene: Scene) {
    this.#scene = scene;
    this.#dice = scene.world.dice('one server');
    this.outages = new Outages(scene);
    this.impatient = new ImpatientClients(scene, this.outages);
    this.#messages = scene.slots.map((slot) => new Messages(scene, this.outages, slot));
    scene.world.observe(this.outages, ...this.#messages);
  }

  start(): void {
    const scene = this.#scene;
    const { history } = scene.world;
    history.tally.arm('S8', 'S9', 'S10', 'S13', 'S14');
    this.#timers = new Timers(scene.world);
    this.#isStarting = true;
    this.outages.watch(this.#timers);
    this.#timers.repeat(
      () => this.#dice.exponential(history.isHealed ? 4 * scene.pauseMs : FAULTY_PAUSE_MS),
      () => this.act(this.#dice.pick(history.busySlots)),
    );
  }

  /** Begins an exchange, or publishes a message. */
  act(slot: number): void {
    const { world, slots } = this.#scene;
    const dice = this.#dice;
    if (!this.#isStarting) return;
    if (dice.chance(IMPATIENT_CHANCE)) this.impatient.act(slot);
    if (dice.chance(0.25)) this.#messages[slots.indexOf(slot)].publish();
    else if (this.#openCount < OPEN_MAX) play(world, this.#exchange(slot));
  }

  /** An exchange of one operation at the first shard. Returns its reply. */
  *exchange(operationOf: (key: string) => Operation): Story<(Reply | undefined)[]> {
    const exchange = this.#begin(this.#scene.slots[0], false);
    this.#openCount++;
    const replies = yield* this.#sendAside(exchange, operationOf(exchange.key));
    this.#openCount--;
    return replies;
  }

  /** Waits for all replies and messages, and judges the exchanges. The cluster must be at rest. The connections stay open. */
  *pause(): Story {
    const scene = this.#scene;
    if (this.#timers === null) return;
    this.#isStarting = false;
    yield scene.eventually('S8', () => {
      keepAlive(scene.world);
      const count = this.#openCount + this.impatient.openCount;
      return count === 0 ? null : `${count} clients of the proxy get no reply`;
    });
    for (const messages of this.#messages) yield* messages.audit();
    this.#timers.stop();
    this.#timers = null;
    for (const [exchange, lossOf] of this.#exchanges) this.#judge(exchange, lossOf());
    this.impatient.judge();
    countUp(scene.outcomes, 'exchanges', this.#exchanges.size);
    this.#exchanges.clear();
    this.#witnessed.clear();
  }

  /** An operator is about to give up data, so a subscriber may be disconnected. */
  unsubscribe(): void {
    for (const messages of this.#messages) messages.unsubscribe();
  }

  /** For S3: whether a node has a write of these clients that another node lacks. */
  isAhead(node: SimulatedNode, other: SimulatedNode): boolean {
    const writers = this.#messages.flatMap(({ events, announced }) => [events, announced]);
    if (writers.some((one) => one.isAhead(node, other))) return true;
    if (this.impatient.isAhead(node, other)) return true;
    return [...this.#exchanges.keys()].some((exchange) => {
      const [own, theirs] = [node, other].map((one) => exchange.writesIn(exchange.stateAt(one)));
      return [...own].some((write) => !theirs.includes(write));
    });
  }

  #judge(exchange: Exchange, loss: ExemptionName | null): void {
    const { world } = this.#scene;
    const state = exchange.stateAt(primaryOf(world, exchange.slot) as SimulatedNode);
    const emptyStarts = this.outages.emptyStartsOf(exchange.slot);
    const verdict = exchange.verdict(state, false);
    if (verdict !== null && loss !== null) {
      demand('S9', exchange.verdict(state, true));
      world.history.tally.excuse('S9', loss);
    } else demand('S9', verdict);
    const witnessed = this.#witnessed.get(exchange);
    if (witnessed === undefined || witnessed.emptyStarts === emptyStarts) return;
    const isTwice = [...exchange.writesIn(state)].some((one) => witnessed.writes.includes(one));
    demand('S9', isTwice && `a write has run before and after an empty start: ${exchange}`);
  }

  // ---- what clients do

  #begin(slot: number, isQueue: boolean): Exchange {
    const key = `${APPLICATION_PREFIX}once${++this.#keyCount}{${tagOf(slot)}}`;
    const exchange = new Exchange(key, slot, isQueue, this.#scene.world.nowMs);
    this.#exchanges.set(exchange, this.outages.watchLoss(slot));
    return exchange;
  }

  *#exchange(slot: number): Story {
    const { world } = this.#scene;
    const dice = this.#dice;
    const kind = dice.pick([
      'pipeline',
      'pipeline',
      'pipeline',
      'multi',
      'watch',
      'pop',
      'http',
      'http',
    ]);
    const exchange = this.#begin(slot, kind === 'pop');
    const { key } = exchange;
    let isOpen = true;
    for (const afterMs of world.options.cache && kind !== 'pop' ? WITNESS_MS : [])
      world.after(afterMs, () => isOpen && this.#witness(exchange));
    this.#openCount++;
    if (kind === 'http') yield* this.#request(exchange);
    else {
      const client = this.#takeClient(slot);
      if (kind === 'pipeline')
        yield* this.#send(client, exchange, steps.pipeline(key, client, dice));
      else if (kind === 'multi')
        yield* this.#send(client, exchange, [steps.transaction(key, client, dice)]);
      else if (kind === 'watch') yield* this.#watch(client, exchange);
      else yield* this.#pop(client, exchange);
      this.#idle.push(client);
    }
    this.#openCount--;
    isOpen = false;
  }

  /** Another client often changes the watched key. */
  *#watch(client: Client, exchange: Exchange): Story {
    const { key } = exchange;
    const [reply] = yield* this.#send(client, exchange, [steps.watch(key), steps.get(key)]);
    if (reply !== 'OK') return;
    yield this.#dice.logarithmic(1, 300);
    if (this.#dice.chance(0.4)) yield* this.#sendAside(exchange, steps.append(key, 'x'));
    yield* this.#send(client, exchange, [steps.watchedTransaction(key)]);
  }

  /** Another client pushes while the pop is blocked. */
  *#pop(client: Client, exchange: Exchange): Story {
    play(this.#scene.world, this.#pushLater(exchange));
    yield* this.#send(client, exchange, [steps.blockingPop(exchange.key, this.#dice.pick([1, 5]))]);
  }

  *#pushLater(exchange: Exchange): Story {
    this.#openCount++;
    yield this.#dice.logarithmic(1, 800);
    yield* this.#sendAside(exchange, steps.push(exchange.key));
    this.#openCount--;
  }

  *#sendAside(exchange: Exchange, operation: Operation): Story<(Reply | undefined)[]> {
    const client = this.#takeClient(exchange.slot);
    const replies = yield* this.#send(client, exchange, [operation]);
    this.#idle.push(client);
    return replies;
  }

  #takeClient(slot: number): Client {
    if (this.#dice.chance(NEW_LINE_CHANCE)) this.#idle.pop()?.line.leave(true);
    else {
      const client = this.#idle.shift();
      if (client?.line.isOpen) return client;
    }
    return { line: logIn(this.#scene.world, this.outages, slot), hasScript: false };
  }

  /** Sends a pipeline, and returns the last reply of each operation. */
  *#send(
    client: Client,
    exchange: Exchange,
    operations: readonly Operation[],
  ): Story<(Reply | undefined)[]> {
    const answered = exchange.send(operations);
    const results: (Reply | undefined)[] = [];
    const judge = this.outages.awaitReplies(
      exchange.slot,
      operations.flatMap(({ commands }) => commands),
    );
    yield (resume) => {
      for (const { commands } of operations) {
        client.line.send(commands, (replies) => {
          judge(replies);
          const reply = replies?.at(-1);
          if (commands[0][0] === 'EVAL' && typeof reply === 'number') client.hasScript = true;
          if (results.push(reply) < operations.length) return;
          answered(results);
          resume();
        });
      }
    };
    return results;
  }

  /** A request of the HTTP gateway, which does not repeat writes. Each request may get another connection, so it has no scripts. */
  *#request(exchange: Exchange): Story {
    const { world } = this.#scene;
    const [dice, user] = [this.#dice, { hasScript: false }];
    const isTransaction = dice.chance(0.3);
    const operations = isTransaction
      ? [steps.transaction(exchange.key, user, dice)]
      : steps.pipeline(exchange.key, user, dice);
    const all = operations.flatMap(({ commands }) => commands);
    const commands = isTransaction ? all.slice(1, -1) : all;
    const client =
      this.#idleHttp.pop() ??
      new HttpClient(
        (handler) => clientSockets(world)(PROXY, handler),
        false,
        passwordOf(world.options),
      );
    const answered = exchange.send(operations);
    const judge = this.outages.awaitReplies(exchange.slot, [['HTTP'], ...all]);
    yield (resume) =>
      client.send(isTransaction ? '/multi-exec' : '/pipeline', commands, (results) => {
        const replies = results.map(replyOf);
        judge(replies);
        const hasFailed = replies.every((reply) => reply instanceof ReplyError);
        answered(isTransaction ? [hasFailed ? replies[0] : replies] : replies);
        resume();
      });
    this.#idleHttp.push(client);
  }

  /** An empty start removes the traces of a first run. Only a reader at the primary can show that there was one. */
  #witness(exchange: Exchange): void {
    const emptyStarts = this.outages.emptyStartsOf(exchange.slot);
    const primary = primaryOf(this.#scene.world, exchange.slot);
    if (primary === undefined || primary.isPaused) return;
    primary.send([['GET', exchange.key]], (writes) => {
      if (typeof writes === 'string' && emptyStarts === this.outages.emptyStartsOf(exchange.slot))
        this.#witnessed.set(exchange, { writes, emptyStarts });
    });
  }
}
