import { useState } from 'preact/hooks';
import { type ActionProps, Confirmation } from './dialog.tsx';
import { NodeDialog } from './node.tsx';
import { RebalanceDialog } from './rebalance.tsx';
import type { DialogRequest } from './request.ts';

const STEERING = {
  pause: ['Pause', 'No more slots move until you resume it.'],
  resume: ['Resume', 'The remaining slots move to their new owners.'],
  cancel: ['Cancel', 'The slots that have moved stay with their new owners. No more slots move.'],
} as const;

export function Dialogs({ request, ...props }: ActionProps & { request: DialogRequest }) {
  switch (request.kind) {
    case 'node':
      return <NodeDialog {...props} id={request.node} />;
    case 'failover':
      return <FailoverDialog {...props} id={request.node} />;
    case 'rebalance':
      return <RebalanceDialog {...props} />;
    default: {
      const [verb, effect] = STEERING[request.kind];
      const { source } = request;
      const confirm = `${verb} the ${source ? 'migration' : 'rebalance'}`;
      const title = source ? `${confirm} from ${props.cluster.nameOf(source)}?` : `${confirm}?`;
      return (
        <Confirmation {...props} title={title} confirm={confirm} action={request}>
          <p>{effect}</p>
        </Confirmation>
      );
    }
  }
}

function FailoverDialog({ id, ...props }: ActionProps & { id: string }) {
  const { cluster } = props;
  const [force, setForce] = useState(false);
  const primary = cluster.shardOf(id)?.primary ?? id;
  const successor = primary === id ? 'Its best replica' : cluster.nameOf(id);
  return (
    <Confirmation
      {...props}
      title={`Fail over ${cluster.nameOf(primary)}?`}
      confirm={force ? 'Force the failover' : 'Fail over'}
      isDangerous={force}
      action={{ kind: 'failover', node: id, force }}
    >
      <p>
        {successor} becomes the primary of the shard.{' '}
        {!force && 'Writes pause until it has caught up, so none is lost.'}
      </p>
      {cluster.isDown(primary) && !force && (
        <p class="note" data-tone="warning">
          The primary is down, so only a forced failover can succeed.
        </p>
      )}
      <label class="choice">
        <input type="checkbox" checked={force} onChange={() => setForce(!force)} />
        <strong>Force</strong>
        <span class="muted">Do not wait for the primary. Its latest writes may be lost.</span>
      </label>
    </Confirmation>
  );
}
