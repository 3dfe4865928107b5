// Commands that change users or libraries of functions, in a cluster that keeps these equal on all nodes.

import type { ClusterSettingsPort } from '../ports/cluster-settings-port.ts';
import type { DefinitionKind, SharedDefinitions } from '../ports/definitions-port.ts';
import type { CommandContext } from './context.ts';

/** Null if this kind is not kept equal, and for commands of the primary or of a file: those were recorded when they first ran. */
export function sharedDefinitions(
  { server, session }: CommandContext,
  kind: DefinitionKind,
): SharedDefinitions | null {
  return session.isPrimaryLink ? null : (server.ports.cluster?.definitions?.shared(kind) ?? null);
}

/** Null unless the cluster stores its users and settings. */
export function storedSettings({ server }: CommandContext): ClusterSettingsPort | null {
  const settings = server.ports.cluster?.definitions?.settings;
  return settings?.isStored ? settings : null;
}

/** Like {@link awaitDefinitions}. A reply that waits for the users also waits for the settings. */
export function awaitSettings(context: CommandContext): void {
  awaitDefinitions(context, 'users');
}

/** The ACL file has the present users, so the next start must not take it for a change. `isLoaded`: the node has read them from there. */
export function noteUsersInFile({ server }: CommandContext, isLoaded: boolean): void {
  server.ports.cluster?.definitions?.written?.(['users'], isLoaded);
}

/** The reply of this command waits until the changes so far are saved, here and on the nodes that answer. */
export function awaitDefinitions(context: CommandContext, kind: DefinitionKind): void {
  if (sharedDefinitions(context, kind) === null) return;
  context.session.awaitedDefinitions ??= new Set();
  context.session.awaitedDefinitions.add(kind);
}
