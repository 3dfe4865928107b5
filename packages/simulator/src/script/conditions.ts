// Conditions that a script waits for or demands: some nodes, and what must hold for them.

import { NO_NODE, type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';
import { firstFault } from '../invariants/invariant.ts';
import { isSamePlace } from '../tables.ts';
import type { SimNode } from '../world/contract.ts';
import { either, type Kind, oneOf, phrase } from './grammar.ts';
import { NODE, NODES, type NodeSet, NUMBER, PLACE, SLOTS } from './kinds.ts';
import { nameOf } from './names.ts';
import type { Stage } from './stage.ts';

/** Returns why something does not hold; null if it does. */
export type Condition = (stage: Stage) => string | null;

type Test = (stage: Stage, who: NodeSet) => string | null;

/** Every node must pass a test, which it cannot if it is down. */
function each(test: (node: SimNode, stage: Stage) => string | null): Test {
  return (stage, who) => {
    return firstFault(stage.nodes(who), (node) => {
      const why = node.isUp ? test(node, stage) : 'is down';
      return why && `${nameOf(node.index)} ${why}`;
    });
  };
}

/** The same for what each node knows about some others. `see` gets their rows in its table. */
function eachAbout(
  others: NodeSet,
  see: (topology: Topology, row: NodeIndex, name: string) => string | null,
): Test {
  return each((node, stage) => {
    const { topology } = node;
    return firstFault(stage.nodes(others), (other) => {
      return other !== node && see(topology, topology.find(other.id), nameOf(other.index));
    });
  });
}

/** Every node must have a value. `says` precedes the one that it has instead. */
function eachHas<T>(wanted: T, says: string, read: (node: SimNode) => T): Test {
  return each((node) => (read(node) === wanted ? null : `${says} ${read(node)}`));
}

const HEALTH = oneOf('ok', 'pfail', 'fail', 'handshake', 'noaddr', 'primary', 'replica');

const OWNER = either<number | null>(
  phrase([NODE], (index) => index),
  phrase(['nobody'], () => null),
);

/** They follow the nodes. */
export const CONDITIONS: readonly Kind<Test>[] = [
  phrase(['agree/agrees'], () => (stage, who) => stage.disagreement(who)),

  phrase(['know/knows', NUMBER, 'nodes'], (size) => {
    return each(({ topology }) => (topology.size === size ? null : `knows ${topology.size} nodes`));
  }),

  phrase(['know/knows', NODES], (others) => {
    return eachAbout(others, (_, row, name) => (row === NO_NODE ? `does not know ${name}` : null));
  }),

  phrase(['ignore/ignores', NODES], (others) => {
    return eachAbout(others, (_, row, name) => (row === NO_NODE ? null : `knows ${name}`));
  }),

  phrase(['see/sees', NODES, HEALTH], (others, wanted) => {
    return eachAbout(others, (topology, row, name) => {
      if (row === NO_NODE) return `does not know ${name}`;
      const seen = [healthOf(topology, row), topology.isReplica(row) ? 'replica' : 'primary'];
      return seen.includes(wanted) ? null : `sees ${name} ${seen.join(', ')}`;
    });
  }),

  phrase(['find/finds', NODES, 'at', PLACE], (others, place) => {
    return eachAbout(others, (topology, row, name) => {
      if (row === NO_NODE) return `does not know ${name}`;
      const found = topology.addressOf(row);
      return isSamePlace(found, place) ? null : `finds ${name} at ${found.host}:${found.port}`;
    });
  }),

  phrase(['give/gives', SLOTS, 'to', OWNER], (slots, owner) => {
    return each(({ topology }, stage) => {
      const wanted = owner === null ? NO_NODE : topology.find(stage.node(owner).id);
      const slot = slots.find((one) => topology.ownerOf(one) !== wanted);
      if (slot === undefined) return null;
      const found = topology.ownerOf(slot);
      return `gives ${slot} to ${found === NO_NODE ? 'nobody' : stage.ids.of(topology.idOf(found))}`;
    });
  }),

  phrase(['are/is', oneOf('ok', 'fail')], (state) => {
    return eachHas(state, 'is', ({ topology }) => topology.clusterState);
  }),

  phrase(['are/is', oneOf('open', 'closed')], (state) => {
    return eachHas(state, 'is', ({ core, clockMs }) =>
      core.mayWrite(clockMs) ? 'open' : 'closed',
    );
  }),

  phrase(['are/is', 'up'], () => each(() => null)),

  phrase(['are/is', 'down'], () => (stage, who) => {
    const [up] = stage.up(who);
    return up === undefined ? null : `${nameOf(up.index)} is up`;
  }),

  phrase(['have/has', 'epoch', NUMBER], (epoch) => {
    return eachHas(epoch, 'has epoch', ({ topology }) => topology.currentEpoch);
  }),

  phrase(['have/has', 'config', 'epoch', NUMBER], (epoch) => {
    return eachHas(epoch, 'has config epoch', ({ topology: own }) => own.configEpochOf(own.self));
  }),

  phrase(['have/has', 'no', 'keys'], () => {
    return each(({ data }) => (data.size === 0 ? null : `has ${data.size} keys`));
  }),
];

export const CONDITION: Kind<Condition> = {
  ...phrase(
    [NODES, either(...CONDITIONS)],
    (who, test): Condition =>
      (stage) =>
        test(stage, who),
  ),
  usage: 'CONDITION',
};

export function healthOf(topology: Topology, row: NodeIndex): string {
  if (topology.hasStatus(row, StatusBit.handshake)) return 'handshake';
  if (topology.isFail(row)) return 'fail';
  if (topology.isPfail(row)) return 'pfail';
  return topology.hasStatus(row, StatusBit.noAddress) ? 'noaddr' : 'ok';
}
