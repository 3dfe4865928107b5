// Below the picture: what the selected node knows, and what can be done to it.

import type { SceneNode } from '@slotmesh/playground';
import { formatAmount, formatCount, formatSlots } from '../../page/model/format.ts';
import { type Session, useSession } from '../session.ts';
import { isRefusing, rangesOf } from './layout.ts';

interface NodeBarProps {
  readonly session: Session;
  readonly node: SceneNode | undefined;
  readonly nodes: readonly SceneNode[];
}

export function NodeBar({ session, node, nodes }: NodeBarProps) {
  if (node === undefined) return <div class="pg-node-bar" />;
  const { name, suspected, failed, cutFrom } = node;
  const facts = [
    node.address,
    node.slots !== '' && `slots ${formatSlots(rangesOf(node), 2)}`,
    !node.isReplica && `epoch ${node.configEpoch}`,
    formatAmount(node.keys, 'key'),
    isRefusing(node) && 'answers CLUSTERDOWN',
    suspected.length > 0 && `suspects ${suspected.join(' ')}`,
    failed.length > 0 && `counts ${failed.join(' ')} as failed`,
    cutFrom.length > 0 && `cannot reach ${cutFrom.join(' ')}`,
  ];
  return (
    <div class="pg-node-bar">
      <p>
        <strong>Node {name}</strong> <span class="muted">{facts.filter(Boolean).join(' · ')}</span>
      </p>
      {session.state.cluster !== null && (
        <fieldset aria-label={`Node ${name}`}>
          {actionsOf(node, nodes).map(([label, line], i) => (
            // The key is the position, so that the focus stays when Kill becomes Start.
            <button key={i} type="button" class="button" onClick={() => session.enter(line)}>
              {label}
            </button>
          ))}
        </fieldset>
      )}
    </div>
  );
}

/** Labels, and lines of the scenario language. */
function actionsOf(
  { name, process, isReplica, cutFrom }: SceneNode,
  nodes: readonly SceneNode[],
): string[][] {
  const isCutOff = cutFrom.length > 0 && cutFrom.length === nodes.length - 1;
  const network = isCutOff
    ? ['Reconnect', `heal ${name}<>others`]
    : ['Cut off', `cut ${name}<>others`];
  if (process === 'down') return [['Start', `start ${name}`], network];
  return [
    ['Kill', `kill ${name}`],
    process === 'paused' ? ['Resume', `resume ${name}`] : ['Pause', `pause ${name}`],
    ['Restart', `restart ${name}`],
    network,
    ...(isReplica ? [['Promote', `failover ${name}`]] : []),
  ];
}

/** What the load has met, in a corner of the picture. */
export function LoadCounts({ session }: { session: Session }) {
  const load = useSession(session, ({ cluster }) => cluster?.load);
  if (load === undefined || load.acknowledged + load.failed === 0) return null;
  const rows = {
    written: load.acknowledged,
    failed: load.failed,
    lost: load.lost,
    MOVED: load.moved,
    ASK: load.asked,
  };
  return (
    <p class="pg-load">
      {Object.entries(rows).map(([name, count]) => (
        <span key={name}>
          <strong>{formatCount(count)}</strong> {name}{' '}
        </span>
      ))}
    </p>
  );
}
