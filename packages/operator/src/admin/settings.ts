// `config`: shows the changed settings of a cluster, changes those that it stores, and has it begin to store them.

import { ReplyError } from '@slotmesh/resp';
import { textOf } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import {
  type ClusterAccess,
  type Command,
  errorOf,
  type Run,
} from '@slotmesh/slot-migration/internal';
import { refuse } from './errors.ts';
import { storeCommonFlags } from './founding-flags.ts';
import { requireJoined } from './no-cluster.ts';
import { listOf } from './node-names.ts';
import { callTo, type Operation, type Stages, type Step, send } from './steps.ts';
import {
  groupBy,
  isLive,
  type LiveNode,
  ownersOf,
  presetOf,
  type SurveyedNode,
  survey,
} from './survey.ts';

/** A change of what a cluster stores for all its nodes. */
export type ConfigRequest = { readonly name: 'config' } & (
  | { readonly action: 'store' }
  /** Of the user `default`. With `isOnly` its other passwords end. */
  | { readonly action: 'password'; readonly password: string; readonly isOnly: boolean }
  | { readonly action: 'set'; readonly pairs: readonly (readonly [name: string, value: string])[] }
  | { readonly action: 'reset'; readonly names: readonly string[] }
);

/** A value that differs from the standard, and the nodes that have it. */
export interface Setting {
  readonly name: string;
  readonly value: string;
  readonly isShared: boolean;
  /** `command`, `flag` or `preset`. With `cluster-` before it, the cluster has stored the value. */
  readonly origin: string;
  /** Unix time of a stored value, or else 0. */
  readonly atMs: number;
  readonly nodes: readonly LiveNode[];
}

/** A CONFIG SET for the whole cluster, which refuses directives that belong to each node. */
export const SET_STORED: readonly string[] = ['CONFIG', 'SET', 'slotmesh-scope', 'cluster-only'];
const NOT_STORED = "the cluster does not store its settings. Run 'config ADDRESS store' first";

/** Whether the node's cluster stores its users, functions and settings. */
export function storesSettings({ report }: SurveyedNode): boolean {
  return report?.info.has('cluster_settings_digest') ?? false;
}

/** Whether the node's release can, and its bus is protected. */
export function canStore({ report }: SurveyedNode): boolean {
  return report?.info.get('cluster_settings_storable') === '1';
}

/** In the order of their names. `silent`: the nodes that do not list their settings. */
export function* readSettings(
  cluster: ClusterAccess,
  nodes: readonly LiveNode[],
): ClusterTask<{ settings: Setting[]; silent: LiveNode[] }> {
  const commands = [['CLUSTER', 'SETTINGS', 'LIST']];
  const replies = yield* cluster.exchange(nodes.map(({ id }) => ({ node: id, commands })));
  const rows = replies.flatMap((reply, i) =>
    (Array.isArray(reply) ? reply : []).map((row) => ({
      words: (Array.isArray(row) ? row : []).map((word) => textOf(word)),
      node: nodes[i],
    })),
  );
  const settings = [...groupBy(rows, ({ words }) => JSON.stringify(words)).values()].map(
    (group) => {
      const [name, value, scope, origin, atMs] = group[0].words;
      const holders = group.map(({ node }) => node);
      return {
        name,
        value,
        isShared: scope === 'shared',
        origin,
        atMs: Number(atMs),
        nodes: holders,
      };
    },
  );
  settings.sort((a, b) => Number(a.name > b.name) - Number(a.name < b.name));
  return { settings, silent: nodes.filter((_, i) => !Array.isArray(replies[i])) };
}

/** The shared directives that all these nodes have changed to one value. */
export function commonSettings(settings: readonly Setting[], nodeCount: number): Setting[] {
  const changed = settings.filter(({ isShared, origin }) => isShared && origin !== 'preset');
  return [...groupBy(changed, ({ name, value }) => `${name} ${value}`).values()]
    .filter((group) => group.flatMap(({ nodes }) => nodes).length === nodeCount)
    .map(([first]) => first);
}

/** The nodes that have not saved the same users, functions and settings as the first one. */
function behindOf(live: readonly LiveNode[]): LiveNode[] {
  const digestsOf = ({ report }: LiveNode): string =>
    ['users', 'settings'].map((kind) => report.info.get(`cluster_${kind}_digest`)).join();
  return live.filter((node) => !storesSettings(node) || digestsOf(node) !== digestsOf(live[0]));
}

