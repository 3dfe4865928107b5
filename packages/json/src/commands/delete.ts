import { arg, type Command, defineCommand } from '@slotmesh/extension';
import { asciiBytes } from '../buffers.ts';
import { Routes } from '../path/routes.ts';
import { forEachMatch } from '../path/search.ts';
import type { Document } from '../storage/document.ts';
import { empty, remove, replace } from '../storage/edit.ts';
import { type Node, rootOf } from '../storage/node.ts';
import { OPTIONAL, REST, writePathOf } from './arguments.ts';
import { budgetOf, editDocument, hasDocument } from './keys.ts';
import { routesOf } from './matches.ts';

const del = defineCommand({
  name: 'json.del',
  summary: 'Deletes the values at a path, and the key if its document becomes empty.',
  args: { key: arg.writableKey(), path: OPTIONAL, ignored: REST },
  isDeterministic: true,
  freesMemory: true,
  event: 'json.del',
  run({ key, path: source }, call) {
    const exists = hasDocument(key);
    const budget = budgetOf(call);
    const path = writePathOf(source, budget, call);
    if (!exists) return 0;
    if (path.segments.length === 0) return Number(key.delete());
    const document = editDocument(key, budget);
    const routes = new Routes();
    const count = changeEach(
      document,
      routes,
      routes.outermost(routesOf(document, path, routes)),
      remove,
    );
    if (count > 0 && rootOf(document).isEmpty) key.delete();
    return count;
  },
});

const clear = defineCommand({
  name: 'json.clear',
  summary: 'Empties the arrays and objects at a path, and sets the numbers to 0.',
  args: { key: arg.writableKey(), path: OPTIONAL },
  isDeterministic: true,
  freesMemory: true,
  run({ key, path }, call) {
    const document = editDocument(key, budgetOf(call));
    const routes = new Routes();
    const found: number[] = [];
    forEachMatch(document, writePathOf(path, document.budget, call), (node) => {
      if (canBeCleared(node)) found.push(routes.add(node));
    });
    return changeEach(document, routes, found, (node) =>
      node.isContainer ? empty(node) : replace(node, asciiBytes('0')),
    );
  },
});

export const deleteCommands: readonly Command[] = [del, { ...del, name: 'json.forget' }, clear];

function canBeCleared(node: Node): boolean {
  return node.isContainer ? !node.isEmpty : node.kind === 'number' && Number(node.number()) !== 0;
}

/** Changes and counts the matches that still exist when their turn comes. */
function changeEach(
  document: Document,
  routes: Routes,
  found: readonly number[],
  change: (node: Node) => void,
): number {
  let count = 0;
  for (const route of found) {
    const node = routes.follow(document, route);
    if (node === null) continue;
    change(node);
    count++;
  }
  return count;
}
