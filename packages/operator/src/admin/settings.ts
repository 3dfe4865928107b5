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
import { hazardsOf, type SettingPairs, warningsOf } from './setting-hazards.ts';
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
import { quotedName } from './users.ts';

/** A change of what a cluster stores for all its nodes. */
export type ConfigRequest = {
  readonly name: 'config';
  /** Values that would stop the store are refused. Otherwise the plan warns of them. @internal */
  readonly isCautious?: boolean;
} & (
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

type StoredKind = 'users' | 'settings';

/** The nodes that do not have the same definitions as the first one. */
function behindOf(live: readonly LiveNode[], kinds: readonly StoredKind[]): LiveNode[] {
  const digestsOf = ({ report }: LiveNode): string =>
    kinds.map((kind) => report.info.get(`cluster_${kind}_digest`)).join();
  return live.filter((node) => !storesSettings(node) || digestsOf(node) !== digestsOf(live[0]));
}

function awaitSpread(
  nodes: readonly SurveyedNode[],
  kinds: readonly StoredKind[] = ['users', 'settings'],
): Step[] {
  const behind = behindOf(nodes.filter(isLive).filter(canStore), kinds);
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
  const odd = oddUsers(live).map(quotedName);
  if (odd.length > 0)
    refuse(
      `the nodes' users differ: ${odd.slice(0, 10).join(', ')}. Make them equal first; 'check' says where they differ`,
    );
}

function* store({ cluster }: Run, nodes: readonly SurveyedNode[]): ClusterTask<Operation> {
  const whenDone = 'the cluster stores its users, functions and settings';
  const replan = function* (): ClusterTask<Stages> {
    let now = yield* survey(cluster);
    if (!now.some(storesSettings)) {
      now = yield* survey(cluster, { withUsers: true });
      requireAlike(now);
    }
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

/** The node that gets a change, and passes it on. @throws AdminError */
function storingNode(nodes: readonly SurveyedNode[]): LiveNode {
  const storing = nodes.filter(isLive).filter(storesSettings);
  return ownersOf(storing).at(0) ?? storing.at(0) ?? refuse(NOT_STORED);
}

/** Sends a command to one node, and waits until the others have the change. @throws AdminError */
function changeStored(
  { cluster }: Run,
  nodes: readonly SurveyedNode[],
  kind: StoredKind,
  text: string,
  command: Command,
): Operation {
  const node = storingNode(nodes);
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
      const waits = awaitSpread(now, [kind]);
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

/** The values that a reset gives. A node of 0.7.0 does not say, and its reset ends the history. */
function* defaultsOf(
  cluster: ClusterAccess,
  { id }: LiveNode,
  names: readonly string[],
): ClusterTask<SettingPairs> {
  const command = ['CLUSTER', 'SETTINGS', 'DEFAULT', ...names];
  const [reply] = yield* cluster.command(id, [command], /^(ERR syntax|NOPERM)/);
  if (Array.isArray(reply)) return names.map((name, i) => [name, textOf(reply[i])]);
  return names.filter((name) => /-history-seconds$/i.test(name)).map((name) => [name, '0']);
}

/** @throws AdminError */
function* changeSettings(
  run: Run,
  nodes: readonly SurveyedNode[],
  request: ConfigRequest & { readonly action: 'set' | 'reset' },
): ClusterTask<Operation> {
  const { cluster } = run;
  const node = storingNode(nodes);
  const isSet = request.action === 'set';
  const names = isSet ? request.pairs.map(([name]) => name) : request.names;
  if (names.length > 0) yield* order(cluster, node, ['CLUSTER', 'SETTINGS', 'CHECK', ...names]);
  const pairs = isSet ? request.pairs : yield* defaultsOf(cluster, node, names);
  const hazards = yield* hazardsOf(cluster, nodes, pairs);
  if (request.isCautious && hazards.outages.length > 0)
    refuse(`that would stop the store: ${hazards.outages.join('; ')}. Add --yes to do it anyway`);
  const list = names.join(', ');
  const text = isSet ? `Set ${list} at all nodes` : `Give ${list} the default at all nodes`;
  const command = isSet
    ? [...SET_STORED, ...pairs.flat()]
    : ['CLUSTER', 'SETTINGS', 'RESET', ...names];
  const operation = changeStored(run, nodes, 'settings', text, command);
  return {
    ...operation,
    remarks: [...(operation.remarks ?? []), ...warningsOf(hazards)],
    needsQuestion: hazards.deletions.length > 0,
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
    return changeStored(run, nodes, 'users', text, [
      'ACL',
      'SETUSER',
      'default',
      ...(isOnly ? ['resetpass'] : []),
      `>${password}`,
    ]);
  }
  return yield* changeSettings(run, nodes, request);
}
