// Single commands for any node at any time. Many of them are refused, and sometimes two compete (valkey#3996).

import type { OperatorCommand } from '@slotmesh/cluster-core';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { NO_NODE } from '@slotmesh/topology';
import { timeouts } from '../faults/fault.ts';
import type { Dice } from '../random.ts';
import { idOfPrimary, isPrimary, ownSlots } from '../tables.ts';
import { BUS_PORT_OFFSET, type SimNode } from '../world/contract.ts';
import {
  anyOf,
  busySlot,
  freeSlots,
  isLive,
  meetable,
  meetCommand,
  type OperatorAction,
  type OperatorContext,
  onNode,
  order,
  resetNode,
  restartLater,
  severFromAll,
} from './operator.ts';

/** Most slots of one command. */
const SLOTS_MAX = 200;

/** Gives a random node one command; `choose` returns null if there is nothing to do. */
function command(
  row: Omit<OperatorAction, 'run'>,
  choose: (node: SimNode, context: OperatorContext) => OperatorCommand | null,
): OperatorAction {
  return onNode(row, function* (node, context) {
    const chosen = choose(node, context);
    if (chosen !== null) yield order(node, chosen);
  });
}

export const COMMANDS: readonly OperatorAction[] = [
  command(
    { name: 'meet', title: 'lets a node meet another one, known to it or not', weight: 4 },
    (_node, context) => {
      const other = anyOf(meetable(context), context.dice);
      return other && meetCommand(other);
    },
  ),
  command(
    {
      name: 'meet-wrongly',
      title: 'lets a node meet an address where no node listens, or not on the bus',
      weight: 2,
    },
    (_node, context) => {
      const other = anyOf(meetable(context), context.dice);
      return other && { kind: 'meet', ...wrongAddress(other, context.dice) };
    },
  ),
  command(
    { name: 'forget', title: 'lets one node forget another one that is still there', weight: 2 },
    (_node, { world, dice }) => {
      const other = dice.pick(world.nodes);
      // The ban is gossiped, so other nodes forget it as well.
      severFromAll(world, other);
      return { kind: 'forget', id: other.id };
    },
  ),
  command(
    { name: 'bumpepoch', title: 'gives a node a new config epoch without an election', weight: 3 },
    () => ({ kind: 'bumpEpoch' }),
  ),
  command(
    {
      name: 'set-config-epoch',
      title: 'gives a node a config epoch by hand; refused by all that know others',
      weight: 1,
    },
    ({ topology: { currentEpoch } }, { dice }) => {
      const epoch = dice.pick([0, 1, 2, currentEpoch, currentEpoch + 1, -1]);
      return { kind: 'setConfigEpoch', epoch };
    },
  ),
  command({ name: 'saveconfig', title: 'makes a node save its table again', weight: 1 }, () => ({
    kind: 'saveConfig',
  })),
  command(
    { name: 'addslots', title: 'gives a node slots that have no owner in its table', weight: 4 },
    (node, { dice }) => {
      const free = freeSlots(node);
      if (free.length === 0) return null;
      const start = dice.below(free.length);
      return { kind: 'addSlots', slots: free.slice(start, start + dice.between(1, SLOTS_MAX)) };
    },
  ),
  command(
    {
      name: 'delslots',
      title: "takes slots out of a node's table, its own ones or another node's",
      weight: 3,
    },
    ({ topology }, { dice }) => {
      const start = dice.below(SLOT_COUNT);
      const length = Math.min(dice.between(1, SLOTS_MAX), SLOT_COUNT - start);
      const all = Array.from({ length }, (_, k) => start + k);
      const slots = all.filter((slot) => topology.ownerOf(slot) !== NO_NODE);
      return slots.length === 0 ? null : { kind: 'delSlots', slots };
    },
  ),
  command(
    {
      name: 'flushslots',
      title: 'takes all its slots from a node; refused by those that have keys',
      weight: 1,
    },
    (node, { world }) => {
      for (const slot of ownSlots(node)) world.history.releasedSlots.add(slot);
      return { kind: 'flushSlots' };
    },
  ),
  onNode(
    {
      name: 'reset',
      title: 'resets a node, so that it knows no other; a hard reset gives it a new id',
      weight: 1,
    },
    function* (node, { world, dice }) {
      yield resetNode(world, node, dice.chance(0.3));
    },
  ),
  command(
    {
      name: 'replicate',
      title: 'makes a node a replica, of a primary and by mistake of a replica; often refused',
      weight: 4,
    },
    (_node, { world, dice }) => ({ kind: 'replicate', id: dice.pick(world.nodes).id }),
  ),
  {
    name: 'failover',
    title: 'hands a primary over to a replica, sometimes to two of them at once',
    weight: 6,
    *run({ dice, nodes }) {
      const replicas = nodes().filter((node) => !isPrimary(node));
      const node = anyOf(replicas, dice);
      if (node === null) return;
      yield order(node, { kind: 'failover', mode: 'graceful' });
      const primary = idOfPrimary(node);
      const sibling = replicas.find((one) => {
        return one !== node && isLive(one) && primary !== null && idOfPrimary(one) === primary;
      });
      if (sibling === undefined || isPrimary(node) || !dice.chance(0.4)) return;
      yield order(sibling, { kind: 'failover', mode: 'graceful' });
    },
  },
  {
    name: 'failover-forced',
    title: 'makes a replica a primary without its primary, or even without an election',
    weight: 2,
    *run({ dice, nodes }) {
      const replicas = nodes().filter((one) => !isPrimary(one));
      const node = anyOf(replicas, dice);
      if (node === null) return;
      yield order(node, { kind: 'failover', mode: dice.chance(0.6) ? 'force' : 'takeover' });
    },
  },
  onNode(
    {
      name: 'shutdown',
      title:
        'ends a process by SIGTERM under load, and starts it again some time later (redis#9693)',
      weight: 3,
    },
    function* (node, { world, dice }) {
      restartLater(world, node, dice, timeouts(world, dice, 0.01, 5));
      yield `${node.index}: SIGTERM`;
    },
  ),
  onNode(
    {
      name: 'migrate-slots',
      title: 'moves slots of a node to another primary as a whole',
      weight: 10,
      isOnRequest: true,
    },
    function* (any, context) {
      const { nodes, dice } = context;
      const [slot, node] = busySlot(context) ?? [null, any];
      const targets = nodes().filter((one) => one !== node && isPrimary(one));
      const target = anyOf(targets, dice);
      const own = ownSlots(node);
      if (target === null || own.count === 0) return;
      const range = slot === null ? dice.pick(own.ranges()) : { start: slot, end: slot };
      const first = dice.between(range.start, range.end);
      const last = Math.min(range.end, first + dice.below(SLOTS_MAX));
      // If the slot went back to its source, the tool's last SETSLOT would order that node to give it up again.
      const { closingSlot } = context.world.history;
      if (closingSlot !== null && first <= closingSlot && closingSlot <= last) return;
      const words = ['SLOTSRANGE', `${first}`, `${last}`, 'NODE', target.id];
      node.send([['CLUSTER', 'MIGRATESLOTS', ...words]]);
      yield `${node.index}: migrate slots ${first} to ${last} to ${target.index}`;
    },
  ),
];

function wrongAddress(
  { place: { host, port } }: SimNode,
  dice: Dice,
): { readonly host: string; readonly port: number; readonly busPort: number } {
  const busPort = port + BUS_PORT_OFFSET;
  return dice.pick([
    // The bus port as both ports, which works; the client port as both; the wrong port; an unused address; no address at all.
    { host, port: busPort, busPort },
    { host, port, busPort: port },
    { host, port: port - 1, busPort: busPort - 1 },
    { host: '10.255.255.254', port, busPort },
    { host: 'localhost', port, busPort },
    { host, port: 0, busPort: 70_000 },
  ]);
}
