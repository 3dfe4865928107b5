// What an error reply of Redis or Valkey means for a migration.

import { type CommandArgument, ReplyError } from '@slotmesh/resp';
import { MigrationError, type MigrationErrorCode } from './errors.ts';
import { type ClusterReply, NoReply } from './task.ts';

interface ErrorRule {
  readonly pattern: RegExp;
  readonly code: MigrationErrorCode;
  /** What to do about it. */
  readonly advice: string;
}

/** Errors that the target has sent to the source during MIGRATE. */
const TARGET_PREFIX = 'ERR Target instance replied with error: ';

const LOGIN_REFUSAL = /^(WRONGPASS|ERR AUTH|ERR invalid password)/;
const FORBIDDEN_COMMAND = /^NOPERM .* to run the '([^']+)' command/;
const DISK_ADVICE = 'free space on the disk of that node, or repair the disk';

const TARGET_RULES: readonly ErrorRule[] = [
  {
    pattern: /^(NOAUTH|WRONGPASS|NOPERM)|AUTH/,
    code: 'TARGET_ACCESS_DENIED',
    advice: "give the target's user and password as credentials",
  },
  {
    pattern: /^OOM/,
    code: 'TARGET_OUT_OF_MEMORY',
    advice: 'raise maxmemory of the target or choose another one',
  },
  {
    pattern: /lacks the type/,
    code: 'INCOMPATIBLE_DATA',
    advice: 'restart the target with that extension, and run the same command again',
  },
  {
    pattern: /Bad data format|DUMP payload version/,
    code: 'INCOMPATIBLE_DATA',
    advice: 'the target has to run the version of the source or a newer one, with its extensions',
  },
  {
    pattern: /DB index is out of range|SELECT is not allowed/,
    code: 'INCOMPATIBLE_DATA',
    advice: 'give all nodes the same cluster-databases',
  },
];

/** The first rule that matches decides. Redis says "master" where Valkey says "primary". */
const RULES: readonly ErrorRule[] = [
  {
    pattern: /invalid bulk length|exceeds maximum allowed size/,
    code: 'COMMAND_REFUSED',
    advice:
      'a value is too large for the target. Raise its proto-max-bulk-len, and run the same command again',
  },
  {
    pattern: /^IOERR/,
    code: 'TARGET_UNREACHABLE',
    advice: 'check that the source can connect to the target',
  },
  {
    // A shard with durable writes says CLUSTERDOWN where another node says MISCONF.
    pattern: /^CLUSTERDOWN The append-only file/,
    code: 'CLUSTER_DOWN',
    advice: DISK_ADVICE,
  },
  { pattern: /^MISCONF/, code: 'COMMAND_REFUSED', advice: DISK_ADVICE },
  {
    pattern: /^(CLUSTERDOWN (Hash slot not served|The cluster is down)|MASTERDOWN)/,
    code: 'CLUSTER_DOWN',
    advice: 'some slots have no owner, or too few primaries run: repair the cluster first',
  },
  { pattern: /^CLUSTERDOWN/, code: 'CLUSTER_DOWN', advice: "'check' says more" },
  {
    // A node lists a migration as failed up to a tenth of a second before it releases the slots.
    pattern:
      /^(LOADING|BUSY|TRYAGAIN|NOREPLICAS|UNBLOCKED) |is being moved by CLUSTER MIGRATESLOTS|Slot (import|export) in progress/,
    code: 'NODE_BUSY',
    advice: 'try again when the node is ready',
  },
  {
    pattern:
      /^(READONLY|MOVED|ASK) |SETSLOT only with|not a (master|primary)|the owner of hash slot|know about node|Unknown node|still hold keys|containing keys|not served by this node|already migrating|verlapping import|is down or failed|FAILOVER to a/,
    code: 'TOPOLOGY_CHANGED',
    advice: 'wait until the nodes agree about the cluster, and try again',
  },
  {
    // Links are proven a moment after a start, and a new primary leads a moment after its election. An emptied shard ends the mode by itself.
    pattern:
      /^ERR Durable writes (need (every node|\d+ reachable)|are switched at|take slots only|cannot be turned off)|may have the last copy/,
    code: 'NODE_BUSY',
    advice: "'check' says more",
  },
  { pattern: /^(NOAUTH|WRONGPASS)/, code: 'ACCESS_DENIED', advice: 'the login has failed' },
  {
    pattern: /^NOPERM/,
    code: 'ACCESS_DENIED',
    advice: 'allow the user this command, or connect with another user',
  },
  {
    pattern: /^OOM/,
    code: 'TARGET_OUT_OF_MEMORY',
    advice: 'raise its maxmemory, and run the same command again',
  },
  {
    pattern: /cluster support disabled/,
    code: 'NOT_A_CLUSTER',
    advice: 'give the address of a node that runs with cluster-enabled yes',
  },
];

/** The error of a reply to `command`. `node` is the node that should have executed it. Null if the reply is not an error. */
export function errorOf(
  reply: ClusterReply,
  node: string,
  command: readonly CommandArgument[],
): MigrationError | null {
  if (!(reply instanceof NoReply || reply instanceof ReplyError)) return null;
  // More words would show passwords.
  const words = command.slice(0, 3).filter((word) => typeof word === 'string');
  const name = words.join(' ');
  if (reply instanceof NoReply) {
    const advice = /certificate|\b(SSL|TLS)\b/.test(reply.reason)
      ? 'Check the TLS settings of the client and the node'
      : 'Start the node, or let a replica replace it';
    const message = `${node} does not answer ${name}: ${reply.reason.trim()}. ${advice}`;
    return new MigrationError('NODE_UNREACHABLE', message);
  }
  const isTarget = reply.message.startsWith(TARGET_PREFIX);
  const text = isTarget ? reply.message.slice(TARGET_PREFIX.length) : reply.message;
  const rules = isTarget ? [...TARGET_RULES, ...RULES] : RULES;
  const rule = rules.find(({ pattern }) => pattern.test(text));
  const advice = rule === undefined ? '' : `: ${rule.advice}`;
  const subject = isTarget ? name : subjectOf(text, name);
  const message = `${node} refuses ${subject} with '${reply.message}'${advice}`;
  return new MigrationError(rule?.code ?? 'COMMAND_REFUSED', message);
}

/**
 * What a node has refused. A failed login, or the refusal of an earlier command on which the caller depends, is passed on as the
 * reply to each later command.
 */
function subjectOf(error: string, command: string): string {
  if (LOGIN_REFUSAL.test(error)) return 'the login';
  const forbidden = FORBIDDEN_COMMAND.exec(error)?.[1].replace('|', ' ').toUpperCase();
  return forbidden === undefined || command.startsWith(forbidden) ? command : forbidden;
}

/** Whether the target of MIGRATE cannot take a key: it is full, cannot read the value, or the value is too large. */
export function isRefusalOfKeys(error: unknown): error is MigrationError {
  if (!(error instanceof MigrationError)) return false;
  const { code, message } = error;
  return (
    code === 'TARGET_OUT_OF_MEMORY' ||
    code === 'INCOMPATIBLE_DATA' ||
    message.includes('proto-max-bulk-len')
  );
}

/** Whether the target of MIGRATE already has one of the keys. */
export function isBusyKey(reply: ClusterReply): boolean {
  return reply instanceof ReplyError && /(^|: )BUSYKEY /.test(reply.message);
}
