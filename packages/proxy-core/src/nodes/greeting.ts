// What the proxy sends first on each connection to a node.

import { UPSTASH_NAME_ENDING } from '@slotmesh/command-table/internal';
import { encodeCommands, loginCommands } from '@slotmesh/resp';
import { losslessArgumentOf } from '@slotmesh/resp/internal';

/** How the proxy logs in to the nodes, as itself or for a client. */
export interface Login {
  /** Empty: the default user. */
  readonly user: string;
  /** Empty, and without a user: the proxy does not log in. */
  readonly password: string;
}

/** Commands that choose the protocol and the database, and log in. */
export interface Greeting {
  readonly bytes: Uint8Array;
  readonly replyCount: number;
  /** Whether READONLY is among them. */
  readonly readsReplicas: boolean;
  /** The user that it logs in. */
  readonly user?: string;
  /** Whether the requests on the connection stay out of the metrics and the slow log. */
  readonly isUnobserved?: boolean;
  /** Set if a client has chosen the login or the database. A node that refuses them is not at fault then. */
  readonly isOfClient?: boolean;
}

/** Has the greeting for the next connection. */
export interface GreetingSource {
  readonly greeting: Greeting;
}

/** `readsReplicas`: the node may be a replica, and has to execute reads. */
export function greetingFor(
  protocol: 2 | 3,
  { user, password }: Login,
  database: number,
  readsReplicas: boolean,
  asksForMoved = false,
  isUpstash = false,
): Greeting {
  const commands = loginCommands({ user, password, protocol, database });
  if (readsReplicas) commands.push(['READONLY']);
  // A node with a Sentinel port redirects a connection with such a name. HELLO needs no permission.
  const name = `slotmesh-cluster-proxy${isUpstash ? UPSTASH_NAME_ENDING : ''}`;
  if (asksForMoved || isUpstash) commands.push(['HELLO', String(protocol), 'SETNAME', name]);
  const bytes = encodeCommands(commands.map((words) => words.map(losslessArgumentOf)));
  return { bytes, replyCount: commands.length, readsReplicas, user };
}

/** Whether an error to the greeting only says that the node has no password. HELLO accepts any then, and so does the proxy. */
export function needsNoPassword(error: string): boolean {
  return error.includes('called without any password configured');
}

/** Whether an error to the greeting concerns its login, its rights or its database, and not the state of the node. */
export function refusesLogin(error: string): boolean {
  return /^(WRONGPASS|NOAUTH|NOPERM|ERR DB index|ERR SELECT) /.test(error);
}
