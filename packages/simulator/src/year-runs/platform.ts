// What an orchestrator does to the pods in a year. It repairs nothing: it waits for the readiness probes, and runs `scale`.

import type { Shape } from '@slotmesh/operator/internal';
import { firstFault, InvariantError, type Verdict } from '../invariants/invariant.ts';
import { leavingPods, runningCommands, runTool } from '../join-runs/operators.ts';
import { type Pods, passesProbe, podsOf } from '../join-runs/pods.ts';
import type { Wait } from '../liveness/drill.ts';
import type { Dice } from '../random.ts';
import type { Story } from '../story.ts';
import { isPrimary } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';

/** The default of Kubernetes. */
const GRACE_MS = 30_000;
/** Longer than a ban, and shorter than the steward's patience with an absent node. */
export const READY_MS_MAX = 90_000;
const SCALE_MS_MAX = 300_000;

export class Platform {
  /** Shards that were removed, or that an incident has met before their first slot. */
  endedShardCount = 0;
  readonly #world: ClusterWorld;
  readonly #pods: Pods;
  readonly #dice: Dice;
  #isGrowing = false;

  constructor(world: ClusterWorld) {
    this.#world = world;
    this.#pods = podsOf(world);
    this.#dice = world.dice('platform');
  }

  /** Waits until all pods pass their probes. */
  ready(): Wait {
    const ask = (): Verdict =>
      firstFault(this.#pods.all, (node) => {
        const { index, isUp, server } = node;
        return !passesProbe(node) && `${index}: ${isUp ? server.notReadyReason : 'it is down'}`;
      });
    return { rule: 'Y1', withinMs: READY_MS_MAX, ask };
  }

  /** To be called before an incident. `scale` does not wait for new shards, and one that is interrupted begins again with a new record. */
  noteUnfinishedShards(): void {
    const owners = this.#world.upNodes().filter(({ topology }) => topology.isVoter(topology.self));
    if (owners.length < (this.#pods.record?.shards ?? 0) && this.#isGrowing) this.endedShardCount++;
    else this.#isGrowing = false;
  }

  *rollOut(): Story {
    for (const node of this.#pods.all.reverse()) {
      node.shutDown(this.#dice, false, 'default');
      const ask = (): Verdict => (node.isUp ? `${node.index} does not stop at SIGTERM` : null);
      yield { rule: 'Y1', withinMs: GRACE_MS, ask };
      yield* this.#restart([node]);
      const { topology, place, index } = node;
      if (!isPrimary(node) && topology.addressOf(topology.self).host !== place.host) {
        throw new InvariantError('Y1', index, `${index} is ready, and still has its old address`);
      }
    }
  }

  /** The oldest volume stays, or no file would have the time to grow. */
  *loseVolume(): Story {
    const node = this.#dice.pick(this.#pods.all.slice(1));
    this.#pods.wipe(node);
    yield* this.#restart([node]);
  }

  *cutPower(): Story {
    const { all } = this.#pods;
    for (const node of all) node.losePower(this.#dice);
    yield* this.#restart(this.#dice.shuffle(all));
  }

  *#restart(nodes: readonly SimulatedNode[]): Story {
    const dice = this.#dice;
    for (const node of nodes) {
      if (dice.chance(0.5)) this.#pods.move(node);
      // Most pauses are short, which saves CPU time. Some are longer than the node timeout.
      yield dice.logarithmic(10, dice.chance(0.2) ? 10_000 : 300);
      node.start();
    }
    yield this.ready();
  }

  /** Starts the pods that the shape needs, and deletes the others with their volumes when the command has succeeded. */
  *scale(shape: Shape): Story {
    const [world, pods] = [this.#world, this.#pods];
    this.endedShardCount += Math.max(0, (pods.record?.shards ?? 0) - shape.shards);
    this.#isGrowing = shape.shards > (pods.record?.shards ?? 0);
    const count = shape.shards * (shape.replicas + 1);
    let isDone = false;
    const planned = (plan: string) => {
      while (pods.all.length < count) pods.add();
      const leaving = leavingPods(pods, plan);
      return (): void => {
        isDone = true;
        for (const node of leaving) pods.remove(node);
      };
    };
    runTool(world, pods.all[0], { name: 'scale', ...shape }, planned, {});
    const ask = (): Verdict => (runningCommands(world).size > 0 ? "'scale' is running" : null);
    yield { rule: 'Y1', withinMs: SCALE_MS_MAX, ask };
    if (!isDone) throw new InvariantError('Y1', -1, "'scale' has failed");
    if (pods.all.length !== count)
      throw new InvariantError('Y1', -1, "'scale' has not named the pods that may stop");
    yield this.ready();
  }
}
