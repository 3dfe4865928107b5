// The slots that are moving, whichever tool moves them, and the rebalance that this dashboard runs.

import type { MigrationView, Operation } from '@slotmesh/observer';
import type { ComponentChildren } from 'preact';
import { countSlots, type Tone } from '../model/cluster.ts';
import { formatAge, formatAmount, formatCount, formatSlots } from '../model/format.ts';
import { Route } from '../parts/node-labels.tsx';
import { Empty, Panel, Scroller } from '../parts/panel.tsx';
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
  const tools = (
    <button type="button" class="button" onClick={() => open({ kind: 'rebalance' })}>
      Rebalance
    </button>
  );
  return (
    <Panel title="Migrations" class="migrations" tools={canAct && tools}>
      {rebalance === null && migrations.length === 0 ? (
        <Empty title="No slot is moving">A migration appears here, whichever tool starts it.</Empty>
      ) : (
        <Scroller label="List of migrations">
          <ul>
            {rebalance && (
              <Rebalance operation={rebalance}>
                {canAct && isActive && <Steering isPaused={state === 'paused'} open={open} />}
              </Rebalance>
            )}
            {migrations.map((one) => (
              <Migration
                key={`${one.source} ${one.target} ${one.slots[0]}`}
                migration={one}
                cluster={cluster}
                open={open}
                canAct={canAct && !isActive}
              />
            ))}
          </ul>
        </Scroller>
      )}
    </Panel>
  );
}

function Rebalance({ operation, children }: { operation: Operation; children: ComponentChildren }) {
  const { state, message, progress } = operation;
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
      {children}
    </li>
  );
}

/** Only an atomic migration can be steered at its source. The tool that moves keys one by one must be stopped itself. */
function Migration(props: Omit<ViewProps, 'view'> & { migration: MigrationView }) {
  const { migration, cluster, canAct, open } = props;
  const { source, target, slots, method, keysDone, keysTotal, message } = migration;
  const isMeasured = keysDone !== null && keysTotal !== null;
  const details = [
    `Slot${countSlots(slots) === 1 ? '' : 's'} ${formatSlots(slots, 3)}`,
    method === 'atomic' ? 'atomic' : 'key by key',
    message,
  ];
  return (
    <li data-tone="accent">
      <Route {...{ cluster, source, target }} />
      {isMeasured && <progress aria-label="Keys moved" value={keysDone} max={keysTotal} />}
      <p class="muted">
        <span>{details.filter(Boolean).join(' · ')}</span>
        {isMeasured && (
          <span class="amount">
            {formatCount(keysDone)} of {formatAmount(keysTotal, 'key')}
          </span>
        )}
      </p>
      {canAct && method === 'atomic' && (
        <Steering isPaused={message === 'paused'} source={source} open={open} />
      )}
    </li>
  );
}

/** Without `source`, the buttons steer the dashboard's own rebalance. */
function Steering(props: Pick<ViewProps, 'open'> & { isPaused: boolean; source?: string }) {
  const { isPaused, open, ...subject } = props;
  const button = (kind: 'pause' | 'resume' | 'cancel', label: string) => (
    <button type="button" class="button small" onClick={() => open({ kind, ...subject })}>
      {label}
    </button>
  );
  return (
    <p>
      {isPaused ? button('resume', 'Resume') : button('pause', 'Pause')}
      {button('cancel', 'Cancel')}
    </p>
  );
}
