// One failover as a list of steps. While it runs, the steps that are still to come are listed too.

import type { TimelineEventKind } from '@slotmesh/observer';
import type { ComponentChildren } from 'preact';
import type { Cluster, Tone } from '../model/cluster.ts';
import { type Election, electionsOf, type Failover } from '../model/failovers.ts';
import { formatAmount, formatTime } from '../model/format.ts';
import { Icon } from '../parts/icon.tsx';

/** A replica that cannot win tries again for ever. */
const ELECTIONS_SHOWN = 3;
const VOTERS_NAMED = 4;

interface Step {
  readonly title: string;
  readonly detail?: ComponentChildren;
  readonly tone: Tone;
  /** Undefined if the step has not happened. */
  readonly atMs: number | undefined;
}

const STATES = {
  running: ['warning', 'In progress'],
  done: ['ok', 'Done'],
  abandoned: ['muted', 'No promotion'],
} as const;

interface FailoverCardProps {
  readonly failover: Failover;
  readonly cluster: Cluster;
  readonly nowMs: number;
}

export function FailoverCard({ failover, cluster, nowMs }: FailoverCardProps) {
  const { state, events } = failover;
  const [tone, label] = STATES[state];
  const all = stepsOf(failover, cluster);
  const reached = all.findLastIndex(({ atMs }) => atMs !== undefined);
  const steps = all.filter(
    ({ atMs }, i) => atMs !== undefined || (state === 'running' && i > reached),
  );
  const next = steps.find(({ atMs }) => atMs === undefined);
  const startMs = events[0].atMs;
  const endMs = state === 'running' ? nowMs : (all.at(-1)!.atMs ?? events.at(-1)!.atMs);
  const since = (atMs: number): string => `${(Math.max(0, atMs - startMs) / 1000).toFixed(2)} s`;
  const title = `Failover of ${cluster.nameOf(failover.primary)}`;
  return (
    <article class="failover" data-tone={tone} data-state={state} aria-label={title}>
      <header>
        <h3>{title}</h3>
        <time class="muted">{formatTime(startMs)}</time>
        <span class="badge">
          {label} · {since(endMs)}
        </span>
      </header>
      <ol>
        {steps.map((step) => (
          <li
            key={step.title}
            data-tone={step.tone}
            data-pending={step.atMs === undefined || undefined}
            aria-current={step === next ? 'step' : undefined}
          >
            <span class={step === next ? 'dot pulsing' : 'dot'} />
            <div>
              <strong>{step.title}</strong>
              {step.detail && <div class="muted">{step.detail}</div>}
            </div>
            {step.atMs === undefined ? (
              <span class="visually-hidden">still to come</span>
            ) : (
              <span class="muted">+{since(step.atMs)}</span>
            )}
          </li>
        ))}
      </ol>
    </article>
  );
}

function stepsOf(failover: Failover, cluster: Cluster): Step[] {
  const first = (kind: TimelineEventKind) => failover.events.find((one) => one.kind === kind);
  const [pfail, promoted] = [first('pfail'), first('promoted')];
  const elections = electionsOf(failover).slice(-ELECTIONS_SHOWN);
  const needed = failover.state === 'running' ? cluster.quorum : null;
  const winner = promoted?.node && cluster.nameOf(promoted.node);
  return [
    { title: 'Stops answering', tone: 'failure', atMs: first('silent')?.atMs },
    {
      title: 'Suspected (PFAIL)',
      detail: pfail?.by ? `First by ${cluster.nameOf(pfail.by)}` : 'After the node timeout',
      tone: 'warning',
      atMs: pfail?.atMs,
    },
    {
      title: 'Declared failed (FAIL)',
      detail: 'By a majority of the primaries',
      tone: 'failure',
      atMs: first('fail')?.atMs,
    },
    ...(elections.length === 0
      ? [{ title: 'A replica asks for votes', tone: 'accent', atMs: undefined } as const]
      : elections.map((election) => ({
          title: `${cluster.nameOf(election.candidate)} asks for votes`,
          detail: <Votes {...{ election, needed, cluster }} />,
          tone: 'accent' as const,
          atMs: election.atMs,
        }))),
    {
      title: `${winner ?? 'The winner'} is promoted`,
      detail: promoted?.epoch ? `It serves the slots with epoch ${promoted.epoch}` : undefined,
      tone: 'ok',
      atMs: promoted?.atMs,
    },
  ];
}

/** `needed` is null for a past election: the cluster may have had another size then. */
function Votes(props: { election: Election; needed: number | null; cluster: Cluster }) {
  const { election, needed, cluster } = props;
  const { voters, epoch } = election;
  const named = voters.slice(0, VOTERS_NAMED);
  return (
    <>
      {formatAmount(voters.length, 'vote')} in epoch {epoch}
      {needed !== null && `, ${needed} needed`}
      {needed !== null && <progress aria-label="Votes" value={voters.length} max={needed} />}
      <div class="votes">
        {named.map((voter) => (
          <span class="badge" key={voter}>
            <Icon name="check" />
            {cluster.nameOf(voter)}
          </span>
        ))}
        {voters.length > named.length && `and ${voters.length - named.length} more`}
      </div>
    </>
  );
}
