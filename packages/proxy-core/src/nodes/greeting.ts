// What the proxy sends first on each connection to a node.

import { encodeCommands, loginCommands } from '@slotmesh/resp';

/** How the proxy logs in to the nodes. */
export interface Login {
  /** Empty: the default user. */
  readonly user: string;
  /** Empty: the nodes need no password. */
  readonly password: string;
}

/** Commands that choose the protocol and log in. */
export interface Greeting {
  readonly bytes: Uint8Array;
  readonly replyCount: number;
  /** Whether READONLY is among them. */
  readonly readsReplicas: boolean;
}

/** `readsReplicas`: the node may be a replica, and has to execute reads. */
export function greetingFor(
  protocol: 2 | 3,
  { user, password }: Login,
  readsReplicas: boolean,
): Greeting {
  const commands = loginCommands({ user, password: password || undefined, protocol });
  if (readsReplicas) commands.push(['READONLY']);
  return { bytes: encodeCommands(commands), replyCount: commands.length, readsReplicas };
}

/** Whether an error to the greeting only says that the node has no password. HELLO accepts any then, and so does the proxy. */
export function needsNoPassword(error: string): boolean {
  return error.includes('called without any password configured');
}
