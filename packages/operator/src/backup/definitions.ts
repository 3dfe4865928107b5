// The users and the shared settings in a backup. Bytes that are not UTF-8 are kept as `losslessTextOf` gives them.

import { losslessArgumentOf, losslessTextOf } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import {
  type ClusterAccess,
  type Command,
  count,
  type Run,
} from '@slotmesh/slot-migration/internal';
import { refuse } from '../admin/errors.ts';
import { hazardsOf, warningsOf } from '../admin/setting-hazards.ts';
import { readSettings, SET_STORED, storesSettings } from '../admin/settings.ts';
import type { Step } from '../admin/steps.ts';
import type { LiveNode } from '../admin/survey.ts';
import { LIST_USERS, quotedName, type UserRules, usersOf } from '../admin/users.ts';
import type { Definitions } from './manifest.ts';

type Work = Step & { readonly kind: 'work' };

/** A node answers this many within the time for one reply. */
const USERS_PER_BATCH = 1000;
const SHOWN_NAMES_MAX = 100;
/** The rules that give or take ACL SETUSER. */
const ABOUT_SETUSER = /^[+-](@all|@admin|@dangerous|@slow|acl|acl\|setuser)$/;

function* readUsers(cluster: ClusterAccess, { id }: LiveNode): ClusterTask<UserRules | null> {
  const [reply] = yield* cluster.command(id, [LIST_USERS], /^(NOPERM|ERR) /);
  return usersOf(reply);
}

/** Those of one primary. */
export function* readDefinitions(cluster: ClusterAccess, node: LiveNode): ClusterTask<Definitions> {
  const users = yield* readUsers(cluster, node);
  const isOurs = node.report.info.has('cluster_settings_storable');
  const { settings, silent } = yield* readSettings(cluster, isOurs ? [node] : []);
  const changed = settings.filter(({ isShared, origin }) => isShared && !origin.endsWith('preset'));
  return {
    ...(users && { users: Object.fromEntries(users) }),
    ...(isOurs &&
      silent.length === 0 && {
        settings: Object.fromEntries(changed.map(({ name, value }) => [name, value])),
      }),
  };
}

export interface WantedDefinitions {
  /**
   * `restore` also replaces the users that the backup has, and others stay. The user that it logs in as stays on, and keeps its
   * passwords. That user also keeps its rights if it could not change users with those of the backup.
   */
  readonly withUsers?: boolean;
  /** `restore` also sets the shared directives that were changed. */
  readonly withSettings?: boolean;
}

/** What the operator has to know about the backup's users, beside the steps. */
export function definitionRemarks(
  { users = {} }: Definitions,
  { withUsers }: WantedDefinitions,
): string[] {
  if (!withUsers) {
    const others = Object.keys(users).filter((name) => name !== 'default').length;
    const remark = `The backup has ${count(others, 'user')} beside default. Only --with-users restores users.`;
    return others > 0 ? [remark] : [];
  }
  const damaged = Object.entries(users).filter((user) => user.join().includes('\ufffd'));
  const remark = `Check these users afterwards: ${namesOf(damaged)}. They have the character U+FFFD, which release 0.7.0 saved in place of bytes that are not UTF-8.`;
  return damaged.length > 0 ? [remark] : [];
}

/** Each step can be repeated. @throws AdminError if the backup lacks what is wanted, or if its settings would lock the tool out */
export function* definitionSteps(
  { cluster }: Run,
  nodes: readonly LiveNode[],
  { users, settings }: Definitions,
  { withUsers, withSettings }: WantedDefinitions,
): ClusterTask<Work[]> {
  const lack = (what: string): never =>
    refuse(
      `the backup has no ${what}: it is of an earlier release, or its user could not list them`,
    );
  const steps: Work[] = [];
  if (withSettings)
    steps.push(yield* settingsStep(cluster, nodes, Object.entries(settings ?? lack('settings'))));
  if (withUsers)
    steps.push(yield* usersStep(cluster, nodes, new Map(Object.entries(users ?? lack('users')))));
  return steps;
}

/** A cluster that stores its users and settings passes a change on by itself. */
function reachOf(nodes: readonly LiveNode[]) {
  const storing = nodes.find(storesSettings);
  return storing === undefined
    ? { targets: nodes, set: ['CONFIG', 'SET'], until: ', until they restart' }
    : { targets: [storing], set: SET_STORED, until: '' };
}

