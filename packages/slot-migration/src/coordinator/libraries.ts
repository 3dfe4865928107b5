// Function libraries belong to no slot, so no migration brings them along. They are copied as source code, which every
// version can load.

import { latin1, type Reply } from '@slotmesh/resp';
import type { Command } from './cluster-access.ts';
import { fieldsOf, textOf } from './replies.ts';
import { errorOf } from './reply-errors.ts';
import type { MigrationParts } from './retry.ts';
import type { ClusterReply, ClusterTask } from './task.ts';

/** The source code of each library, by name. */
export type Libraries = ReadonlyMap<string, Uint8Array>;

/** The command whose reply {@link librariesOf} reads. */
export const LIST_LIBRARIES: Command = ['FUNCTION', 'LIST', 'WITHCODE'];

/** Null if the node does not list them, as Redis before 7.0. */
export function librariesOf(reply: ClusterReply): Libraries | null {
  if (!Array.isArray(reply)) return null;
  const libraries = new Map<string, Uint8Array>();
  for (const fields of (reply as Reply[]).map(fieldsOf)) {
    const code = fields.get('library_code');
    const bytes = typeof code === 'string' ? new TextEncoder().encode(code) : (code as Uint8Array);
    libraries.set(textOf(fields.get('library_name')), bytes);
  }
  return libraries;
}

/** The names of the libraries of `source` that `target` lacks, and of those that it has with other code. */
export function compareLibraries(
  source: Libraries,
  target: Libraries,
): { readonly missing: string[]; readonly different: string[] } {
  const missing: string[] = [];
  const different: string[] = [];
  for (const [name, code] of source) {
    const other = target.get(name);
    if (other === undefined) missing.push(name);
    else if (latin1(other) !== latin1(code)) different.push(name);
  }
  return { missing, different };
}

/** Loads the libraries of `source` that `target` lacks. Replaces none: the target's slots may depend on its version. */
export function* copyLibraries(
  { cluster, note }: MigrationParts,
  source: string,
  target: string,
): ClusterTask<void> {
  const nodes = [source, target];
  const replies = yield* cluster.exchange(
    nodes.map((node) => ({ node, commands: [LIST_LIBRARIES] })),
  );
  const [from, to] = nodes.map((id) => cluster.nameOf(id));
  for (const [i, reply] of replies.entries()) {
    const error = errorOf(reply, cluster.nameOf(nodes[i]), LIST_LIBRARIES);
    if (error?.isPassing) throw error;
    if (error?.code === 'ACCESS_DENIED')
      note(`Functions may be missing on ${to}: ${error.message}.`);
  }
  const [wanted, present] = replies.map(librariesOf);
  if (wanted === null) return;
  const { missing, different } = compareLibraries(wanted, present ?? new Map());
  for (const name of missing) {
    yield* cluster.command(target, [['FUNCTION', 'LOAD', wanted.get(name) as Uint8Array]]);
    note(`Copied the function library ${name} to ${to}.`);
  }
  for (const name of different) {
    note(
      `The function library ${name} has other code on ${to} than on ${from}. It is not replaced.`,
    );
  }
}
