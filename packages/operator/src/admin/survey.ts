// Reads the nodes of a cluster into plain data. Plans and findings are pure functions of it.

import { SlotSet } from '@slotmesh/crc16-slots';
import { fieldsOf, type Info, infoOf, textOf } from '@slotmesh/resp/internal';
import {
  type ClusterReply,
  type ClusterTask,
  type ClusterView,
  clusterViewOf,
  MigrationError,
  type NodeAddress,
  openSlotsOf,
  slotsToCount,
} from '@slotmesh/slot-migration';
import {
  addressText,
  briefly,
  type ClusterAccess,
  entryIn,
  errorOf,
  isFailure,
  isReached,
  LIST_LIBRARIES,
  type Libraries,
  type LoadedExtension,
  librariesOf,
  loadedExtensionsOf,
  ownEntryOf,
} from '@slotmesh/slot-migration/internal';
import { AdminError } from './errors.ts';
import { extensionsOf } from './extensions.ts';
import { LIST_USERS, usersOf } from './users.ts';

/** What a node says about itself. */
export interface NodeReport {
  /** Where it has answered. */
  readonly address: NodeAddress;
  readonly view: ClusterView;
  /** The fields of INFO and of CLUSTER INFO. */
  readonly info: Info;
  /** Null if it does not list them. */
  readonly libraries: Libraries | null;
  /**
   * The rules of each user by its name, with hashes of passwords. Null or missing if the node does not list them. In a word that is not
   * UTF-8, each byte above 127 is the unpaired surrogate U+DC00 plus its value.
   */
  readonly users?: ReadonlyMap<string, string> | null;
  /** `cluster-databases`; 1 if the server has no such directive. Null or missing if the node refuses CONFIG GET. */
  readonly databases?: number | null;
  /** The directives that decide whether its shard outlasts a failure. Empty or missing if the node refuses CONFIG GET. */
  readonly settings?: ReadonlyMap<string, string>;
  /** The names of its extensions or modules, and `TYPE@VERSION` for each version that their types read. */
  readonly extensions?: readonly string[];
  /** @internal */
  readonly loadedExtensions?: readonly LoadedExtension[];
  /** Why this primary has not counted its keys, although it answers. */
  readonly stall?: string;
}

/** A node as it describes itself, or else as the others do. */
export interface SurveyedNode {
  readonly id: string;
  /** Its address, for operators. */
  readonly name: string;
  /** The IP address at which other nodes reach it. It stands for the machine, unless the node names that. */
  readonly host: string;
  readonly hostname: string | null;
  readonly port: number;
  /** The id of the primary of a replica. Null for a primary. */
  readonly primary: string | null;
  readonly slots: SlotSet;
  /** Null if it does not answer. */
  readonly report: NodeReport | null;
  /** Why it does not answer. Empty if it does. */
  readonly silence: string;
}

export type LiveNode = SurveyedNode & { readonly report: NodeReport };

export function isLive(node: SurveyedNode): node is LiveNode {
  return node.report !== null;
}

export function replicasOf<T extends SurveyedNode>(nodes: readonly T[], { id }: SurveyedNode): T[] {
  return nodes.filter(({ primary }) => primary === id);
}

