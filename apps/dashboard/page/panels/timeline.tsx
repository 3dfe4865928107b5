import type { TimelineEvent, TimelineEventKind } from '@slotmesh/observer';
import { useState } from 'preact/hooks';
import type { Tone } from '../model/cluster.ts';
import { timelineOf } from '../model/failovers.ts';
import { formatTime } from '../model/format.ts';
import { Empty, Panel, Scroller } from '../parts/panel.tsx';
import { FailoverCard } from './failover-card.tsx';
import type { ViewProps } from './props.ts';

const ENTRIES_SHOWN = 40;

const TONES: Partial<Record<TimelineEventKind, Tone>> = {
  silent: 'failure',
  fail: 'failure',
  'cluster-down': 'failure',
  pfail: 'warning',
  restarted: 'warning',
  answering: 'ok',
  recovered: 'ok',
  promoted: 'ok',
  'cluster-up': 'ok',
  action: 'accent',
};

export function Timeline({ view, cluster }: ViewProps) {
  const [showsAll, setShowsAll] = useState(false);
  const entries = timelineOf(view.events, cluster, view.atMs);
  return (
    <Panel title="Time line" class="timeline" summary="newest first">
      <p class="visually-hidden" role="status">
        {view.events.findLast(({ kind }) => kind === 'fail' || kind === 'promoted')?.text}
      </p>
      {entries.length === 0 ? (
        <Empty title="Nothing has happened yet">
          Failures, votes and promotions appear here as they happen.
        </Empty>
      ) : (
        <Scroller label="Events">
          <ol>
            {entries.slice(0, showsAll ? undefined : ENTRIES_SHOWN).map((entry) =>
              'events' in entry ? (
                <li key={entry.events[0].id}>
                  <FailoverCard failover={entry} cluster={cluster} nowMs={view.atMs} />
                </li>
              ) : (
                <EventRow key={entry.id} event={entry} />
              ),
            )}
          </ol>
          {entries.length > ENTRIES_SHOWN && (
            <button type="button" class="button small" onClick={() => setShowsAll(!showsAll)}>
              {showsAll ? 'Hide older events' : 'Show older events'}
            </button>
          )}
        </Scroller>
      )}
    </Panel>
  );
}

function EventRow({ event }: { event: TimelineEvent }) {
  return (
    <li class="event" data-tone={TONES[event.kind] ?? 'muted'}>
      <span class="dot" />
      <span>{event.text}</span>
      <time class="muted">{formatTime(event.atMs)}</time>
    </li>
  );
}
