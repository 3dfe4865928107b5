// The verdict of `check` as the page's headline, and its findings.

import type { Health as HealthView, View } from '@slotmesh/observer';
import { useEffect, useState } from 'preact/hooks';
import { type Cluster, SLOT_COUNT, type Tone } from '../model/cluster.ts';
import { formatAmount, formatCount } from '../model/format.ts';
import { Icon, type IconName } from '../parts/icon.tsx';
import type { ViewProps } from './props.ts';

const FINDINGS_SHOWN = 3;
/** How long after its start a failed failover is still shown. The time line keeps it. */
const FAILED_ACTION_SHOWN_MS = 90_000;

const VERDICTS: Record<HealthView['status'] | 'lost', [Tone, IconName, string]> = {
  ok: ['ok', 'ok', 'The cluster is in order'],
  warning: ['warning', 'warning', 'The cluster needs attention'],
  failure: ['failure', 'failure', 'The cluster is not in order'],
  unreachable: ['failure', 'failure', 'No node answers'],
  connecting: ['muted', 'waiting', 'Connecting to the cluster'],
  lost: ['muted', 'waiting', 'The state of the cluster is unknown'],
};

export function Health({ view, cluster, isLost }: ViewProps & { isLost: boolean }) {
  const [tone, icon, verdict] = VERDICTS[isLost ? 'lost' : view.health.status];
  useEffect(() => {
    document.title = `${verdict} · slotmesh`;
  }, [verdict]);
  return (
    <section class="health" aria-label="Health">
      <div class="verdict" data-tone={tone}>
        <Icon name={icon} />
        <div>
          <h1 aria-live="polite">{verdict}</h1>
          <p class="muted">{isLost ? 'Waiting for the server.' : summaryOf(view, cluster)}</p>
        </div>
      </div>
      <FailoverNote view={view} />
      <Findings findings={[...view.health.findings, ...(view.health.notes ?? [])]} />
    </section>
  );
}

function summaryOf({ health, nodes }: View, cluster: Cluster): string {
  if (health.problem !== null) return health.problem;
  if (nodes.length === 0) return 'Waiting for the first answers.';
  const answering = nodes.filter(({ silence }) => silence === null).length;
  const served = cluster.serving
    .filter(({ primary }) => !cluster.isDown(primary))
    .reduce((sum, { slotCount }) => sum + slotCount, 0);
  const servers = new Set(nodes.flatMap(({ server }) => server ?? []));
  return [
    `${answering} of ${formatAmount(nodes.length, 'node')} answering`,
    `${served === SLOT_COUNT ? 'all' : `${formatCount(served)} of`} 16,384 slots served`,
    ...servers,
  ].join(' · ');
}

function FailoverNote({ view: { operation, atMs } }: { view: View }) {
  if (operation?.kind !== 'failover') return null;
  const hasFailed =
    operation.state === 'failed' && atMs - operation.sinceMs < FAILED_ACTION_SHOWN_MS;
  if (!hasFailed && operation.state !== 'running') return null;
  return (
    <p class="note" data-tone={hasFailed ? 'failure' : 'accent'} role="status">
      {!hasFailed && <strong>Failing over. </strong>}
      {operation.message}
    </p>
  );
}

function Findings({ findings }: Pick<HealthView, 'findings'>) {
  const [showsAll, setShowsAll] = useState(false);
  if (findings.length === 0) return null;
  return (
    <ul class="panel findings" aria-label="Findings">
      {findings.slice(0, showsAll ? undefined : FINDINGS_SHOWN).map((finding) => (
        <li key={finding.message} data-tone={finding.severity}>
          <Icon name={finding.severity} />
          <p>
            <span class="visually-hidden">{finding.severity}: </span>
            <strong>{finding.message}</strong> <span class="muted">{finding.advice}</span>
          </p>
        </li>
      ))}
      {findings.length > FINDINGS_SHOWN && (
        <li>
          <button type="button" class="button small" onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? 'Show fewer' : `Show all ${findings.length} findings`}
          </button>
        </li>
      )}
    </ul>
  );
}
