// The members that worlds, networks and nodes had while a simulated node only imitated a server.

import { getOrAdd } from '../collections.ts';
import type { RecordedWorld } from '../history/history.ts';
import { ClusterWorld, type WorldParts } from '../world/cluster-world.ts';
import type { SimNode } from '../world/contract.ts';

type Successors = Readonly<Record<string, string>>;

/** Members that cannot work with real servers. */
const OF_WORLDS: Successors = {
  tell: 'observe',
  struck: 'note',
  strikes: 'RunResult.strikes',
  hash: 'digest',
  nextMs: 'step',
};
const OF_NODES: Successors = {
  keys: 'data',
  route: 'request',
  perform: 'request',
  setKeys: 'request',
  whenRunning: 'request',
  whenWritable: 'request',
  replicator: 'replication',
  describe: 'topology',
};
const OF_PARTS: Successors = {
  disk: 'Registry.createWorld',
  watch: 'World.observe',
  trace: 'World.observe',
  keepsAnswers: 'keepsLeases',
};

function removed(name: string, successor: string): Error {
  const message = `${name} is not supported by simulated servers: use ${successor}`;
  return Object.assign(new Error(message), { code: 'REMOVED' });
}

/** By the member's name. An object with getters of its own would be a slow dictionary for V8. */
const refusals = new Map<string, () => never>();

function addRefusals<Owner extends object>(owner: Owner, successors: Successors): Owner {
  for (const [name, successor] of Object.entries(successors)) {
    const get = getOrAdd(refusals, name, () => () => {
      throw removed(name, successor);
    });
    if (!(name in owner)) Object.defineProperty(owner, name, { get });
  }
  return owner;
}

/** Throws if a registry or the parts of a world have a member that would be ignored. */
export function refuseOlderParts(parts: object): void {
  const name = Object.keys(OF_PARTS).find((one) => one in parts);
  if (name !== undefined) throw removed(name, OF_PARTS[name]);
}

export function addOlderMembers(world: RecordedWorld): RecordedWorld {
  const { network, createNode, createStranger } = world;
  Object.assign(network, {
    holdReplication: (from: SimNode, to: SimNode) => network.hold(from, to, 'replication'),
    releaseReplication: (from: SimNode, to: SimNode) => network.release(from, to, 'replication'),
    throttleReplication: (to: SimNode, ms: number) => network.throttle(to, ms, 'replication'),
  });
  return Object.assign(addRefusals(world, OF_WORLDS), {
    ghost: world.history,
    createNode: () => addRefusals(createNode.call(world), OF_NODES),
    createStranger: () => addRefusals(createStranger.call(world), OF_NODES),
    addNode: () => {
      const node = world.createNode();
      node.start();
      return node;
    },
  });
}

/** A simulated cluster: nodes, network, virtual time and history. */
export class PublicWorld extends ClusterWorld {
  /** The world of a run is an instance of the base class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof ClusterWorld;
  }

  constructor(parts: WorldParts) {
    refuseOlderParts(parts);
    super(parts);
    addOlderMembers(this);
  }
}
