// Plays a recording of the simulator: the choice of a file, the position, and the events so far.

import { Log } from '../../page/parts/log.tsx';
import { Panel } from '../../page/parts/panel.tsx';
import type { Activity } from '../activity.ts';
import { type Session, useSession } from '../session.ts';
import { formatClock } from './time-controls.tsx';

/** The simulator marks faults and phases, commands of operators, and notices of nodes by their first character. */
const KINDS = new Map([
  ['~', 'error'],
  ['!', 'input'],
]);

interface PlayerProps {
  readonly session: Session;
  readonly file: File | null;
  readonly start: (activity: Activity) => void;
}

export function RecordingPlayer({ session, file, start }: PlayerProps) {
  useSession(session, ({ recording }) => [recording?.seed, recording?.events.at(-1)?.number]);
  const { recording } = session.state;
  const choose = ({ currentTarget: input }: { currentTarget: HTMLInputElement }): void => {
    if (input.files?.[0]) start({ kind: 'recording', file: input.files[0] });
    // The same file can be chosen again.
    input.value = '';
  };
  const opener = (
    <label class="button small pg-opener">
      Open a file…
      <input type="file" class="visually-hidden" onChange={choose} />
    </label>
  );
  const summary = `${file?.name ?? 'Example'}${recording === null ? '' : `, seed ${recording.seed}`}`;
  return (
    <Panel title="Recording" class="pg-recording" summary={summary} tools={opener}>
      <div class="panel-body">
        <Position session={session} />
        {recording?.failure && (
          <p class="note" data-tone="failure">
            The run has failed: {recording.failure}
          </p>
        )}
        <p class="muted">
          Record your own: <code>npm run simulate -- --seed 7 --export run.msgpack</code>. The file
          stays in your browser.
        </p>
      </div>
      <Log label="Events">
        {recording?.events.map(({ number, atMs, node, what, detail }) => (
          <pre key={number} data-kind={KINDS.get(what[0]) ?? 'reply'}>
            <span class="muted">{formatClock(atMs, true)}</span>{' '}
            {[node, what.replace(/^[~!*] /, ''), detail].join(' ').trim()}
          </pre>
        ))}
      </Log>
    </Panel>
  );
}

function Position({ session }: { session: Session }) {
  const [nowMs, durationMs] = useSession(session, (state) => [
    state.nowMs,
    state.recording?.durationMs ?? 0,
  ]);
  return (
    <div class="pg-position">
      <input
        type="range"
        aria-label="Position"
        aria-valuetext={formatClock(nowMs, false)}
        max={Math.ceil(durationMs / 250) * 250}
        step={250}
        value={nowMs}
        disabled={durationMs === 0}
        onInput={(event) => session.seek(event.currentTarget.valueAsNumber)}
      />
      <span class="muted">{formatClock(durationMs, false)}</span>
    </div>
  );
}