/** The items with each key, in their order. */
export function groupBy<T, Key>(items: readonly T[], keyOf: (item: T) => Key): Map<Key, T[]> {
  const groups = new Map<Key, T[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}

/** The primaries that have slots. */
export function ownersOf<T extends SurveyedNode>(nodes: readonly T[]): T[] {
  return nodes.filter(({ primary, slots }) => primary === null && slots.count > 0);
}

/** Whether `observer` has finished its handshake with `node`. */
export function knows(observer: LiveNode, node: Pick<SurveyedNode, 'id'>): boolean {
  return entryIn(observer.report.view, node.id) !== undefined;
}

/** Whether `observer` is in contact with `node` on the bus. */
export function isReachedBy(observer: LiveNode, node: Pick<SurveyedNode, 'id'>): boolean {
  const entry = entryIn(observer.report.view, node.id);
  return entry !== undefined && isReached(entry);
}

/** Whether the node is in the mode in which commands cross slots, and no slot moves. */
export function isSingleShard({ report }: SurveyedNode): boolean {
  return report?.info.get('single_shard') === '1';
}

const SETTINGS = [
  ...['min-replicas-to-write', 'min-replicas-max-lag', 'cluster-replica-no-failover'],
  ...['maxmemory-policy', 'replica-read-only', 'replica-ignore-maxmemory', 'import-mode'],
  ...['slotmesh-durable-eviction', 'slotmesh-disposable', 'slotmesh-preset'],
  ...['appendonly', 'appendfsync', 'no-appendfsync-on-rewrite'],
  ...['slotmesh-password-file', 'slotmesh-password-env'],
];

/** `store` or `cache`. Null if the node has no preset, or does not say. */
export function presetOf({ report }: SurveyedNode): string | null {
  const name = report?.settings?.get('slotmesh-preset') ?? 'none';
  return name === 'none' ? null : name;
}

/** Whether the node runs with `--join`. */
export function hasJoinList({ report }: SurveyedNode): boolean {
  return report?.info.has('join_state') ?? false;
}

/** Whether the node is loading its files, or the snapshot of its primary. */
export function isLoading({ report, silence }: SurveyedNode): boolean {
  return report?.info.get('loading') === '1' || silence.startsWith('LOADING');
}

/** A node learns nothing while it loads, so it still claims the slots that its successor has taken. */
export function isReplaced(node: SurveyedNode, live: readonly LiveNode[]): boolean {
  if (!isLoading(node) || node.slots.count === 0) return false;
  return live.some((other) => !isLoading(other) && other.slots.intersects(node.slots));
}

/** Whether the node has a part of the data of `slotmesh import`, and refuses clients until its cut-over. */
export function isImporting({ report }: SurveyedNode): boolean {
  return report?.info.get('import_active') === '1';
}

/** `min-replicas-to-write`; 0 if it is not known. */
export function replicasMinOf({ report }: LiveNode): number {
  return Number(report.settings?.get('min-replicas-to-write') ?? 0);
}

const REPORT = [
  // Other servers know only the first section.
  ['INFO', 'default', 'slotmesh', 'crossslotstats', 'tls'],
  ['CLUSTER', 'INFO'],
  ['CONFIG', 'GET', 'cluster-databases', 'slotmesh-json', 'slotmesh-bloom', ...SETTINGS],
];
const CLIENT_INFO = ['CLIENT', 'INFO'];

/** All nodes of the cluster: each primary in the order of the slots, followed by its replicas. Users can be megabytes. */
export function* survey(
  cluster: ClusterAccess,
  { withUsers = false }: { readonly withUsers?: boolean } = {},
): ClusterTask<SurveyedNode[]> {
  const commands = [...REPORT, ...(withUsers ? [LIST_USERS] : []), CLIENT_INFO];
  yield* cluster.look();
  const views = [...cluster.allViews.values()];
  const replies = yield* cluster.exchange(views.map(({ self }) => ({ node: self, commands })));
  // A node whose disk or replicas stall holds this reply back, and all others of the same batch.
  const libraries = yield* cluster.exchange(
    views.map(({ self }) => ({ node: self, commands: [LIST_LIBRARIES] })),
  );
  const silences = new Map(cluster.silences);
  const reports = new Map<string, NodeReport>();
  const ips = new Map<string, string>();
  for (const [i, view] of views.entries()) {
    const own = replies.slice(i * commands.length, (i + 1) * commands.length);
    ips.set(view.self, ipOf(cluster.addressOf(view.self), ownEntryOf(view).port, own));
    const error = errorOf(own[0], cluster.nameOf(view.self), REPORT[0]);
    if (error === null)
      reports.set(view.self, reportOf(cluster.addressOf(view.self), view, [libraries[i], ...own]));
    else if (error.isPassing) silences.set(view.self, 'it does not answer INFO');
    else throw error;
  }
  // A new node never learns the slots of a dead primary. So the view with the most slots describes the nodes that do not answer.
  const ranked = views
    .map(({ nodes }) => ({ nodes, count: nodes.reduce((sum, { slots }) => sum + slots.count, 0) }))
    .sort((a, b) => b.count - a.count);
  const entries = groupBy(
    ranked.flatMap(({ nodes }) => nodes),
    ({ id }) => id,
  );
  const claimed = views.reduce((all, view) => all.union(ownEntryOf(view).slots), SlotSet.EMPTY);
  const nodes = [...reports.keys(), ...silences.keys()].flatMap((id): SurveyedNode[] => {
    const known = entries.get(id) ?? [];
    const own = known.find(({ flags }) => flags.includes('myself'));
    const entry = own ?? known[0];
    if (entry === undefined) return [];
    // A node may not know its own address, and `cluster-announce-ip` may be a name.
    const { host, port } = known.find((one) => one !== own && one.host !== '') ?? entry;
    return [
      {
        id,
        name: host === '' ? cluster.nameOf(id) : addressText({ host, port }),
        host: isIp(host) ? host : (ips.get(id) ?? host),
        hostname: entry.hostname ?? (isIp(host) || host === '' ? null : host),
        port,
        primary: entry.primary,
        slots: own?.slots ?? entry.slots.difference(claimed),
        report: reports.get(id) ?? null,
        silence: silences.get(id) ?? '',
      },
    ];
  });
  return inShardOrder(nodes);
}

/** The nodes are not read at one moment, so a slot that changes hands may have two owners or none in one survey. */
const HANDOVER_MS_MAX = 2000;

/** A survey in which every slot is open or has one owner. @throws AdminError `BROKEN_CLUSTER` */
export function* surveyWhole(cluster: ClusterAccess): ClusterTask<SurveyedNode[]> {
  let nodes = yield* survey(cluster);
  for (const startMs = cluster.nowMs; ; nodes = yield* survey(cluster)) {
    const views = nodes.filter(isLive).map(({ report }) => report.view);
    const broken = slotsToCount(views).difference(openSlotsOf(views));
    if (broken.count === 0) return nodes;
    if (cluster.nowMs - startMs >= HANDOVER_MS_MAX) {
      const message = `slots ${briefly(broken)} have no owner that answers, or several. 'check' says what to do`;
      throw new AdminError('BROKEN_CLUSTER', message);
    }
    yield* cluster.wait(HANDOVER_MS_MAX / 8);
  }
}

function inShardOrder(nodes: readonly SurveyedNode[]): SurveyedNode[] {
  const firstSlots = new Map(ownersOf(nodes).map(({ id, slots }) => [id, slots.first]));
  const rank = ({ id, primary }: SurveyedNode): number =>
    2 * (firstSlots.get(primary ?? id) ?? SlotSet.ALL.count) + (primary === null ? 0 : 1);
  return [...nodes].sort(
    (a, b) => rank(a) - rank(b) || Number(a.name > b.name) - Number(a.name < b.name),
  );
}

/** For an operation that needs no survey. Needs a recent look at the cluster. @throws MigrationError `NOT_A_CLUSTER` */
export function* refuseProxy(cluster: ClusterAccess): ClusterTask<void> {
  for (const { self, nodes } of cluster.views.values()) {
    if (nodes.length > 1) continue;
    const [info] = yield* cluster.exchange([{ node: self, commands: [['INFO', 'cluster']] }]);
    requireNode(cluster.addressOf(self), infoOf(info));
  }
}

/** A proxy answers CLUSTER NODES as if it were the only primary. */
function requireNode(address: NodeAddress, info: Info): void {
  if (info.get('cluster_enabled') !== '0') return;
  const message = `${addressText(address)} is a proxy, which hides the nodes of its cluster: give the address of a node`;
  throw new MigrationError('NOT_A_CLUSTER', message);
}

/** `rest` has the reply to CLIENT INFO, and before it that to ACL LIST, if that was sent. */
function reportOf(
  address: NodeAddress,
  view: ClusterView,
  [libraries, info, clusterInfo, config, ...rest]: readonly ClusterReply[],
): NodeReport {
  const fields = infoOf(info, clusterInfo);
  requireNode(address, fields);
  const values = isFailure(config) ? [] : [...fieldsOf(config)];
  const settings = new Map(values.map(([name, value]) => [name, textOf(value)]));
  return {
    address,
    view,
    info: fields,
    libraries: librariesOf(libraries),
    ...(rest.length > 1 && { users: usersOf(rest[0]) }),
    databases: isFailure(config) ? null : Number(settings.get('cluster-databases') || 1),
    settings,
    extensions: extensionsOf(info),
    loadedExtensions: loadedExtensionsOf(info),
  };
}

const INSPECTION = [['CLUSTER', 'NODES'], LIST_LIBRARIES, ...REPORT, LIST_USERS, CLIENT_INFO];

/**
 * The nodes at these addresses, which need not be part of the cluster.
 * @throws MigrationError if one does not answer
 */
export function* inspect(
  cluster: ClusterAccess,
  addresses: readonly NodeAddress[],
): ClusterTask<LiveNode[]> {
  const replies = yield* cluster.send(
    addresses.flatMap((address) => INSPECTION.map((command) => ({ address, command }))),
  );
  return addresses.map((address, i) => {
    const own = replies.slice(i * INSPECTION.length, (i + 1) * INSPECTION.length);
    const name = addressText(address);
    const error = errorOf(own[0], name, INSPECTION[0]) ?? errorOf(own[2], name, INSPECTION[2]);
    if (error !== null) throw error;
    const view = clusterViewOf(textOf(own[0]));
    const { id, hostname = null, port, primary, slots } = ownEntryOf(view);
    const host = ipOf(address, port, own);
    const report = reportOf(address, view, own.slice(1));
    return { id, name, host, hostname, port, primary, slots, report, silence: '' };
  });
}

/**
 * CLUSTER MEET takes no host names. The node itself knows the IP address behind a name, and that behind a forwarded port.
 * The last of its `replies` is that to CLIENT INFO.
 */
function ipOf(address: NodeAddress, ownPort: number, replies: readonly ClusterReply[]): string {
  if (address.port === ownPort && isIp(address.host)) return address.host;
  if (address.port === 0) return '127.0.0.1';
  const client = textOf(replies.at(-1));
  return /\bladdr=\[?(?:::ffff:)?(\S+?)\]?:\d+ /.exec(client)?.[1] ?? address.host;
}

function isIp(host: string): boolean {
  return /^[\d.]+$|:/.test(host);
}
