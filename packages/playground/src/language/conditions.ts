// The conditions that a scenario waits for or expects. Each returns what is so instead, or null if it holds.

import { lineParser } from '@slotmesh/memory-host';
import type { ClusterNode } from '@slotmesh/server';
import { NO_NODE, type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';
import { shortened } from '../bounds.ts';
import { badSyntax } from '../errors.ts';
import type { Node } from '../world/node.ts';
import { type Kind, type Rule, readBy, rulesWith, word, wordKind } from './grammar.ts';
import { NODE, NODES, nodesKind, SLOTS, TEXT, TIME } from './kinds.ts';
import { VALUE } from './values.ts';

type Objection = string | null;

export interface Condition {
  readonly text: string;
  readonly objection: () => Objection;
}

/** A number, a time, or a remembered number. */
const AMOUNT: Kind<number> = {
  syntax: lineParser.either(TIME.syntax, word('-?\\d+(?:\\.\\d+)?|\\$\\w+')),
  read: (text) => (/^\d.*\D$/.test(text) ? TIME.read(text) : (stage) => Number(stage.expand(text))),
};

const rule = rulesWith({
  ...{ NODE, SLOTS, TEXT, VALUE, N: AMOUNT, OTHERS: NODES },
  NODES: nodesKind(({ isRunning }) => isRunning),
  OWNER: wordKind('[A-Z]|nobody'),
});

export const CONDITIONS: readonly Rule<Objection>[] = [
  rule('cluster is healthy', ({ world }) => world.findProblem()),
  rule('tool is done|failed|running', ({ tool }, state) => {
    return tool.state === state ? null : `it is ${tool.state}. ${tool.report.at(-1) ?? ''}`.trim();
  }),
  rule('NODES are/is down', (_, nodes) => {
    const running = nodes.find(({ isRunning }) => isRunning);
    return running === undefined ? null : `${running.name} is up`;
  }),
  rule('NODES are/is up|primary|replica|ok|fail|open|closed', (_, nodes, wanted) => {
    return each(nodes, (table, cluster) => {
      const isOpen =
        table.isPrimary(table.self) && table.clusterState === 'ok' && cluster.mayWrite();
      const facts = [
        'up',
        roleOf(table, table.self),
        table.clusterState,
        isOpen ? 'open' : 'closed',
      ];
      return facts.includes(wanted) ? null : `is ${facts.join(', ')}`;
    });
  }),
  rule('NODES follow/follows NODE', (_, nodes, primary) => {
    return each(nodes, (table) => {
      if (table.isPrimary(table.self)) return 'is a primary';
      return table.primaryOf(table.self) === table.find(primary.id) ? null : 'follows another node';
    });
  }),
  rule('NODES see/sees OTHERS ok|pfail|fail|primary|replica', (_, nodes, others, wanted) => {
    return eachAbout(nodes, others, (table, row, name) => {
      if (row === NO_NODE) return `does not know ${name}`;
      const health = table.isFail(row) ? 'fail' : table.isPfail(row) ? 'pfail' : 'ok';
      const facts = [health, roleOf(table, row)];
      return facts.includes(wanted) ? null : `sees ${name} ${facts.join(', ')}`;
    });
  }),
  rule('NODES know/knows OTHERS', (_, nodes, others) => {
    return eachAbout(nodes, others, (table, row, name) => {
      const isKnown = row !== NO_NODE && !table.hasStatus(row, StatusBit.handshake);
      return isKnown ? null : `does not know ${name}`;
    });
  }),
  rule('NODES ignore/ignores OTHERS', (_, nodes, others) => {
    return eachAbout(nodes, others, (_table, row, name) =>
      row === NO_NODE ? null : `knows ${name}`,
    );
  }),
  rule('NODES give/gives SLOTS to OWNER', ({ world }, nodes, slots, owner) => {
    return each(nodes, (table) => {
      const ownerOf = (slot: number): string => {
        const row = table.ownerOf(slot);
        if (row === NO_NODE) return 'nobody';
        return world.nodes.find(({ id }) => id === table.idOf(row))?.name ?? 'a former node';
      };
      for (const slot of slots)
        if (ownerOf(slot) !== owner) return `gives ${slot} to ${ownerOf(slot)}`;
      return null;
    });
  }),
  rule('VALUE is not TEXT', (_, value, text) => unless(value !== text, value)),
  rule('VALUE is TEXT', (_, value, text) => unless(value === text, value)),
  rule('VALUE has TEXT', (_, value, text) => unless(value.includes(text), value)),
  rule('VALUE lacks TEXT', (_, value, text) => unless(!value.includes(text), value)),
  rule('VALUE matches TEXT', (_, value, text) => unless(regExpOf(text).test(value), value)),
  rule('VALUE above N', (_, value, amount) => unless(Number.parseFloat(value) > amount, value)),
  rule('VALUE below N', (_, value, amount) => unless(Number.parseFloat(value) < amount, value)),
];

export const CONDITION: Kind<Condition> = {
  // Any words, and as few as possible, so that the error can quote a wrong condition.
  syntax: {
    usage: 'CONDITION',
    read: ({ words }, at) => words.slice(at).map((_, i) => [null, at + i + 1]),
  },
  read: (text) => {
    const bound =
      readBy(CONDITIONS, text) ?? badSyntax(`'${text}' is no condition. Type help for a list`);
    return (stage) => ({ text, objection: () => bound(stage) });
  },
};

function unless(holds: boolean, value: string): Objection {
  return holds ? null : `it is ${JSON.stringify(shortened(value, 2000))}`;
}

function regExpOf(text: string): RegExp {
  try {
    return new RegExp(text, 'm');
  } catch (error) {
    return badSyntax((error as SyntaxError).message);
  }
}

function roleOf(table: Topology, row: NodeIndex): string {
  return table.isReplica(row) ? 'replica' : 'primary';
}

/** Every node must pass the test, which it cannot while it is down. */
function each(
  nodes: readonly Node[],
  test: (table: Topology, cluster: ClusterNode, node: Node) => Objection,
): Objection {
  if (nodes.length === 0) return 'no node runs';
  for (const node of nodes) {
    const { cluster } = node;
    const objection = cluster === null ? 'is down' : test(cluster.topology, cluster, node);
    if (objection !== null) return `${node.name} ${objection}`;
  }
  return null;
}

/** The test gets the row of each of the others in the table of each node. */
function eachAbout(
  nodes: readonly Node[],
  others: readonly Node[],
  test: (table: Topology, row: NodeIndex, name: string) => Objection,
): Objection {
  return each(nodes, (table, _, node) => {
    const objections = others.map((other) =>
      other === node ? null : test(table, table.find(other.id), other.name),
    );
    return objections.find((objection) => objection !== null) ?? null;
  });
}
