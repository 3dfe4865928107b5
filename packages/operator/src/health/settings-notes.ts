// Settings that a restart would change, and what a cluster could keep but does not.

import { listOf } from '../admin/node-names.ts';
import { canStore, storesSettings } from '../admin/settings.ts';
import { groupBy, type LiveNode, presetOf } from '../admin/survey.ts';
import { ADVICE } from './advice.ts';
import type { Finding } from './finding.ts';

function finding(
  code: Finding['code'],
  nodes: readonly LiveNode[],
  message: string,
  advice: string,
): Finding[] {
  if (nodes.length === 0) return [];
  return [{ code, severity: 'warning', nodes: nodes.map(({ id }) => id), message, advice }];
}

/** The SHA-256 of no bytes. A variable of the shell that is not set gives such a password. */
const EMPTY_PASSWORD = '#e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

/** Whether a client gets in without a password, although the operator has meant to require one. */
function isOpenByMistake({ report: { users, settings } }: LiveNode): boolean {
  const isGiven = settings?.get('slotmesh-password-file') || settings?.get('slotmesh-password-env');
  return [...(users ?? [])].some(([name, text]) => {
    const rules = text.split(' ');
    const isOpen =
      rules.includes(EMPTY_PASSWORD) || (name === 'default' && isGiven && rules.includes('nopass'));
    return isOpen && rules.includes('on');
  });
}

export function settingsNotes(live: readonly LiveNode[]): Finding[] {
  const isStored = live.some(storesSettings);
  const differing = groupBy(
    live,
    ({ report }) => report.info.get('cluster_settings_differing') ?? '',
  );
  differing.delete('');
  const outdated = groupBy(live, ({ report }) => report.info.get('cluster_flags_outdated') ?? '');
  outdated.delete('');
  const couldStore = !isStored && live.every((node) => presetOf(node) !== null && canStore(node));
  const forgetful = live.filter(
    (node) =>
      presetOf(node) === 'store' && node.report.info.get('aof_history_limit_seconds') === '0',
  );
  const open = live.filter(isOpenByMistake);
  return [
    ...finding(
      'PASSWORD_MISSING',
      open,
      `A user of ${listOf(open)} has an empty password, or default has lost the one that it was started with.`,
      ADVICE.passwordMissing,
    ),
    ...[...differing].flatMap(([names, nodes]) => {
      const message = `${listOf(nodes)} ${nodes.length > 1 ? 'have' : 'has'} another ${names.replaceAll(',', ', ')} than the cluster stores.`;
      return finding('SETTINGS_DIFFER', nodes, message, ADVICE.settingsDiffer);
    }),
    ...[...outdated].flatMap(([names, nodes]) => {
      const message = `Outdated in the flags or files of ${listOf(nodes)}: ${names}. The cluster keeps what it has stored.`;
      return finding('FLAG_OUTDATED', nodes, message, ADVICE.flagOutdated);
    }),
    ...finding(
      'SETTINGS_NOT_STORED',
      couldStore ? live : [],
      'A restart forgets the users and settings that commands have changed.',
      ADVICE.settingsNotStored,
    ),
    ...finding(
      'NO_HISTORY',
      forgetful,
      `At ${listOf(forgetful)}, 'rewind' reaches back only to the last rewrite of the append-only file.`,
      ADVICE.noHistory,
    ),
  ];
}

/** Without a protected bus, the password is all that nodes have to prove themselves. */
export function staleLogins(live: readonly LiveNode[]): Finding[] {
  const stale = live.filter(({ report }) => report.info.get('join_can_log_in') === '0');
  const message = `The password with which ${listOf(stale)} would log in at other nodes is not valid any more, so replication stops at the next failover.`;
  return finding('NODE_LOGIN_INVALID', stale, message, ADVICE.nodeLoginInvalid);
}