function awaitSpread(nodes: readonly SurveyedNode[]): Step[] {
  const behind = behindOf(nodes.filter(isLive).filter(canStore));
  const detail = `${listOf(behind)} must get them`;
  return behind.length === 0
    ? []
    : [{ kind: 'wait', text: 'Wait until the nodes have saved the same settings', detail }];
}

/** The node passes it on by the bus. */
function* stepsToStore(cluster: ClusterAccess, live: readonly LiveNode[]): ClusterTask<Stages> {
  if (live.some(storesSettings)) return [awaitSpread(live)];
  const { settings } = yield* readSettings(cluster, live);
  const names = commonSettings(settings, live.length).map(({ name }) => name);
  const text = `Store the users, the functions and the settings${names.length > 0 ? ` (${names.join(', ')})` : ''}`;
  return [[send(text, live[0], ['CLUSTER', 'SETTINGS', 'STORE', ...names])]];
}

/** For `create`. Nodes that have a preset and the same users found a cluster that stores them. */
export function foundingSteps(cluster: ClusterAccess, nodes: readonly LiveNode[]): Stages {
  const isFit = nodes.every((node) => presetOf(node) !== null && canStore(node));
  // Nodes with `--join` do this by themselves.
  if (
    !isFit ||
    nodes.some(({ report }) => report.info.has('join_state')) ||
    oddUsers(nodes).length > 0
  )
    return [];
  if (nodes.some(storesSettings)) return [awaitSpread(nodes)];
  const founders = nodes.map(({ report }) => report.address);
  const step: Step = {
    kind: 'work',
    text: 'Store the users, the functions and the settings',
    *run() {
      const command = ['CLUSTER', 'SETTINGS', 'FOUND'];
      const [reply] = yield* cluster.send([callTo(nodes[0], command)]);
      const error = errorOf(reply, nodes[0].name, command);
      if (error !== null) throw error;
      yield* storeCommonFlags(cluster, founders);
    },
  };
  return [[step]];
}

/** The names of the users that are not the same on all nodes. */
function oddUsers(live: readonly LiveNode[]): string[] {
  const names = new Set(live.flatMap(({ report }) => [...(report.users?.keys() ?? [])]));
  const formOf = (rules = ''): string => {
    const words = rules.split(' ');
    const hashes = words.filter((word) => word.startsWith('#'));
    return [...hashes.sort(), ...words.filter((word) => !hashes.includes(word))].join(' ');
  };
  return [...names].filter(
    (name) => new Set(live.map(({ report }) => formOf(report.users?.get(name)))).size > 1,
  );
}

/** @throws AdminError if the nodes' users would merge into other rights than any node has now */
function requireAlike(nodes: readonly SurveyedNode[]): void {
  const silent = nodes.find((node) => !isLive(node));
  if (silent !== undefined)
    refuse(`${silent.name} does not answer, so its users are unknown: ${silent.silence}`);
  const live = nodes.filter(isLive);
  const older = live.filter(({ report }) => !report.info.has('cluster_settings_storable'));
  if (older.length > 0)
    refuse(
      `${listOf(older)} cannot store users and settings: that needs a later release of slotmesh`,
    );
  const open = live.filter((node) => !canStore(node));
  if (open.length > 0)
    refuse(
      `the bus of ${listOf(open)} is not protected, or cluster-sync-users or cluster-sync-functions is given as no. All nodes need a slotmesh-secret-file, or tls-cluster`,
    );
  const hiding = live.filter(({ report }) => report.users == null);
  if (hiding.length > 0)
    refuse(`${listOf(hiding)} refuses ACL LIST, so the users cannot be compared`);
  const codeOf = ({ report }: LiveNode): string =>
    JSON.stringify([...(report.libraries ?? [])].sort());
  if (new Set(ownersOf(live).map(codeOf)).size > 1) {
    refuse(
      "the primaries' function libraries differ. Make them equal first; 'check' says where they differ",
    );
  }
  const odd = oddUsers(live).map((name) => JSON.stringify(name));
  if (odd.length > 0)
    refuse(
      `the nodes' users differ: ${odd.slice(0, 10).join(', ')}. Make them equal first; 'check' says where they differ`,
    );
}

