// Starts the pods of a run with `--join`, keeps enough of them running, and checks F1 to F3.

import { countUp } from '../collections.ts';
import type { Verdict } from '../invariants/invariant.ts';
import type { Story } from '../story.ts';
import { isPrimary, isVoter } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimNode } from '../world/contract.ts';
import { runningCommands, runTool } from './operators.ts';
import { fieldOf, isFounded, type Pods, passesProbe, podsOf, stateOf } from './pods.ts';
import { demand, merger } from './rules.ts';

export class Supervisor {
  readonly #world: ClusterWorld;
  readonly #pods: Pods;
  /** The pods that have started blank, and have neither had data nor passed their probe since. */
  readonly #empty = new Set<SimNode>();
  clusterId: string | null = null;

  /** To be called before the first event of the world. `outcomes` counts the steps of the steward. */
  constructor(world: ClusterWorld, outcomes: Map<string, number>) {
    this.#world = world;
    this.#pods = podsOf(world);
    world.observe({
      started: (node) => void (node.saved === null && this.#empty.add(node)),
      streamBegun: (node) => void this.#empty.delete(node),
      logged: (_node, line) => {
        const [, verb] = /^Automation: (\w+)/.exec(line) ?? [];
        if (verb !== undefined) countUp(outcomes, `steward: ${verb.toLowerCase()}`);
      },
    });
  }

  /** The pods start in any order. */
  *form(): Story {
    const world = this.#world;
    const dice = world.dice('starts');
    const spreadMs = dice.logarithmic(1, 2000);
    for (let i = 0; i < world.options.nodes; i++) {
      const node = this.#pods.add();
      node.stop('killed', dice);
      world.after(dice.fraction() * spreadMs, () => node.start());
    }
    yield 0;
  }

  look(): void {
    for (const node of this.#pods.all.filter((one) => one.isUp && isFounded(one))) {
      const id = fieldOf(node, 'cluster_id');
      this.clusterId ??= id;
      demand('F1', id !== this.clusterId && `${node.index} is in a second cluster, '${id}'`);
      if (this.#empty.has(node) && passesProbe(node) && stateOf(node) !== 'retired') {
        demand('F3', !this.#needsNoData(node) && `${node.index} is ready, and has no data`);
        this.#empty.delete(node);
      }
    }
    demand('F2', merger(this.#world));
  }

  /** Whether it is one of the first primaries, or may be a spare node. */
  #needsNoData(node: SimNode): boolean {
    const { firstShape, record } = this.#pods;
    const hasSpare = this.#world.nodes.length > firstShape.shards * (firstShape.replicas + 1);
    return isVoter(node) || (isPrimary(node) && (hasSpare || record?.version !== 1));
  }

  /** All that is done from outside: the automation is resumed, and there are enough pods. */
  supervise(): Verdict {
    const [world, pods] = [this.#world, this.#pods];
    const { record, active, all } = pods;
    if (runningCommands(world).size > 0) return 'the tool is running';
    if (record === null) return null;
    const member = active.find((node) => stateOf(node) === 'member');
    if (record.isPaused && member)
      return runTool(world, member, { name: 'automation', mode: 'resume' });
    const count = record.shards * (record.replicas + 1);
    const isShort = active.some((node) => /^nodes to take/.test(fieldOf(node, 'join_waits_for')));
    if (active.length >= count && !(isShort && active.every(passesProbe))) return null;
    for (const node of all) if (!active.includes(node)) pods.remove(node);
    world.note('supervisor', `starts ${pods.add().index}`);
    return 'a pod is starting';
  }
}
