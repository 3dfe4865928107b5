// The clients of both sides. Those of the source never leave it. Those of the cluster read from the start, and write once they have moved.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { type Commands, type Line, redirectionIn } from '../applications/line.ts';
import { countUp, getOrAdd } from '../collections.ts';
import { firstFault, type Verdict } from '../invariants/invariant.ts';
import type { Dice } from '../random.ts';
import { Timers } from '../story.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import {
  drawChange,
  drawEntry,
  type Entry,
  GROUPS,
  type Group,
  keyOf,
  MOVED_PREFIX,
} from './data.ts';
import { demand } from './rules.ts';
import type { Scene } from './scene.ts';
import { SentinelClient } from './sentinel-client.ts';
import type { Side } from './side.ts';

const CLIENTS_PER_SIDE = 3;
const CLUSTER_EVERY_MS = 80;
/** Later writes are rare, so that a long run stays cheap and within the memory limit of its source. */
const FREQUENT_WRITES = 300;
/** After any other error a write may have run. */
const NOT_RUN = /^(NOREPLICAS Not enough good|READONLY|LOADING|EXECABORT|MOVED)/;

/** It has one request in flight. */
class Client {
  /** When it sent the last write that a primary has taken or has refused because of its fence. */
  reachedAtMs = -1;
  readonly #scene: Scene;
  readonly #side: Side;
  readonly #sentinel: SentinelClient | null;
  readonly #lines = new Map<SimulatedNode, Line>();
  isBusy = false;

  constructor(scene: Scene, side: Side, number: number) {
    this.#scene = scene;
    this.#side = side;
    this.#sentinel =
      side.kind === 'single shard' ? new SentinelClient(scene, side, number, number > 0) : null;
  }

  /** `answered` gets the first error, or the last reply. Returns whether the commands were sent. */
  send(group: Group, commands: Commands, answered: (reply: Reply) => void): boolean {
    const line = this.#sentinel ? this.#sentinel.line() : this.#lineTo(group);
    if (line === null || this.isBusy) return false;
    this.isBusy = true;
    line.send([['SELECT', `${group.database}`], ...commands], (replies) => {
      this.isBusy = false;
      if (replies === null) return;
      demand('I8', this.#sentinel && redirectionIn(replies) && `a Sentinel client got ${replies}`);
      const own = replies.slice(1);
      answered(own.flat().find((one) => one instanceof ReplyError) ?? own[own.length - 1]);
    });
    return true;
  }

  #lineTo({ slot }: Group): Line | null {
    const node = this.#side.primaryOf(slot);
    if (!node.isUp) return null;
    if (!this.#lines.get(node)?.isOpen) this.#lines.delete(node);
    return getOrAdd(this.#lines, node, () => this.#scene.connect(node.place));
  }
}

export class Applications {
  readonly atSource: Entry[] = [];
  readonly atTarget: Entry[] = [];
  /** The clients of the source send nothing. */
  areStopped = false;
  haveMoved = false;
  readonly #scene: Scene;
  readonly #dice: Dice;
  readonly #clients = new Map<Side, Client[]>();
  readonly #turns = new Map<Side, number>();
  #writes = 0;

  constructor(scene: Scene) {
    this.#scene = scene;
    this.#dice = scene.world.dice('applications');
  }

  clientsOf(side: Side): readonly Client[] {
    return getOrAdd(this.#clients, side, () =>
      Array.from({ length: CLIENTS_PER_SIDE }, (_, i) => new Client(this.#scene, side, i)),
    );
  }

  start(): void {
    const [scene, dice] = [this.#scene, this.#dice];
    const timers = new Timers(scene.world);
    const everyMs = dice.logarithmic(8, 80);
    timers.repeat(
      () => dice.exponential(scene.isCutOver || this.#writes > FREQUENT_WRITES ? 100 : everyMs),
      () => this.areStopped || this.#write(scene.source),
    );
    timers.repeat(
      () => dice.exponential(CLUSTER_EVERY_MS),
      () => (this.haveMoved && dice.chance(0.7) ? this.#write(scene.target) : this.#read()),
    );
  }

  /** Null if each client of that side has reached a primary since then. */
  strayClient(side: Side, sinceMs: number): Verdict {
    const name = side === this.#scene.source ? 'source' : 'cluster';
    return firstFault([...this.clientsOf(side).entries()], ([i, { reachedAtMs }]) => {
      return reachedAtMs < sinceMs && `client ${i} of the ${name} does not reach its primary`;
    });
  }

  #nextClient(side: Side): Client {
    countUp(this.#turns, side);
    return this.clientsOf(side)[(this.#turns.get(side) as number) % CLIENTS_PER_SIDE];
  }

  #write(side: Side): void {
    const [scene, dice] = [this.#scene, this.#dice];
    const [client, group] = [this.#nextClient(side), dice.pick(GROUPS)];
    const isSource = side === scene.source;
    const number = ++this.#writes;
    const isChange = isSource && dice.chance(0.5);
    const entry = isChange ? null : drawEntry(group, dice, number, isSource ? '' : MOVED_PREFIX);
    const commands = entry?.commands ?? [drawChange(group, dice, side.kind !== 'cluster')];
    const [sentAtMs, lateFor] = [scene.world.nowMs, isSource && scene.isCutOver && scene.decidedId];
    const isSent = client.send(group, commands, (reply) => {
      const error = reply instanceof ReplyError ? reply.message : null;
      scene.world.exchanged(null, 'reply', () => `${commands.join('; ').slice(0, 200)}: ${reply}`);
      if (error === null || (isSource && /NOREPLICAS/.test(error))) client.reachedAtMs = sentAtMs;
      if (error !== null) {
        demand('I4', /OOM/.test(error) && `the source refuses a write: ${error}`);
        if (entry && NOT_RUN.test(error)) entry.outcome = 'refused';
        return;
      }
      const isLate = scene.isCutOver && lateFor === scene.decidedId;
      demand('I2', isLate && `${side.primaryOf(group.slot).index} has acknowledged a write`);
      scene.count('acknowledged');
      if (side.kind === 'single shard') scene.count('acknowledged to Sentinel clients');
      if (entry) entry.outcome = 'acknowledged';
    });
    if (isSent && entry) (isSource ? this.atSource : this.atTarget).push(entry);
  }

  /** The cluster is empty before an import and after an abort. */
  #read(): void {
    const [scene, dice, { haveMoved }] = [this.#scene, this.#dice, this];
    const group = dice.pick(GROUPS);
    const key = keyOf(group, 'list');
    dice.pick(this.clientsOf(scene.target)).send(group, [['LRANGE', key, '0', '-1']], (reply) => {
      if (!Array.isArray(reply) || (reply.length === 0 && !haveMoved)) return;
      const value = reply.length === 0 ? '' : `list ${reply.join(', ')}`;
      const images = scene.images.slice(haveMoved ? -1 : 0);
      const isWhole = images.some((image) => image.get(key)?.value === value);
      demand('I6', !isWhole && `the cluster serves ${key} with ${reply.length} elements`);
    });
  }
}
