import { formatAge, formatBytes, formatSlots } from '../model/format.ts';
import type { ViewProps } from '../panels/props.ts';
import { Figures } from '../parts/figures.tsx';
import { TroubleBadge } from '../parts/node-labels.tsx';
import { Dialog } from './dialog.tsx';

/** Everything about one node, with the history of its figures. */
export function NodeDialog({ view, cluster, canAct, open, id }: ViewProps & { id: string }) {
  const [node, shard] = [cluster.node(id), cluster.shardOf(id)];
  const frame = { title: cluster.nameOf(id), dismiss: 'Close', isWide: true, open };
  if (node === undefined) return <Dialog {...frame}>This node has left the cluster.</Dialog>;

  const samples = view.loads.map(({ nodes }) => nodes.find((load) => load.id === id));
  const load = samples.at(-1);
  const { durable } = node;
  const facts = Object.entries({
    Role: (
      <>
        {node.primary === null ? node.role : `replica of ${cluster.nameOf(node.primary)}`}{' '}
        <TroubleBadge node={node} />
      </>
    ),
    Slots: formatSlots(shard?.slots ?? [], 12) || 'none',
    'Config epoch': `${node.configEpoch}`,
    Lag: load?.lagBytes != null && formatBytes(load.lagBytes),
    'Durable writes': durable && `${durable.mode}, ${durable.role}`,
    Members: durable?.members.map((member) => cluster.nameOf(member)).join(', '),
    'Waiting replies': node.primary === null && durable && `${durable.waitingReplies}`,
    'Memory limit': load && (load.memoryBytesMax > 0 ? formatBytes(load.memoryBytesMax) : 'none'),
    Server: node.server,
    'Host name': node.hostname,
    'Node id': <code>{id}</code>,
  }).filter(([, value]) => value);
  const button = canAct && shard !== undefined && shard.replicas.length > 0 && (
    <button type="button" class="button" onClick={() => open({ kind: 'failover', node: id })}>
      {node.role === 'primary' ? 'Fail over' : 'Promote'}
    </button>
  );
  return (
    <Dialog {...frame} button={button}>
      {node.silence && (
        <p class="note" data-tone="failure">
          Silent for {formatAge(view.atMs - node.silence.sinceMs)}: {node.silence.reason}
        </p>
      )}
      {durable?.stall && (
        <p class="note" data-tone={durable.isDown ? 'failure' : 'warning'}>
          {durable.stall}.
        </p>
      )}
      <div class="panel">
        <Figures timesMs={view.loads.map(({ atMs }) => atMs)} samples={samples} />
      </div>
      <dl class="facts">
        {facts.map(([name, value]) => (
          <div key={name}>
            <dt class="muted">{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </Dialog>
  );
}