function* settingsStep(
  cluster: ClusterAccess,
  nodes: readonly LiveNode[],
  pairs: readonly [string, string][],
): ClusterTask<Work> {
  const { targets, set, until } = reachOf(nodes);
  const warnings = warningsOf(yield* hazardsOf(cluster, nodes, pairs));
  const text = `Give the nodes ${count(pairs.length, 'setting')}${until}: ${pairs.map((pair) => pair.join(' ')).join(', ') || 'none was changed'}`;
  return {
    kind: 'work',
    text: [text, ...warnings.map((warning) => warning.slice(0, -1))].join('. '),
    *run() {
      if (pairs.length === 0) return;
      for (const { id } of targets) yield* cluster.command(id, [[...set, ...pairs.flat()]]);
    },
  };
}

function* usersStep(
  cluster: ClusterAccess,
  nodes: readonly LiveNode[],
  wanted: UserRules,
): ClusterTask<Work> {
  const { targets, until } = reachOf(nodes);
  const [reply] = yield* cluster.command(targets[0].id, [['ACL', 'WHOAMI']]);
  const self = losslessTextOf(reply);
  const present = yield* readUsers(cluster, targets[0]);
  const others = [...wanted].filter(([name]) => name !== self);
  const missing = others.filter(([name]) => !present?.has(name));
  const changed = others.filter(([name, text]) => (present?.get(name) ?? text) !== text);
  const own = wanted.get(self);
  const kept =
    own === undefined || present === null || !maySetUsers(own)
      ? 'keeps its passwords and its rights'
      : `keeps its passwords${own === present.get(self) ? '' : ', and gets its former rights'}`;
  const stays = own?.split(' ').includes('off')
    ? '. It stays on, although the backup has it off'
    : '';
  return {
    kind: 'work',
    // A revoked user or password would come back, so the operator has to see the names.
    text:
      `Give the nodes ${count(wanted.size, 'user')}${until}. These return: ${namesOf(missing)}. ` +
      `These get their former rights and passwords: ${namesOf(changed)}. The user of this command ${kept}${stays}`,
    *run() {
      const ownChanges: [id: string, command: Command][] = [];
      for (const node of targets) {
        const now = yield* readUsers(cluster, node);
        const commands = others
          .filter(([name, text]) => now?.get(name) !== text)
          .map(([name, text]) => setUser(name, text.split(' ')));
        for (let i = 0; i < commands.length; i += USERS_PER_BATCH)
          yield* cluster.command(node.id, commands.slice(i, i + USERS_PER_BATCH));
        const rules = ownRules(own, now?.get(self));
        if (rules !== null) ownChanges.push([node.id, setUser(self, rules)]);
      }
      // The own user comes last, because it may lose the right to list users.
      for (const [id, command] of ownChanges) yield* cluster.command(id, [command]);
    },
  };
}

function namesOf(users: readonly (readonly [string, string])[]): string {
  const shown = users.slice(0, SHOWN_NAMES_MAX).map(([name]) => quotedName(name));
  const more = users.length - shown.length;
  return (shown.join(', ') || 'none') + (more > 0 ? ` and ${more} more` : '');
}

function setUser(name: string, rules: readonly string[]): Command {
  return ['ACL', 'SETUSER', name, 'reset', ...rules].map(losslessArgumentOf);
}

/** The rights of the backup with the present passwords. Null if the user has to stay as it is. */
function ownRules(wanted: string | undefined, present: string | undefined): string[] | null {
  if (wanted === undefined || present === undefined || !maySetUsers(wanted)) return null;
  const isLogin = (rule: string): boolean => /^(on$|off$|nopass$|#)/.test(rule);
  const rights = wanted.split(' ').filter((rule) => !isLogin(rule));
  return [...rights, ...present.split(' ').filter(isLogin)];
}

/** Selectors do not count. */
function maySetUsers(rules: string): boolean {
  const [root] = rules.split(' (');
  const deciding = root.split(' ').filter((rule) => ABOUT_SETUSER.test(rule));
  return deciding.at(-1)?.startsWith('+') ?? false;
}
