// Runs with a shared secret: peers that lack it, and an operator who changes it while everything else goes on.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { VirtualProcess } from '@slotmesh/memory-host';
import { encodeCommands, latin1 } from '@slotmesh/resp';
import { NO_NODE } from '@slotmesh/topology';
import { InvariantError } from '../invariants/invariant.ts';
import type { Dice } from '../random.ts';
import { Timers } from '../story.ts';
import { ClusterWorld } from '../world/cluster-world.ts';
import { BUS_PORT_OFFSET, type SimNode, type Words, type World } from '../world/contract.ts';
import { secretOf } from '../world/directives.ts';
import { type Fault, fault } from './fault.ts';

const OUTSIDER_HOST = '10.66.0.2';

/** What makes a connection a replica's, or that of a migration. */
const NODE_COMMANDS: readonly Words[] = [
  ['SYNC'],
  ['PSYNC', '?', '-1'],
  ['CLUSTER', 'SYNCSLOTS', 'ESTABLISH', 'SOURCE', 'a'.repeat(40), 'NAME', 'b'.repeat(40)],
  ['RESTORE-ASKING', 'key', '0', 'payload'],
];
/** Errors that come before the check of the secret. */
const REFUSALS =
  /^-(ERR Replication and migration need|MOVED|ASK|CLUSTERDOWN|LOADING|READONLY|NOREPLICAS|MISCONF|BUSY|TRYAGAIN|MASTERDOWN)/;

export const SECRET_FAULTS: readonly Fault[] = [
  fault({
    name: 'outsiders',
    title: 'peers without the secret try to join, to replicate and to migrate keys',
    everyMs: { min: 100, max: 3000 },
    draw: () => ({}),
    // A real node that claims every slot, and keeps asking to be let in.
    begin(world, _options, dice) {
      if (!hasSecret(world)) return null;
      const outsider = world.createStranger();
      outsider.setSecrets([]);
      outsider.start();
      outsider.send([['CLUSTER', 'ADDSLOTSRANGE', '0', String(SLOT_COUNT - 1)]]);
      const timers = new Timers(world);
      const meet = (): void => {
        for (const node of world.upNodes()) {
          if (node.topology.find(outsider.id) === NO_NODE) continue;
          throw breach(node, 'knows a node without the secret');
        }
        if (timers.isStopped) return;
        const { host, port } = dice.pick(world.nodes).place;
        if (outsider.isUp) outsider.send([['CLUSTER', 'MEET', host, String(port)]]);
        world.after(dice.exponential(world.options.cluster.nodeTimeoutMs), meet);
      };
      meet();
      return { what: `stranger ${outsider.index} has no secret`, undo: timers.stop };
    },
    strike(world, _options, dice) {
      if (!hasSecret(world) || world.upNodes().length === 0) return null;
      return { what: knock(world, dice.pick(world.upNodes()), dice) };
    },
  }),

  // The procedure of docs/security.md: [old], [old, new], [new, old], [new]. A step begins when all nodes have the one before.
  fault({
    name: 'secret-change',
    title: 'an operator changes the secret, node by node',
    everyMs: { min: 50, max: 2000 },
    draw: () => ({}),
    strike(world, _options, dice) {
      if (!hasSecret(world)) return null;
      const isBehind = ({ secrets }: { secrets: readonly number[] }) => secrets !== world.secrets;
      if (!world.nodes.some(isBehind)) world.secrets = nextStep(world.secrets);
      const node = dice.pick(world.nodes.filter(isBehind));
      if (node.isUp && node.isPaused) return null;
      node.setSecrets(world.secrets);
      return { what: `${node.index} has ${world.secrets.join(' ')}` };
    },
  }),
];

function hasSecret(world: World): world is ClusterWorld {
  return world instanceof ClusterWorld && world.secrets.length > 0;
}

function nextStep([first, second]: readonly number[]): number[] {
  if (second === undefined) return [first, first + 1];
  return second > first ? [second, first] : [first];
}

/** Opens one link without a secret, or with one that no member has any more. Returns what it has tried. */
function knock(world: ClusterWorld, node: SimNode, dice: Dice): string {
  const oldest = Math.min(...world.nodes.flatMap(({ secrets }) => secrets));
  const generation = dice.chance(0.5) ? null : dice.below(oldest);
  const command = dice.chance(0.5) ? null : dice.pick(NODE_COMMANDS);
  const { host, port } = node.place;
  const target = {
    ...{ host, port: command === null ? port + BUS_PORT_OFFSET : port },
    ...(generation !== null && { secret: secretOf(generation) }),
  };
  // A stranger may have the address by the time the link arrives.
  const isMember = () => world.nodes.some((one) => one.isUp && one.place.host === host);
  let reply = '';
  const link = world.network.sockets.connect(
    new VirtualProcess(world.time),
    OUTSIDER_HOST,
    target,
    {
      onOpened: () => {
        const isAdmitted = command === null || generation !== null;
        if (isAdmitted && isMember()) throw breach(node, 'has opened a link without the secret');
        if (isAdmitted) link.destroy();
        else link.write(encodeCommands([command]));
      },
      onData: (chunk) => {
        reply += latin1(chunk);
        if (!reply.includes('\n')) return;
        if (isMember() && !REFUSALS.test(reply)) throw breach(node, `has answered ${reply.trim()}`);
        link.destroy();
      },
      onClosed: () => undefined,
    },
  );
  const key = generation === null ? 'no secret' : `secret ${generation}`;
  return `${node.index} gets ${command?.[0] ?? 'a link of the bus'} with ${key}`;
}

function breach(node: SimNode, what: string): InvariantError {
  return new InvariantError('secret', node.index, `node ${node.index} ${what}`);
}
