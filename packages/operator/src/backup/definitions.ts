// The users and the shared settings in a backup.

import { textOf } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import {
  type ClusterAccess,
  type Command,
  count,
  type Run,
} from '@slotmesh/slot-migration/internal';
import { refuse } from '../admin/errors.ts';
import { readSettings, SET_STORED, storesSettings } from '../admin/settings.ts';
import type { Step } from '../admin/steps.ts';
import type { LiveNode } from '../admin/survey.ts';
import type { Definitions } from './manifest.ts';

/** Those of one primary. */
export function* readDefinitions(cluster: ClusterAccess, node: LiveNode): ClusterTask<Definitions> {
  const { users, info } = node.report;
  const isOurs = info.has('cluster_settings_storable');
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
  /** `restore` also replaces the users that the backup has. The user that it logs in as keeps its passwords, and others stay. */
  readonly withUsers?: boolean;
  /** `restore` also sets the shared directives that were changed. */
  readonly withSettings?: boolean;
}

/** Each step can be repeated. @throws AdminError if the backup lacks what is wanted */
export function definitionSteps(
  { cluster }: Run,
  nodes: readonly LiveNode[],
  { users, settings }: Definitions,
  { withUsers, withSettings }: WantedDefinitions,
): (Step & { readonly kind: 'work' })[] {
  const storing = nodes.find(storesSettings);
  const targets = storing === undefined ? nodes : [storing];
  const lack = (what: string): never =>
    refuse(
      `the backup has no ${what}: it is of an earlier release, or its user could not list them`,
    );
  const until = storing === undefined ? ', until they restart' : '';
  const steps: (Step & { readonly kind: 'work' })[] = [];
  if (withSettings) {
    const pairs = Object.entries(settings ?? lack('settings'));
    const command = [...(storing ? SET_STORED : ['CONFIG', 'SET']), ...pairs.flat()];
    steps.push({
      kind: 'work',
      text: `Give the nodes ${count(pairs.length, 'setting')}${until}: ${pairs.map((pair) => pair.join(' ')).join(', ') || 'none was changed'}`,
      *run() {
        if (pairs.length > 0) for (const { id } of targets) yield* cluster.command(id, [command]);
      },
    });
  }
  if (withUsers) {
    const wanted = Object.entries(users ?? lack('users'));
    steps.push({
      kind: 'work',
      text: `Give the nodes ${count(wanted.length, 'user')}${until}. ${changesOf(wanted, nodes[0])}. The user of this command keeps its passwords`,
      *run() {
        for (const node of targets) {
          const [self] = yield* cluster.command(node.id, [['ACL', 'WHOAMI']]);
          yield* cluster.command(node.id, userCommands(wanted, textOf(self), node));
        }
      },
    });
  }
  return steps;
}

/** A revoked user or password would come back, so the operator has to see the names. */
function changesOf(users: readonly [string, string][], { report }: LiveNode): string {
  const namesOf = (list: typeof users): string =>
    list.map(([name]) => JSON.stringify(name)).join(', ') || 'none';
  const missing = users.filter(([name]) => !report.users?.has(name));
  const other = users.filter(([name, text]) => (report.users?.get(name) ?? text) !== text);
  return `These return: ${namesOf(missing)}. These get their former rights and passwords: ${namesOf(other)}`;
}

/** The own user comes last, because it may lose the right to change users. */
function userCommands(users: readonly [string, string][], self: string, node: LiveNode): Command[] {
  const isLogin = (rule: string): boolean => rule === 'nopass' || rule.startsWith('#');
  const ownLogins = (node.report.users?.get(self) ?? '').split(' ').filter(isLogin);
  return [...users]
    .sort(([a], [b]) => Number(a === self) - Number(b === self))
    .map(([name, text]) => {
      const rules = text.split(' ');
      const kept =
        name === self ? [...rules.filter((rule) => !isLogin(rule)), ...ownLogins] : rules;
      return ['ACL', 'SETUSER', name, 'reset', ...kept];
    });
}
