// The operator changes users and settings: by commands and flags among all faults, and in an incident whose outcome is known.

import { ReplyError } from '@slotmesh/resp';
import { countUp } from '../collections.ts';
import { firstFault, type Verdict } from '../invariants/invariant.ts';
import { isFounded } from '../join-runs/pods.ts';
import { demand } from '../join-runs/rules.ts';
import type { Dice } from '../random.ts';
import type { Story } from '../story.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { Scene } from './scene.ts';

/** No rule of a run depends on it. */
const SETTING = 'acllog-max-len';

/** For the next start of the pod. Null removes the flag. */
export function setFlag(node: SimulatedNode, name: string, value: string | null): void {
  if (node.pod === null) return;
  const { [name]: _, ...others } = node.pod.directives;
  node.pod = { ...node.pod, directives: value === null ? others : { ...others, [name]: value } };
}

/** One change, at any node. */
export function changeSomething({ pods, outcomes }: Scene, dice: Dice): void {
  const nodes = pods.active.filter(({ isServing }) => isServing);
  if (nodes.length === 0) return;
  const [node, number] = [dice.pick(nodes), `${dice.between(1, 1000)}`];
  const user = dice.pick(['shop', 'report']);
  // Founders that give one user different rules found a cluster that stores no settings, and S11 is about one that does.
  const password = isFounded(node) ? number : 'first';
  const commands = [
    ['CONFIG', 'SET', 'slotmesh-scope', 'cluster', SETTING, number],
    ['CLUSTER', 'SETTINGS', 'RESET', SETTING],
    ['ACL', 'SETUSER', user, 'reset', 'on', `>${password}`],
    ['ACL', 'DELUSER', user],
  ];
  // Nodes prove themselves by the secret, so they get by with a wrong password.
  if (dice.chance(0.25)) setFlag(node, dice.pick([SETTING, 'masterauth']), number);
  else
    node.send(
      [dice.pick(commands)],
      (reply) => reply instanceof ReplyError || countUp(outcomes, 'changes of users and settings'),
    );
}

function usersOf({ server }: SimulatedNode): string {
  return server.config.users
    .list()
    .map(({ line }) => line)
    .join();
}

/** S11. A node that has started blank keeps its own flag for a setting that the cluster has never stored. */
export function disagreement({ pods }: Scene): Verdict {
  const [first, ...others] = pods.active;
  const storedOf = ({ server }: SimulatedNode) =>
    server.cluster?.definitions?.settings
      ?.list()
      .find(({ name, origin }) => name === SETTING && origin.startsWith('cluster'))?.value;
  return firstFault([first, ...others], (node) => {
    if (!node.server.cluster?.definitions?.settings?.isStored)
      return `${node.index} stores no settings`;
    if (usersOf(node) !== usersOf(first))
      return `${node.index} has other users than ${first.index}`;
    return (
      storedOf(node) !== storedOf(first) &&
      `${node.index} has ${SETTING} ${storedOf(node)}, and ${first.index} has ${storedOf(first)}`
    );
  });
}

/** S11: the latest change wins, whatever flags a node returns with. */
export function* changeWhileAway(scene: Scene, dice: Dice): Story {
  const { pods, world } = scene;
  const expectAll = function* (value: string, hasUser: boolean): Story {
    yield scene.rest('S11');
    yield scene.eventually(
      'S11',
      () =>
        disagreement(scene) ??
        firstFault(pods.active, ({ index, server: { config } }) => {
          if (config.text(SETTING) !== value)
            return `${index} has ${SETTING} ${config.text(SETTING)}, and not ${value}`;
          return (
            (config.users.get('temporary') !== undefined) !== hasUser &&
            `${index} is wrong about a user`
          );
        }),
    );
  };
  const order = function* (...commands: string[][]): Story {
    for (const reply of yield* scene.insist(commands))
      demand('S11', reply instanceof ReplyError && reply.message);
  };
  const [byFlag, byCommand] = [`${dice.between(2000, 2999)}`, `${dice.between(3000, 3999)}`];
  const node = dice.pick(scene.shard);
  // Flags that differed at the founding stay with their nodes until a command has changed that setting.
  yield* order(['ACL', 'SETUSER', 'temporary', 'on', '>pw'], ['CONFIG', 'SET', SETTING, '1500']);
  node.stop('killed', dice);
  setFlag(node, SETTING, byFlag);
  setFlag(node, 'masterauth', 'a password of last year');
  node.start();
  yield* expectAll(byFlag, true);
  // The flags are saved soon after the change has been.
  yield 2000;
  if (dice.chance(0.4)) pods.wipe(node);
  else node.stop(dice.pick(['killed', 'powerLost'] as const), dice);
  yield* order(['CONFIG', 'SET', SETTING, byCommand], ['ACL', 'DELUSER', 'temporary']);
  world.note('incident', `${node.index} returns with its old flags`);
  node.start();
  yield* expectAll(byCommand, false);
}
