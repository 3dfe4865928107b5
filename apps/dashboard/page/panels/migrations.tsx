// The slots that are moving, whichever tool moves them, and the rebalance that this dashboard runs.

import type { MigrationView, Operation } from '@slotmesh/observer';
import { type Cluster, countSlots, type Tone } from '../model/cluster.ts';
import { formatAge, formatAmount, formatCount, formatSlots } from '../model/format.ts';
import { Route } from '../parts/node-labels.tsx';
import { Empty, Panel } from '../parts/panel.tsx';
import type { ViewProps } from './props.ts';

const STATES: Record<Operation['state'], [Tone, string]> = {
  running: ['accent', 'Running'],
  stopping: ['warning', 'Stopping'],
  paused: ['warning', 'Paused'],
  done: ['ok', 'Done'],
  cancelled: ['muted', 'Cancelled'],
  failed: ['failure', 'Failed'],
};

export function Migrations({ view: { migrations, operation }, cluster, canAct, open }: ViewProps) {
  const rebalance = operation?.kind === 'rebalance' ? operation : null;
  const state = rebalance?.state;
  const isActive = state === 'running' || state === 'stopping' || state === 'paused';
  // The first button stays the same element, so it keeps the focus when its action changes.
  const [kind, label] = !isActive
    ? (['rebalance', 'Rebalance'] as const)
    : state === 'paused'
      ? (['resume', 'Resume'] as const)
      : (['pause', 'Pause'] as const);
  const tools = (
    <>
      <button type="button" class="button" onClick={() => open({ kind })}>
        {label}
      </button>
      {isActive && (
        <button type="button" class="button" onClick={() => open({ kind: 'cancel' })}>
          Cancel
        </button>
      )}
    </>
  );
  return (
    <Panel title="Migrations" class="migrations" tools={canAct && tools}>
      {rebalance === null && migrations.length === 0 ? (
        <Empty title="No slot is moving">A migration appears here, whichever tool starts it.</Empty>
      ) : (
        <ul>
          {rebalance && <Rebalance operation={rebalance} />}
          {migrations.map((one) => (
            <Migration
              key={`${one.source} ${one.target} ${one.slots[0]}`}
              migration={one}
              cluster={cluster}
            />
          ))}
        </ul>
      )}
    </Panel>
  );
}

function Rebalance({ operation: { state, message, progress } }: { operation: Operation }) {
  const [tone, label] = STATES[state];
  const slotCount = progress ? progress.slotsDone + progress.slotsLeft : 0;
  return (
    <li data-tone={tone}>
      <p>
        <strong>Rebalance</strong>
        <span class="badge" role="status">
          {label}
        </span>
        {progress && (
          <span class="amount">
            {formatCount(progress.slotsDone)} of {formatAmount(slotCount, 'slot')}
          </span>
        )}
      </p>
      {progress && <progress aria-label="Slots moved" value={progress.slotsDone} max={slotCount} />}
      <p class="muted">
        <span>{progress?.problem ?? message}</span>
        {progress && (
          <span class="amount">
            {formatAmount(progress.keysDone, 'key')} in {formatAge(progress.elapsedMs)}
          </span>
        )}
      </p>
    </li>
  );
}

function Migration({ migration, cluster }: { migration: MigrationView; cluster: Cluster }) {
  const { source, target, slots, method, keysDone, keysTotal, message } = migration;
  const isMeasured = keysDone !== null && keysTotal !== null;
  const details = [
    `Slot${countSlots(slots) === 1 ? '' : 's'} ${formatSlots(slots, 3)}`,
    method === 'atomic' ? 'atomic' : 'key by key',
    message,
  ];
  return (
    <li data-tone="accent">
      <p>
        <Route {...{ cluster, source, target }} />
        {isMeasured && (
          <span class="amount">
            {formatCount(keysDone)} of {formatAmount(keysTotal, 'key')}
          </span>
        )}
      </p>
      {isMeasured && <progress aria-label="Keys moved" value={keysDone} max={keysTotal} />}
      <p class="muted">{details.filter(Boolean).join(' · ')}</p>
    </li>
  );
}
