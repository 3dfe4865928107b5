// Callers with a timeout, and the rule S13. A caller that gets no reply closes its connection, and writes again at any of the two proxies.
// Each write appends its own mark to the caller's key, so the key shows the order in which they have taken effect.

import type { Reply } from '@slotmesh/resp';
import type { Commands, Line } from '../../applications/line.ts';
import { PROXIES } from '../../applications/proxy.ts';
import { countUp, getOrAdd } from '../../collections.ts';
import { primaryOf } from '../../durable-writes/shards.ts';
import type { ExemptionName } from '../../history/exemptions.ts';
import { demand } from '../../join-runs/rules.ts';
import { stateOf } from '../../judge/key-state.ts';
import type { Dice } from '../../random.ts';
import { play, type Story } from '../../story.ts';
import type { Place } from '../../world/contract.ts';
import { APPLICATION_PREFIX, tagOf } from '../../world/keys.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import type { Scene } from '../scene.ts';
import { logIn } from './log-in.ts';
import type { Outages } from './outages.ts';
import { type Journey, marksIn, WriteTrace, wasOvertakenInNetwork } from './write-trace.ts';

const CALLERS = 3;
const TIMEOUTS_MS = [1000, 1000, 1500, 3000];

/** The writes of one caller on one key, up to the first that gets a reply. */
interface Attempts {
  readonly key: string;
  readonly slot: number;
  readonly lossOf: () => ExemptionName | null;
  /** By mark, in their order. */
  readonly journeys: Map<string, Journey>;
  /** The mark of the last write, if that was acknowledged. */
  acknowledged: string | null;
}

export class ImpatientClients {
  openCount = 0;
  readonly #scene: Scene;
  readonly #outages: Outages;
  readonly #dice: Dice;
  readonly #trace: WriteTrace;
  readonly #idle = new Map<Place, Line[]>();
  /** Those that are not judged yet. */
  readonly #all: Attempts[] = [];
  #keyCount = 0;

  constructor(scene: Scene, outages: Outages) {
    this.#scene = scene;
    this.#outages = outages;
    this.#dice = scene.world.dice('impatient clients');
    this.#trace = new WriteTrace(scene.world);
    scene.world.network.tap = this.#trace;
  }

  /** With `first`, the caller begins at that proxy, and writes again at the other one. */
  act(slot: number, first?: Place): void {
    if (this.openCount < CALLERS) play(this.#scene.world, this.#write(slot, first));
  }

  /** The cluster must be at rest, and no caller may wait. */
  judge(): void {
    for (const attempts of this.#all.splice(0)) this.#judge(attempts);
  }

  /** For S3: whether a node has a write of these callers that another node lacks. */
  isAhead(node: SimulatedNode, other: SimulatedNode): boolean {
    return this.#all.some((attempts) => {
      const theirs = marksAt(other, attempts);
      return marksAt(node, attempts).some((mark) => !theirs.includes(mark));
    });
  }

  *#write(slot: number, first?: Place): Story {
    const { world, outcomes } = this.#scene;
    const dice = this.#dice;
    const key = `${APPLICATION_PREFIX}impatient${++this.#keyCount}{${tagOf(slot)}}`;
    const lossOf = this.#outages.watchLoss(slot);
    const attempts: Attempts = { key, slot, lossOf, journeys: new Map(), acknowledged: null };
    const timeoutMs = dice.pick(TIMEOUTS_MS);
    const others = PROXIES.filter((proxy) => proxy !== first);
    this.#all.push(attempts);
    this.openCount++;
    for (let reply: Reply | undefined; reply === undefined; ) {
      const proxy = (attempts.journeys.size === 0 && first) || dice.pick(others);
      const idle = getOrAdd(this.#idle, proxy, () => []);
      const pooled = idle.shift();
      const line = pooled?.isOpen ? pooled : logIn(world, this.#outages, slot, { proxy });
      // Some libraries wait for their login, and others send the first command with it.
      if (line !== pooled && dice.chance(0.5)) yield* this.#ask(line, slot, [['PING']], timeoutMs);
      if (!line.isOpen) continue;
      const [mark, journey] = this.#trace.begin();
      attempts.journeys.set(mark, journey);
      reply = yield* this.#ask(line, slot, [['APPEND', key, mark]], timeoutMs, () => {
        this.#trace.abandon(journey, line.address);
        countUp(outcomes, 'abandoned writes');
      });
      if (typeof reply === 'number') attempts.acknowledged = mark;
      if (line.isOpen) idle.push(line);
    }
    this.openCount--;
  }

  /** Returns undefined if the connection has closed. */
  *#ask(
    line: Line,
    slot: number,
    commands: Commands,
    timeoutMs: number,
    leaving?: () => void,
  ): Story<Reply | undefined> {
    const { world } = this.#scene;
    let replies: readonly Reply[] | null | undefined;
    world.after(timeoutMs, () => {
      if (replies !== undefined) return;
      leaving?.();
      this.#outages.leave(line, this.#dice.chance(0.7));
    });
    const judge = this.#outages.awaitReplies(slot, commands);
    yield (resume) =>
      line.send(commands, (received) => {
        replies = received;
        judge(received);
        resume();
      });
    return replies?.[0];
  }

  #judge(attempts: Attempts): void {
    const { world } = this.#scene;
    const { key, slot, journeys, acknowledged, lossOf } = attempts;
    const marks = marksAt(primaryOf(world, slot) as SimulatedNode, attempts);
    const state = `${key} is '${marks.join('')}'`;
    demand('S9', new Set(marks).size < marks.length && `a write has run twice: ${state}`);
    if (acknowledged === null) return;
    const loss = marks.includes(acknowledged) ? undefined : lossOf();
    demand('S9', loss === null && `${acknowledged} was acknowledged, and ${state}`);
    if (loss) world.history.tally.excuse('S9', loss);
    const later = journeys.get(acknowledged) as Journey;
    // If a cache has lost the acknowledged write, it has lost all that ran before it.
    for (const mark of marks.slice(marks.indexOf(acknowledged) + 1)) {
      const abandoned = journeys.get(mark) as Journey;
      const times = `Its client had left at ${abandoned.leftMs} ms, and the proxy sent it at ${abandoned.sentMs} ms`;
      demand(
        'S13',
        !wasOvertakenInNetwork(abandoned, later) &&
          `the abandoned write ${mark} has run after the acknowledged ${acknowledged}: ${state}. ${times}`,
      );
      world.history.tally.excuse('S13', 'delayed-write');
    }
  }
}

function marksAt({ server: { keyspace } }: SimulatedNode, { key, slot }: Attempts): string[] {
  return marksIn(stateOf({ keyspace, database: 0, slot }, key, 0).value);
}