function* store({ cluster }: Run, nodes: readonly SurveyedNode[]): ClusterTask<Operation> {
  const whenDone = 'the cluster stores its users, functions and settings';
  const replan = function* (): ClusterTask<Stages> {
    const now = yield* survey(cluster);
    if (!now.some(storesSettings)) requireAlike(now);
    return yield* stepsToStore(cluster, now.filter(isLive));
  };
  const stages = yield* replan();
  const live = nodes.filter(isLive);
  const { settings } = yield* readSettings(cluster, live);
  const common = commonSettings(settings, live.length).map(({ name }) => name);
  const left = new Set(
    settings
      .filter((one) => one.isShared && one.origin !== 'preset' && !common.includes(one.name))
      .map(({ name }) => name),
  );
  const remark = `The nodes differ in ${[...left].join(', ')}. Each keeps its value until 'config ADDRESS set' gives one.`;
  return { stages, replan, remarks: left.size > 0 ? [remark] : [], whenDone };
}

/** A node's refusal names the cause. The command itself is none that the operator has typed. */
function* order(
  cluster: ClusterAccess,
  { id, name }: LiveNode,
  command: Command,
): ClusterTask<void> {
  const [reply] = yield* cluster.exchange([{ node: id, commands: [command] }]);
  if (reply instanceof ReplyError && reply.message.startsWith('ERR '))
    refuse(reply.message.slice('ERR '.length));
  const error = errorOf(reply, name, command.slice(0, 2));
  if (error !== null) throw error;
}

/** Sends a command to one node, and waits until the others have the change. `names` are its directives. @throws AdminError */
function* changeStored(
  { cluster }: Run,
  nodes: readonly SurveyedNode[],
  text: string,
  command: Command,
  names: readonly string[] = [],
): ClusterTask<Operation> {
  const storing = nodes.filter(isLive).filter(storesSettings);
  const node = ownersOf(storing).at(0) ?? storing.at(0) ?? refuse(NOT_STORED);
  if (names.length > 0) yield* order(cluster, node, ['CLUSTER', 'SETTINGS', 'CHECK', ...names]);
  let isSent = false;
  const step: Step = {
    kind: 'work',
    text,
    *run() {
      yield* order(cluster, node, command);
      isSent = true;
    },
  };
  const down = nodes.filter((one) => !isLive(one));
  return {
    stages: [[step]],
    *replan() {
      if (!isSent) return [[step]];
      const now = yield* survey(cluster);
      const waits = awaitSpread(now);
      const refusing = now.filter(
        ({ report }) => Number(report?.info.get('cluster_settings_left_out')) > 0,
      );
      if (waits.length === 0 && refusing.length > 0)
        refuse(`${listOf(refusing)} cannot apply a stored setting. Its log has the reason`);
      return [waits];
    },
    remarks: down.length > 0 ? [`${listOf(down)} will get the change when it is back.`] : [],
    whenDone: 'the settings are stored',
  };
}

export function* configure(run: Run, request: ConfigRequest): ClusterTask<Operation> {
  const nodes = yield* survey(run.cluster);
  requireJoined(nodes);
  if (request.action === 'store') return yield* store(run, nodes);
  if (request.action === 'password') {
    const { password, isOnly } = request;
    if (password === '') refuse('the password is empty');
    const text = isOnly
      ? 'Make it the only password of the user default'
      : 'Add the password to the user default';
    return yield* changeStored(run, nodes, text, [
      'ACL',
      'SETUSER',
      'default',
      ...(isOnly ? ['resetpass'] : []),
      `>${password}`,
    ]);
  }
  if (request.action === 'reset') {
    const { names } = request;
    const text = `Give ${names.join(', ')} the default at all nodes`;
    return yield* changeStored(run, nodes, text, ['CLUSTER', 'SETTINGS', 'RESET', ...names], names);
  }
  const names = request.pairs.map(([name]) => name);
  const text = `Set ${names.join(', ')} at all nodes`;
  return yield* changeStored(run, nodes, text, [...SET_STORED, ...request.pairs.flat()], names);
}
