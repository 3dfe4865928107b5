// The nodes, shards, migrations and loads of the view, from a survey and the latest replies of its nodes.

import { durableStateOf, type SurveyedNode } from '@slotmesh/operator';
import type { Info } from '@slotmesh/resp/internal';
import { keyCountOf } from '@slotmesh/slot-migration';
import { numberOf } from '../nodes/replies.ts';
import { rangesOf } from '../view/slot-range.ts';
import type {
  LoadRound,
  MigrationView,
  NodeLoad,
  NodeView,
  ShardView,
  Totals,
} from '../view/view.ts';
import { openMigrationsOf } from './migrations.ts';
import type { NodeWatcher } from './node-watcher.ts';
import { serverNameOf } from './server-name.ts';

/** A surveyed node with the watcher of its address. */
export interface Member extends SurveyedNode {
  /** Null if it has never answered. */
  readonly watcher: NodeWatcher | null;
  readonly configEpoch: number;
  readonly failure: NodeView['failure'];
  /** Unix time. Null if it answers. */
  readonly silentSinceMs: number | null;
}

export type LiveMember = Member & {
  readonly watcher: NodeWatcher;
  readonly report: NonNullable<Member['report']>;
};

export function isLive(member: Member): member is LiveMember {
  return member.report !== null && member.watcher !== null;
}

/** What the tables of all nodes say about each. */
export function opinionsOf(
  nodes: readonly SurveyedNode[],
): Map<string, Pick<Member, 'configEpoch' | 'failure'>> {
  const opinions = new Map<string, Pick<Member, 'configEpoch' | 'failure'>>();
  for (const { id, flags, configEpoch } of nodes.flatMap(
    ({ report }) => report?.view.nodes ?? [],
  )) {
    const known = opinions.get(id);
    const flagged = flags.includes('fail') ? 'fail' : flags.includes('fail?') ? 'pfail' : null;
    opinions.set(id, {
      configEpoch: Math.max(configEpoch, known?.configEpoch ?? 0),
      failure: known?.failure === 'fail' ? 'fail' : (flagged ?? known?.failure ?? null),
    });
  }
  return opinions;
}

export function nodeViewOf(member: Member, members: readonly Member[]): NodeView {
  const durable = isLive(member) && durableStateOf(member.watcher.info, members);
  const { id, name, hostname, primary, configEpoch, failure, watcher, silentSinceMs } = member;
  const address = member.report?.address;
  return {
    id,
    address: name,
    hostname,
    ...(address && { endpoint: { host: address.host, port: address.port } }),
    server: watcher && serverNameOf(watcher.info),
    role: primary === null ? 'primary' : 'replica',
    primary,
    configEpoch,
    failure,
    replication: isLive(member) && primary !== null ? linkStateOf(member.watcher.info) : null,
    silence: silentSinceMs === null ? null : { sinceMs: silentSinceMs, reason: member.silence },
    ...(durable && { durable }),
  };
}

function linkStateOf(info: Info): NodeView['replication'] {
  if (info.get('master_link_status') === 'up') return 'online';
  return info.get('master_sync_in_progress') === '1' ? 'syncing' : 'down';
}

/**
 * The primaries, with the slots that they own. One that has been replaced claims its slots until it learns of that, which may take as
 * long as a partition. The greater config epoch wins, as it will in the cluster.
 */
export function primariesOf(members: readonly Member[]): Member[] {
  const primaries = members.filter(({ primary }) => primary === null);
  return primaries.map((member) => {
    const slots = primaries
      .filter(
        (rival) => rival.configEpoch > member.configEpoch && rival.slots.intersects(member.slots),
      )
      .reduce((left, rival) => left.difference(rival.slots), member.slots);
    return { ...member, slots };
  });
}

export function shardsOf(members: readonly Member[]): ShardView[] {
  const shards = primariesOf(members).map(({ id, slots }) => {
    const replicas = members.filter(({ primary }) => primary === id).map((replica) => replica.id);
    return { primary: id, replicas, slots: rangesOf(slots), slotCount: slots.count };
  });
  return [
    ...shards.filter((one) => one.slotCount > 0),
    ...shards.filter((one) => one.slotCount === 0),
  ];
}

export function migrationsOf(members: readonly Member[]): MigrationView[] {
  return members
    .filter(isLive)
    .filter(({ primary }) => primary === null)
    .flatMap(({ watcher, report }) => [...watcher.migrations, ...openMigrationsOf(report.view)]);
}

export function loadsOf(
  members: readonly Member[],
  atMs: number,
): { readonly round: LoadRound; readonly totals: Totals } {
  const live = members.filter(isLive);
  const nodes = live.map((member) => loadOf(member, live));
  const sum = (loads: readonly NodeLoad[], figure: (load: NodeLoad) => number) =>
    loads.reduce((total, load) => total + figure(load), 0);
  const primaries = nodes.filter((_, i) => live[i].primary === null);
  return {
    round: { atMs, nodes },
    totals: {
      atMs,
      commandsPerSecond: sum(nodes, (load) => load.commandsPerSecond),
      memoryBytes: sum(nodes, (load) => load.memoryBytes),
      connections: sum(nodes, (load) => load.connections),
      keys: sum(primaries, (load) => load.keys),
      latencyMs: Math.max(0, ...nodes.map((load) => load.latencyMs)),
    },
  };
}

function loadOf({ id, primary, watcher }: LiveMember, live: readonly LiveMember[]): NodeLoad {
  const field = (name: string) => numberOf(watcher.info.get(name));
  const written = live.find((one) => one.id === primary)?.watcher.info.get('master_repl_offset');
  return {
    id,
    commandsPerSecond: Math.round(watcher.commandsPerSecond),
    latencyMs: Math.round(100 * watcher.latencyMs) / 100,
    memoryBytes: field('used_memory'),
    memoryBytesMax: field('maxmemory'),
    connections: field('connected_clients'),
    keys: keyCountOf(watcher.info),
    lagBytes:
      written === undefined ? null : Math.max(0, numberOf(written) - field('slave_repl_offset')),
  };
}
