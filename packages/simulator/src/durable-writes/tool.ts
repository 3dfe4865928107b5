// An operator who runs the real commands of the cluster tool at random moments, with any node as its address (docs/tool.md).

import { SlotSet } from '@slotmesh/crc16-slots';
import {
  type AdminCommand,
  AdminError,
  type AdminTask,
  ClusterAdmin,
  checkHealth,
  type NodeName,
} from '@slotmesh/operator';
import { MigrationError, PlanError } from '@slotmesh/slot-migration';
import type { OperatorAction } from '../operators/operator.ts';
import type { Dice } from '../random.ts';
import { isPrimary, ownSlots } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimNode } from '../world/contract.ts';
import { primaryOf } from './shards.ts';
import { ToolProcess } from './tool-process.ts';
import { ToolWatch } from './tool-watch.ts';

/** Short, so that several commands fit into a run. */
const LIMITS = { replyTimeoutMs: 500, patienceMs: 1500, timeLimitMs: 4000 } as const;
/** An operator reads the plan for up to this long. */
const CONFIRMING_MS_MAX = 500;
const KILL_CHANCE = 0.15;
/** The operator starts the next command after this time at most, or leaves. */
const PAUSE_MS_MAX = 300;
const LEAVING_CHANCE = 0.05;

/** The manual allows one command at a time. */
const busyWorlds = new WeakSet<object>();

export const TOOL: OperatorAction = {
  name: 'tool',
  title: 'runs real commands of the cluster tool, such as remove-node, recover and failover',
  weight: 20,
  *run({ world, dice }) {
    if (busyWorlds.has(world) || !world.options.durable) return;
    busyWorlds.add(world);
    const next = (): void => {
      const [seed] = dice.sample(world.liveNodes(), 1);
      if (seed === undefined || world.history.isHealed || dice.chance(LEAVING_CHANCE)) {
        busyWorlds.delete(world);
      } else
        runCommand(world as ClusterWorld, seed, dice, () =>
          world.after(dice.below(PAUSE_MS_MAX), next),
        );
    };
    next();
    yield 'an operator takes the tool';
  },
};

function runCommand(world: ClusterWorld, seed: SimNode, dice: Dice, ended: () => void): void {
  const command = dice.pick(COMMANDS)(world, dice);
  const watch = new ToolWatch(world);
  const program = new ToolProcess(world, watch);
  const note = (text: string): void =>
    world.note('tool', `${command?.name ?? 'check'} at ${seed.index}: ${text}`);
  const end = (outcome: string): void => {
    if (program.isOver) return;
    program.end();
    note(outcome);
    ended();
  };
  if (dice.chance(KILL_CHANCE)) world.after(dice.logarithmic(10, 2000), () => end('killed'));
  const admin = new ClusterAdmin({ ...LIMITS, seeds: [seed.place], onStep: note });
  const task = command === null ? check(admin) : operate(admin, command, seed, watch, dice);
  program.run(task, end, (error) => {
    const isKnown = [AdminError, MigrationError, PlanError].some((kind) => error instanceof kind);
    if (isKnown) end((error as Error).message);
    else world.fail(error);
  });
}

/** Without the counts of stray keys, which would take most of the time of a run. */
function* check(admin: ClusterAdmin): AdminTask<string> {
  const findings = checkHealth(yield* admin.nodes(), { hosts: true, machines: true });
  return findings.map(({ code }) => code).join(' ') || 'in order';
}

function* operate(
  admin: ClusterAdmin,
  command: AdminCommand,
  seed: SimNode,
  watch: ToolWatch,
  dice: Dice,
): AdminTask<string> {
  const wasOutside = watch.isOutside(seed);
  const { lines, start } = yield* admin.plan(command);
  if (start === null) return lines[0];
  if (wasOutside) watch.planned(command, seed);
  // So the judge excuses nothing: a plan without such a warning must lose no write.
  if (lines.some((line) => /^Warning: .*(lost|discarded)/.test(line)))
    return 'the loss is declined';
  yield { kind: 'wait', ms: dice.below(CONFIRMING_MS_MAX) };
  return (yield* start()).outcome;
}

export function nameOf({ place: { host, port } }: SimNode): NodeName {
  return { text: `${host}:${port}`, hosts: [host], port };
}

/** Moving all slots of a primary is costly, so most operators name a node without any. */
function someNode({ nodes }: ClusterWorld, dice: Dice): SimNode {
  const slotless = nodes.filter((node) => ownSlots(node).count === 0);
  return dice.pick(slotless.length > 0 && dice.chance(0.9) ? slotless : nodes);
}

/** Null is `check`. */
type Choice = (world: ClusterWorld, dice: Dice) => AdminCommand | null;

const remove: Choice = (world, dice) => ({
  name: 'remove-node',
  node: nameOf(someNode(world, dice)),
});

const add: Choice = (world, dice) => ({
  name: 'add-node',
  address: someNode(world, dice).place,
  replicaOf: dice.pick(['any', nameOf(dice.pick(world.nodes)), null] as const),
});

const failOver: Choice = (world, dice) => ({
  name: 'failover',
  node: nameOf(dice.pick(world.nodes)),
  becomes: dice.pick(['primary', 'replica'] as const),
  mode: dice.pick(['safe', 'safe', 'force', 'takeover'] as const),
});

const move: Choice = (world, dice) => {
  const slot = dice.pick(world.history.busySlots);
  const from = primaryOf(world, slot);
  const [to] = dice.sample(
    world.nodes.filter((node) => node !== from && isPrimary(node)),
    1,
  );
  if (from === undefined || to === undefined) return null;
  return { name: 'move', from: nameOf(from), to: nameOf(to), slots: SlotSet.of(slot) };
};

const recover: Choice = () => ({ name: 'recover' });

const COMMANDS: readonly Choice[] = [
  ...[
    remove,
    remove,
    remove,
    remove,
    add,
    add,
    add,
    failOver,
    failOver,
    recover,
    recover,
    recover,
    move,
  ],
  () => ({ name: 'rebalance', weights: [], strategy: 'even', slotsMax: 20 }),
  (_, dice) => (dice.chance(0.3) ? { name: 'fix' } : { name: 'durable', mode: 'on' }),
  () => null,
];
