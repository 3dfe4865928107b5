// The shards and their nodes. Narrow screens drop columns; a node's dialog has them all.

import type { LoadRound, NodeLoad, NodeView, ShardView } from '@slotmesh/observer';
import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { type Cluster, membersOf, troubleOf } from '../model/cluster.ts';
import { formatAge, formatAmount, formatBytes, formatSlots } from '../model/format.ts';
import { FIGURES } from '../parts/figures.tsx';
import { Icon } from '../parts/icon.tsx';
import { TroubleBadge } from '../parts/node-labels.tsx';
import { Empty, Panel, Scroller } from '../parts/panel.tsx';
import type { ViewProps } from './props.ts';

/** A longer table scrolls. It gets a filter, and its shards in trouble come first. */
const SHORT_TABLE_NODES_MAX = 16;
/** Commands per second. The nodes of an idle cluster must not look busy. */
const FULL_BAR_COMMANDS_MIN = 100;

export function Nodes(props: ViewProps) {
  const { view, cluster, canAct } = props;
  const [filter, setFilter] = useState('');
  const isLong = view.nodes.length > SHORT_TABLE_NODES_MAX;
  const round = view.loads.at(-1);
  // Updates that bring no new figures leave the table alone. It is the largest part of the page.
  const table = useMemo(() => {
    const shards = isLong ? select(view.shards, filter.trim(), cluster) : view.shards;
    return shards.length === 0 ? (
      <Empty title="No shard matches">Type a slot, or a part of an address or a node id.</Empty>
    ) : (
      <Table {...props} shards={shards} round={round} />
    );
  }, [cluster, round, filter, canAct]);
  return (
    <Panel
      title="Shards and nodes"
      class={isLong ? 'nodes long' : 'nodes'}
      summary={`${formatAmount(cluster.serving.length, 'shard')}, ${formatAmount(view.nodes.length, 'node')}`}
      tools={
        isLong && (
          <input
            class="input"
            type="search"
            aria-label="Filter the shards"
            placeholder="Address, id or slot"
            value={filter}
            onInput={({ currentTarget }) => setFilter(currentTarget.value)}
          />
        )
      }
    >
      {table}
    </Panel>
  );
}

function select(shards: readonly ShardView[], filter: string, cluster: Cluster): ShardView[] {
  const nodesOf = (shard: ShardView) => membersOf(shard).flatMap((id) => cluster.node(id) ?? []);
  const owner = /^\d+$/.test(filter) ? cluster.ownerOf(Number(filter)) : undefined;
  const matches = ({ id, address, hostname }: NodeView) =>
    id.startsWith(filter) || address.includes(filter) || hostname?.includes(filter);
  const rank = (shard: ShardView): number => (nodesOf(shard).some(troubleOf) ? 0 : 1);
  return shards
    .filter((shard) => shard === owner || nodesOf(shard).some(matches))
    .sort((a, b) => rank(a) - rank(b));
}

function Table(props: ViewProps & { shards: readonly ShardView[]; round: LoadRound | undefined }) {
  const { cluster, shards, round, canAct } = props;
  const loads = new Map(round?.nodes.map((load) => [load.id, load]));
  const busiest = Math.max(
    FULL_BAR_COMMANDS_MIN,
    ...[...loads.values()].map((load) => load.commandsPerSecond),
  );
  return (
    <Scroller label="Table of nodes">
      <table>
        <thead>
          <tr>
            <th class="shard">Slots</th>
            <th class="node">Node</th>
            <th class="role">Role</th>
            <th class="number epoch">Epoch</th>
            <th class="number lag">Lag</th>
            {FIGURES.map(({ name, label }) => (
              <th key={name} class={`number ${name}`}>
                {label}
              </th>
            ))}
            {canAct && (
              <th class="action">
                <span class="visually-hidden">Action</span>
              </th>
            )}
          </tr>
        </thead>
        {shards.map((shard) => (
          <tbody key={shard.primary} style={cluster.styleOf(shard.primary)}>
            {membersOf(shard).map((id) => {
              const node = cluster.node(id);
              return (
                node && (
                  <Row key={id} {...{ ...props, shard, node, busiest }} load={loads.get(id)} />
                )
              );
            })}
          </tbody>
        ))}
      </table>
    </Scroller>
  );
}

interface RowProps extends ViewProps {
  readonly shard: ShardView;
  readonly node: NodeView;
  readonly load: NodeLoad | undefined;
  /** The most commands per second of any node. */
  readonly busiest: number;
}

function Row({ view, shard, node, load, busiest, canAct, open }: RowProps) {
  const leads = node.id === shard.primary;
  const { silence } = node;
  const bar = { backgroundSize: `${(100 * (load?.commandsPerSecond ?? 0)) / busiest}% 20px` };
  let cells: ComponentChildren = FIGURES.map(({ name, format }) => (
    <td key={name} class={`number ${name}`} style={name === 'commandsPerSecond' ? bar : undefined}>
      {load ? format(load[name]) : '–'}
    </td>
  ));
  if (silence !== null) {
    cells = (
      <td class="silence" colSpan={FIGURES.length}>
        Silent for {formatAge(view.atMs - silence.sinceMs)}
        <span>: {silence.reason}</span>
      </td>
    );
  }
  return (
    <tr data-silent={silence !== null || undefined}>
      {leads && <ShardCell shard={shard} durable={node.durable} />}
      <th scope="row" class="node">
        {!leads && <Icon name="replica" />}
        <button type="button" onClick={() => open({ kind: 'node', node: node.id })}>
          {node.address}
        </button>
        <TroubleBadge node={node} />
      </th>
      <td class={leads ? 'role' : 'role muted'}>{node.role}</td>
      <td class="number epoch">{node.configEpoch}</td>
      <td class="number lag">{load?.lagBytes == null ? '' : formatBytes(load.lagBytes)}</td>
      {cells}
      {canAct && (
        <td class="action">
          {leads && shard.replicas.length > 0 && (
            <button
              type="button"
              class="button small"
              aria-label={`Fail over ${node.address}`}
              onClick={() => open({ kind: 'failover', node: node.id })}
            >
              Fail over
            </button>
          )}
        </td>
      )}
    </tr>
  );
}

function ShardCell({ shard, durable }: { shard: ShardView; durable: NodeView['durable'] }) {
  const { slots, slotCount, replicas } = shard;
  return (
    <th
      class="shard"
      scope="rowgroup"
      title={formatSlots(slots, 20)}
      rowSpan={1 + replicas.length}
      data-empty={slotCount === 0 || undefined}
    >
      {slotCount === 0 ? 'No slots' : formatSlots(slots.slice(0, 1), 1)}
      {slots.length > 1 && <span class="muted"> +{slots.length - 1}</span>}
      {slotCount > 0 && replicas.length > 0 && (
        <div class="muted">{formatAmount(slotCount, 'slot')}</div>
      )}
      {durable && (
        <div
          class="muted"
          title={`Durable writes, ${formatAmount(durable.members.length, 'member')}`}
        >
          {durable.mode === 'on' ? 'Durable' : 'Starting'} ×{durable.members.length}
        </div>
      )}
    </th>
  );
}
