// The one way in which commands change libraries. A cluster that keeps libraries equal records the change first, and may refuse it.
//
// Clients and proxies send FUNCTION commands to each primary, and the cluster may have brought the change there before them. So in such
// a cluster it is no error to load a library that is there with the same code, or to delete one that has been deleted.

import { TextMap } from '@slotmesh/machine/internal';
import type { CommandContext } from '../../engine/context.ts';
import { awaitDefinitions, sharedDefinitions } from '../../engine/definitions.ts';
import { KEY_LOCKING, ScriptFlag } from '../script-flags.ts';
import { scriptsOf } from '../scripts.ts';
import type { Library } from './libraries.ts';
import { libraryHead } from './library-code.ts';

/** APPEND keeps the libraries that there are, REPLACE only those with other names, FLUSH none. */
export type LoadPolicy = 'APPEND' | 'REPLACE' | 'FLUSH';

/** The policy for loading this code: REPLACE in place of APPEND if the cluster has brought some of it already. */
export function policyFor(
  context: CommandContext,
  codes: readonly string[],
  policy: LoadPolicy,
): LoadPolicy {
  if (policy !== 'APPEND' || sharedDefinitions(context, 'functions') === null) return policy;
  const { libraries } = scriptsOf(context.server);
  const present = codes.flatMap((code) => {
    const head = libraryHead(code);
    const library = typeof head === 'string' ? undefined : libraries.get(head.name);
    return library === undefined ? [] : [library.code === code];
  });
  return present.length > 0 && present.every(Boolean) ? 'REPLACE' : policy;
}

/** Adds all libraries or none. Returns false after an error reply. */
export function addLibraries(
  context: CommandContext,
  added: readonly Library[],
  policy: LoadPolicy,
): boolean {
  const { libraries } = scriptsOf(context.server);
  const conflict = policy === 'FLUSH' ? null : libraries.conflictOf(added, policy === 'REPLACE');
  if (conflict !== null) {
    context.error(`ERR ${conflict}`);
    return false;
  }
  if (!context.session.isPrimaryLink && !libraries.hasRoomFor(added, policy === 'FLUSH')) {
    context.error(context.server.budget.refuse('more libraries').message);
    return false;
  }
  const refusal =
    added.some(locksKeys) && context.server.replication?.admitExtension?.(KEY_LOCKING, false);
  if (refusal) {
    context.error(refusal);
    return false;
  }
  const changes = new TextMap<string | null>();
  if (policy === 'FLUSH') {
    for (const { name } of libraries) changes.set(name, null);
    for (const name of sharedDefinitions(context, 'functions')?.names ?? [])
      changes.set(name, null);
  }
  for (const { name, code } of added) changes.set(name, code);
  if (!record(context, changes)) return false;
  if (policy === 'FLUSH') libraries.clear();
  libraries.add(added, true);
  context.dirty = true;
  return true;
}

function locksKeys({ functions }: Library): boolean {
  return [...functions.values()].some(({ flags }) => (flags & ScriptFlag.allowKeyLocking) !== 0);
}

/** Returns false after an error reply. */
export function deleteLibrary(context: CommandContext, name: string): boolean {
  const { libraries } = scriptsOf(context.server);
  if (libraries.get(name) === undefined && !sharedDefinitions(context, 'functions')?.knows(name)) {
    context.error('ERR Library not found');
    return false;
  }
  if (!record(context, new TextMap([[name, null]]))) return false;
  context.dirty = libraries.delete(name);
  return true;
}

function record(context: CommandContext, changes: ReadonlyMap<string, string | null>): boolean {
  const refusal = sharedDefinitions(context, 'functions')?.record(changes) ?? null;
  if (refusal === null) awaitDefinitions(context, 'functions');
  else context.error(`ERR ${refusal}`);
  return refusal === null;
}
