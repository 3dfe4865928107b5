// What a seed decides about the configuration of its nodes. Each directive has a random stream of its own, so a new one shifts no other.

import { ReplyError } from '@slotmesh/resp';
import { findDirective } from '@slotmesh/server';
import { InvariantError } from '../invariants/invariant.ts';
import type { SimulationOptions } from '../options.ts';
import { stream } from '../random.ts';
import type { World } from '../world/contract.ts';
import { ANY_TIME, type Choices } from './table.ts';

/** Servers write these commands to their replicas and files in place of others. */
const PROPAGATED = ['pexpireat', 'hpexpireat', 'hdel', 'srem', 'zpopmin', 'xclaim'];
const CHANGES_PER_RUN = 10;

/** Some directives with a value each, except those that the options give. `occasion` names the random stream. */
export function drawDirectives(
  { seed, configured, directives = {} }: SimulationOptions,
  choices: Choices,
  occasion = 'start',
): [name: string, value: string][] {
  if (!configured) return [];
  const share = stream(seed, `configuration/${occasion}`).logarithmic(0.05, 0.8);
  return [...choices].flatMap(([name, values]) => {
    const dice = stream(seed, `configuration/${occasion}/${name}`);
    return dice.chance(share) && !(name in directives) ? [[name, dice.pick(values)]] : [];
  });
}

/** The commands that get another name. Only the applications of the judge `clients` can do without them. */
export function drawRenamed({ seed, configured, judge }: SimulationOptions): string[] {
  const dice = stream(seed, 'configuration/renamed');
  const hasAny = configured && judge === 'clients' && dice.chance(0.5);
  return hasAny ? PROPAGATED.filter(() => dice.chance(0.7)) : [];
}

/** Limits that are no directives. They are so low that a small run takes the paths for large data. */
export function drawLimits({ seed, configured }: SimulationOptions): {
  readonly memoryBudgetBytes?: number;
  readonly streamBlockBytes?: number;
} {
  const dice = stream(seed, 'configuration/limits');
  if (!configured || !dice.chance(0.3)) return {};
  return {
    memoryBudgetBytes: Math.round(dice.logarithmic(32, 1024) * 1024),
    streamBlockBytes: dice.between(64, 1024),
  };
}

/** Schedules CONFIG SET at single nodes for the time of the faults. */
export function scheduleChanges(world: World): void {
  const { options } = world;
  for (let number = 1; options.configured && number <= CHANGES_PER_RUN; number++) {
    const id = `config-set#${number}`;
    const dice = world.dice(id);
    world.after(dice.fraction() * options.faultyMs, () => {
      const [node] = dice.sample(world.liveNodes(), 1);
      const drawn = drawDirectives(options, ANY_TIME, id);
      const words = drawn.filter(([name]) => !findDirective(name)?.fixed).flat();
      if (node === undefined || words.length === 0 || options.masked.includes(id)) return;
      world.note('config-set', `${id}: ${JSON.stringify(words.join(' '))}`, node);
      node.send([['CONFIG', 'SET', ...words]], (reply) => {
        if (!(reply instanceof ReplyError && reply.message.includes('CONFIG SET'))) return;
        world.after(0, () => {
          throw new InvariantError('Q9', node.index, reply.message);
        });
      });
    });
  }
}
