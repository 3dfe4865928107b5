// Operators who use the cluster tool while the steward works.

import { SlotSet } from '@slotmesh/crc16-slots';
import { VirtualProcess } from '@slotmesh/memory-host';
import { type AdminCommand, AdminError, type AdminTask, ClusterAdmin } from '@slotmesh/operator';
import { TaskRunner } from '@slotmesh/operator/internal';
import { MigrationError, PlanError } from '@slotmesh/slot-migration';
import { nameOf } from '../durable-writes/tool.ts';
import {
  busySlot,
  type OperatorAction,
  type OperatorContext,
  onNode,
} from '../operators/operator.ts';
import { isVoter } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimNode, World } from '../world/contract.ts';
import { passwordOf } from '../world/directives.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { PODS_MAX, type Pods, podsOf } from './pods.ts';

const LIMITS = { replyTimeoutMs: 500, patienceMs: 4000, timeLimitMs: 12_000 } as const;
const TOOL_HOST = '10.203.0.1';
const MAY_STOP = /^These nodes may stop when this command has ended: (.*)\.$/m;

/** The names of the commands that are running. */
const RUNNING = new WeakMap<World, Set<string>>();

export function runningCommands(world: World): Set<string> {
  if (!RUNNING.has(world)) RUNNING.set(world, new Set());
  return RUNNING.get(world) as Set<string>;
}

/** Unless one of its kind is running. `planned` gets the plan, and returns what to do after a success. */
export function runTool(
  world: World,
  seed: SimNode,
  command: AdminCommand,
  planned?: (plan: string) => () => void,
  limits: Partial<typeof LIMITS> = LIMITS,
): string {
  const running = runningCommands(world);
  if (running.has(command.name)) return 'the last run has not ended';
  running.add(command.name);
  const { time, network } = world as ClusterWorld;
  const program = new VirtualProcess(time);
  const password = passwordOf(world.options);
  const runner = new TaskRunner({
    host: {
      time: program,
      network: {
        connect: (to, handler) => network.sockets.connect(program, TOOL_HOST, to, handler),
      },
    },
    credentials: password === undefined ? undefined : { password },
    clientName: 'tool',
  });
  const note = (text: string): void => world.note('tool', `${command.name}: ${text}`);
  function* operate(): AdminTask<string> {
    const admin = new ClusterAdmin({ ...limits, seeds: [seed.place], onStep: note });
    const { lines, start } = yield* admin.plan(command);
    if (start === null) return lines[0];
    if (lines.some((line) => /^Warning: .*(lost|discarded)/.test(line))) return 'it is declined';
    const succeeded = planned?.(lines.join('\n'));
    const { outcome } = yield* start();
    if (outcome === 'done') succeeded?.();
    return outcome;
  }
  runner.run(operate(), (end) => {
    runner.close();
    running.delete(command.name);
    if ('value' in end) note(end.value);
    else if ([AdminError, MigrationError, PlanError].some((kind) => end.error instanceof kind)) {
      note(end.error.message);
    } else (world as ClusterWorld).fail(end.error);
  });
  return `at ${seed.index}`;
}

/** The pods that may stop by a plan of `scale`. */
export function leavingPods(pods: Pods, plan: string): SimulatedNode[] {
  const names = MAY_STOP.exec(plan)?.[1].split(', ') ?? [];
  return pods.all.filter(({ pod, place }) =>
    names.includes(`${pod?.directives['cluster-announce-hostname'] ?? place.host}:${place.port}`),
  );
}

/** Adds the pods that the shape needs. Deletes the others with their volumes as soon as the command allows it. */
function* scale(node: SimNode, { world, dice }: OperatorContext): Generator<string, void> {
  const pods = podsOf(world);
  const { record } = pods;
  if (record === null) return;
  const [field, change] = [
    dice.pick(['shards', 'shards', 'replicas'] as const),
    dice.pick([-1, 1]),
  ];
  const wanted = { ...record, [field]: record[field] + change };
  const { shards, replicas } = wanted;
  const count = shards * (replicas + 1);
  // Without durable writes, fewer shards could not replace a pod that has just lost its volume.
  if (count > PODS_MAX || (!world.options.durable && shards < 3)) return;
  // The presets promise less with fewer replicas, and the clients of a single shard cross slots.
  const { recommended, singleShard } = world.options;
  if (recommended && (replicas < 2 || (singleShard && shards !== 1))) return;
  const outcome = runTool(world, node, { name: 'scale', shards, replicas }, (plan) => {
    while (pods.all.length < count) pods.add();
    const leaving = leavingPods(pods, plan);
    return () => {
      if (dice.chance(0.7)) for (const one of leaving) pods.remove(one);
    };
  });
  yield `--shards ${shards} --replicas ${replicas}: ${outcome}`;
}

function byHand(context: OperatorContext): AdminCommand {
  const { dice, nodes } = context;
  const node = nameOf(dice.pick(nodes()));
  const [slot, owner] = busySlot(context) ?? [];
  const [target] = dice.shuffle(nodes().filter((one) => one !== owner && isVoter(one)));
  if (slot !== undefined && owner !== undefined && target !== undefined && dice.chance(0.3)) {
    return { name: 'move', from: nameOf(owner), to: nameOf(target), slots: SlotSet.of(slot) };
  }
  return dice.pick<AdminCommand>([
    { name: 'failover', node, becomes: 'primary', mode: 'safe' },
    { name: 'failover', node, becomes: 'replica', mode: 'safe' },
    { name: 'remove-node', node },
    { name: 'rebalance', weights: [], strategy: 'even', slotsMax: 20 },
  ]);
}

export const JOIN_OPERATORS: readonly OperatorAction[] = [
  onNode(
    { name: 'scale', title: 'adds or removes a shard or a replica of each', weight: 6 },
    scale,
  ),
  onNode(
    { name: 'automation', title: 'pauses the automation, or resumes it', weight: 3 },
    function* (node, { world }) {
      const mode = podsOf(world).record?.isPaused ? 'resume' : 'pause';
      yield `${mode}: ${runTool(world, node, { name: 'automation', mode })}`;
    },
  ),
  onNode(
    { name: 'by-hand', title: 'runs failover, remove-node, move or rebalance', weight: 6 },
    function* (node, context) {
      if (podsOf(context.world).record === null) return;
      const command = byHand(context);
      yield `${command.name}: ${runTool(context.world, node, command)}`;
    },
  ),
];
