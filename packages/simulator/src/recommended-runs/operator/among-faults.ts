// S16 and S17 among all faults, whose crashes start the nodes with the flags of that moment.

import { ReplyError } from '@slotmesh/resp';
import { countUp } from '../../collections.ts';
import { firstFault, type Verdict } from '../../invariants/invariant.ts';
import { isFounded } from '../../join-runs/pods.ts';
import type { Dice } from '../../random.ts';
import type { Story } from '../../story.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import type { Scene } from '../scene.ts';
import { setFlag } from '../stored-settings.ts';
import { HISTORY_LENGTH } from './resets.ts';
import { accepts } from './revocation-watch.ts';

const STEP_MS = 400;
/** The incident `reset` needs a length that the cluster has never had, because a flag with a replaced value is outdated. */
const TWO_DAYS = '172800';

function sendAnywhere({ pods, outcomes }: Scene, dice: Dice, command: string[]): void {
  const nodes = pods.active.filter(({ isServing }) => isServing);
  if (nodes.length === 0) return;
  dice
    .pick(nodes)
    .send(
      [command],
      (reply) => reply instanceof ReplyError || countUp(outcomes, 'changes of users and settings'),
    );
}

function changeHistoryLength(scene: Scene, dice: Dice): void {
  const { name } = HISTORY_LENGTH;
  const isUndone = dice.chance(0.5);
  if (dice.chance(0.6)) setFlag(dice.pick(scene.pods.all), name, isUndone ? null : TWO_DAYS);
  else if (isUndone) sendAnywhere(scene, dice, ['CLUSTER', 'SETTINGS', 'RESET', name]);
  else sendAnywhere(scene, dice, ['CONFIG', 'SET', 'slotmesh-scope', 'cluster', name, TWO_DAYS]);
}

/** Users come by command, get a line in the files, and go by command. The machines that are down then keep the line. */
export function* editFilesAmongFaults(scene: Scene, dice: Dice): Story {
  const { world, pods, revocations } = scene;
  const isOver = (): boolean => world.history.isHealed;
  const step = function* (): Story {
    yield dice.exponential(STEP_MS);
    if (!isOver() && !world.options.cache) changeHistoryLength(scene, dice);
  };
  const everyNode = (test: (node: SimulatedNode) => boolean): boolean =>
    pods.active.every((node) => node.isServing && test(node));
  // Flags that differ at the founding stay with their nodes.
  const hasSettled = (node: SimulatedNode): boolean =>
    isFounded(node) && node.server.cluster?.definitions?.settings?.isStored === true;
  while (!isOver() && !everyNode(hasSettled)) yield STEP_MS;
  for (let round = 0; !isOver(); round++) {
    const login = { user: `visitor${round}`, password: 'pw' };
    const rules = ['on', `>${login.password}`, '+ping'];
    while (!isOver() && !everyNode((node) => accepts(node, login))) {
      sendAnywhere(scene, dice, ['ACL', 'SETUSER', login.user, ...rules]);
      yield* step();
    }
    if (isOver()) return;
    for (const node of pods.all) setFlag(node, 'user', [login.user, ...rules].join(' '));
    do yield* step();
    while (dice.chance(0.7));
    if (isOver()) return;
    // A disk may fail for any time, so only the save ends `unsaved-revocation`.
    revocations.revoke(login, pods.all, Number.POSITIVE_INFINITY);
    sendAnywhere(scene, dice, ['ACL', 'DELUSER', login.user]);
    for (const node of pods.all) if (node.isUp && dice.chance(0.5)) setFlag(node, 'user', null);
    do yield* step();
    while (dice.chance(0.7));
  }
}

/** S17, once the faults have ended. No change has asked for less than the founding's history. */
export function shortHistory({ world, pods }: Scene): Verdict {
  const { name, atFounding } = HISTORY_LENGTH;
  if (world.options.cache) return null;
  return firstFault(pods.active, ({ index, server: { config } }) => {
    const value = config.text(name);
    return value !== atFounding && value !== TWO_DAYS && `${index} has ${name} ${value}`;
  });
}
