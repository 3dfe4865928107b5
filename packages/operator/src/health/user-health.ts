// Users that are not the same on all nodes. Replicas count too: a client has to log in there after a failover.

import { listOf } from '../admin/node-names.ts';
import type { LiveNode } from '../admin/survey.ts';
import { quotedName } from '../admin/users.ts';
import { ADVICE } from './advice.ts';
import type { Finding } from './finding.ts';

/** Words that only some servers print, and that grant nothing. */
const NOISE = /^(alldbs|resetchannels|sanitize-payload)$/;
/** A wrong ACL file would otherwise give a finding for each of its users. */
const FINDINGS_MAX = 10;

export function differentUsers(live: readonly LiveNode[]): Finding[] {
  const listing = live.filter(({ report }) => report.users != null);
  const names = new Set(listing.flatMap(({ report }) => [...(report.users?.keys() ?? [])]));
  // Redis 7.0 computes the rules for commands anew, and later servers print them as they were given.
  const comparesCommands = new Set(listing.map(isRedis70)).size === 1;
  const isSynced = listing.every(({ report }) => report.info.has('cluster_users_digest'));
  const advice = isSynced ? ADVICE.usersUnconfirmed : ADVICE.usersDiffer;
  const findings = [...names].sort().flatMap((name): Finding[] => {
    if (new Set(listing.map(({ report }) => report.users?.get(name))).size === 1) return [];
    const formOf = ({ report }: LiveNode) => normalForm(report.users?.get(name), comparesCommands);
    const usual = largestGroup(listing, formOf);
    const odd = listing.filter((node) => !usual.includes(node));
    if (odd.length === 0) return [];
    const user = `The user ${quotedName(name)}`;
    const message =
      formOf(usual[0]) === null
        ? `${user} exists only on ${listOf(odd)}.`
        : `${user} of ${usual[0].name} is missing or different on ${listOf(odd)}.`;
    const nodes = odd.map(({ id }) => id);
    return [{ code: 'USERS_DIFFER', severity: 'warning', nodes, message, advice }];
  });
  if (findings.length <= FINDINGS_MAX) return findings;
  const rest = findings.splice(FINDINGS_MAX - 1);
  const nodes = [...new Set(rest.flatMap((finding) => finding.nodes))];
  return [...findings, { ...rest[0], nodes, message: `${rest.length} more users differ.` }];
}

function isRedis70({ report }: LiveNode): boolean {
  return /^(6\.|7\.0\.)/.test(report.info.get('redis_version') ?? '');
}

/** Equal for rules that are the same on different servers. Null for a missing user. */
function normalForm(rules: string | undefined, comparesCommands: boolean): string | null {
  if (rules === undefined) return null;
  const words = rules
    .split(' ')
    .flatMap((word) => word.replace(/^\(/, '( ').replace(/\)$/, ' )').split(' '))
    .filter((word) => !NOISE.test(word) && (comparesCommands || !/^[+-]/.test(word)));
  const isPassword = (word: string): boolean => word.startsWith('#');
  return [...words.filter(isPassword).sort(), ...words.filter((w) => !isPassword(w))].join(' ');
}

/** The first of the largest groups of nodes that have the same key. */
function largestGroup(
  nodes: readonly LiveNode[],
  keyOf: (node: LiveNode) => string | null,
): LiveNode[] {
  const groups = new Map<string | null, LiveNode[]>();
  for (const node of nodes) {
    const key = keyOf(node);
    groups.set(key, [...(groups.get(key) ?? []), node]);
  }
  return [...groups.values()].reduce((a, b) => (b.length > a.length ? b : a));
}
