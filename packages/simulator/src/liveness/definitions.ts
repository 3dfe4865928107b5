// U1 and U2, for runs that keep users and libraries equal. Once everything has healed, all nodes have the same ones (U1). What a node
// has confirmed holds: a creation that nobody deleted is there, and a deletion has not come back (U2).

import type { RecordedWorld } from '../history/history.ts';
import type { Verdict } from '../invariants/invariant.ts';
import type { SimNode } from '../world/contract.ts';
import { syncsDefinitions } from '../world/directives.ts';
import { replicationBoundMs, SAVE_RETRY_MS, slowest } from './bounds.ts';
import type { Wait } from './drill.ts';

/** Nothing to wait for in other runs. */
export function* definitionsAgree(world: RecordedWorld): Generator<Wait, void> {
  const { options } = world;
  if (!syncsDefinitions(options)) return;
  const withinMs = slowest(options, SAVE_RETRY_MS) + replicationBoundMs(options);
  yield { rule: 'U1', withinMs, ask: () => difference(world) };
  yield { rule: 'U2', withinMs: 0, ask: () => brokenPromise(world) };
  world.history.definitions.agreed(world.nodes[0]);
}

function textsOf({ definitions }: SimNode): ReadonlyMap<string, string> {
  return definitions?.texts ?? new Map();
}

function difference({ nodes }: RecordedWorld): Verdict {
  const [first, ...others] = nodes.map((node) => ({ node, texts: textsOf(node) }));
  for (const { node, texts } of others) {
    const names = [...first.texts.keys(), ...texts.keys()];
    const name = names.find((one) => first.texts.get(one) !== texts.get(one));
    if (name !== undefined) return `nodes ${first.node.index} and ${node.index} differ in ${name}`;
  }
  const unconfirmed = nodes.find((node) => node.definitions?.isConfirmed !== true);
  return unconfirmed ? `node ${unconfirmed.index} lacks confirmations of other nodes` : null;
}

function brokenPromise({ nodes, history }: RecordedWorld): Verdict {
  const texts = textsOf(nodes[0]);
  const binding = new Map(history.definitions.binding(nodes));
  for (const [name, { by, exists }] of history.definitions.confirmations) {
    if (texts.has(name) === exists) continue;
    const what = exists ? 'creation, and it is gone' : 'deletion, and it has come back';
    if (binding.has(name)) return `${name}: node ${by.index} has confirmed its ${what}`;
    history.tally.excuse('U2', 'unsure-definition');
  }
  return null;
}
