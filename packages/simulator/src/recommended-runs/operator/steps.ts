// Steps that the operator's incidents share.

import type { AdminCommand } from '@slotmesh/operator';
import type { RewindCommand } from '@slotmesh/operator/internal';
import { ReplyError } from '@slotmesh/resp';
import type { Commands } from '../../applications/line.ts';
import { demand } from '../../join-runs/rules.ts';
import { textOf } from '../../judge/replies.ts';
import type { Dice } from '../../random.ts';
import type { Story } from '../../story.ts';
import { APPLICATION_PREFIX, tagOf } from '../../world/keys.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import { AdminTool } from '../admin-tool.ts';
import { RewindTool } from '../rewind-tool.ts';
import { anyAddress } from '../rewinds.ts';
import type { Scene } from '../scene.ts';
import { correctClocks } from './wall-clocks.ts';

/** On healthy disks, a node has saved a change of its users, settings or flags by then. */
export const SAVED_AFTER_MS = 2000;
const CONFIG_ATTEMPTS_MAX = 5;

/** A key in the first shard, unless `slot` is given. */
export function keyOf({ slots }: Scene, name: string, slot: number = slots[0]): string {
  return `${APPLICATION_PREFIX}${name}{${tagOf(slot)}}`;
}

/** Sends writes that must not be refused. */
export function* write(scene: Scene, commands: Commands): Story {
  for (const reply of yield* scene.insist(commands))
    demand('S7', reply instanceof ReplyError && `a write of the operator gets ${textOf(reply)}`);
}

export function restart(node: SimulatedNode, dice: Dice): void {
  node.stop(dice.pick(['killed', 'powerLost'] as const), dice);
  node.start();
}

/** Runs `slotmesh config` until it succeeds. It may fail while the cluster replaces a node. */
export function* configure(
  scene: Scene,
  dice: Dice,
  command: AdminCommand,
  password?: string,
): Story {
  for (let attempt = 0; ; attempt++) {
    const { place } = dice.pick(scene.pods.active.filter(({ isUp }) => isUp));
    const tool = new AdminTool(scene.world, place, command, password ? { password } : {});
    yield* tool.ended(scene);
    if (tool.ending === 'done') return;
    demand(
      'S11',
      attempt === CONFIG_ATTEMPTS_MAX && `config ends with ${tool.ending}: ${tool.text}`,
    );
    yield SAVED_AFTER_MS;
  }
}

/** A whole rewind refuses while the clocks differ much. The operator then corrects them. */
export function* rewind(scene: Scene, dice: Dice, command: RewindCommand): Story<RewindTool> {
  const tool = new RewindTool(scene.world, anyAddress(scene, dice), command);
  yield* tool.ended(scene);
  if (!tool.text.includes('the clocks of the nodes differ') || !correctClocks(scene)) return tool;
  return yield* rewind(scene, dice, command);
}

/** For a time from before any clock was set. If a clock has shown it again, the operator takes the first position of each shard. */
export function* rewindToFirst(
  scene: Scene,
  dice: Dice,
  command: RewindCommand,
): Story<RewindTool> {
  const tool = yield* rewind(scene, dice, command);
  const [until] = tool.choices;
  return until === undefined ? tool : yield* rewindToFirst(scene, dice, { ...command, until });
}
