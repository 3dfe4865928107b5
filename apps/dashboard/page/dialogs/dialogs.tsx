import { useState } from 'preact/hooks';
import { type ActionProps, Confirmation } from './dialog.tsx';
import { NodeDialog } from './node.tsx';
import { RebalanceDialog } from './rebalance.tsx';
import type { DialogRequest } from './request.ts';

const REBALANCE_CONTROLS = {
  pause: ['Pause', 'The slots in flight are finished first. You can resume the rebalance later.'],
  resume: ['Resume', 'The rest of the plan is carried out.'],
  cancel: ['Cancel', 'The slots that have moved stay with their new owners. The others stay too.'],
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
      const [verb, effect] = REBALANCE_CONTROLS[request.kind];
      const confirm = `${verb} the rebalance`;
      return (
        <Confirmation
          {...props}
          title={`${confirm}?`}
          confirm={confirm}
          action={{ kind: request.kind }}
        >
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
