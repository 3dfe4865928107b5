// The virtual clock in the top bar: stop it, step it, or change its speed.

import type { FlightKind } from '@slotmesh/playground';
import { type Session, useSession } from '../session.ts';

const SPEEDS = [0.005, 0.02, 0.1, 0.5, 1, 3, 10];
const NEWS: readonly FlightKind[] = ['meet', 'fail', 'update', 'request', 'vote', 'publish'];
const MESSAGES: readonly FlightKind[] = [...NEWS, 'ping', 'pong'];

const GLYPHS = {
  play: 'M4.5 2.8v10.4L13 8z',
  pause: 'M5.2 3v10M10.8 3v10',
  step: 'M3.5 3.5v9L10 8zM12.8 3.5v9',
  skip: 'M1.8 4v8L6.5 8zM7.5 4v8l4.7-4zM14.2 4v8',
};

export function TimeControls({ session }: { session: Session }) {
  const { isStopped, speed, time, isCluster } = useSession(session, (state) => ({
    isStopped: state.pace === 'stopped',
    speed: state.speed,
    // Digits that nobody can read would only keep the page painting.
    time: formatClock(state.nowMs, state.pace === 'stopped' || state.speed < 0.5),
    isCluster: state.recording === null,
  }));
  return (
    <fieldset class="pg-time" aria-label="Virtual time">
      <span class="pg-clock" role="timer" aria-label="Virtual time">
        {time}
      </span>
      <GlyphButton
        glyph={isStopped ? 'play' : 'pause'}
        label={isStopped ? 'Run time' : 'Stop time'}
        onClick={() => (isStopped ? session.play() : session.pause())}
      />
      {isCluster && (
        <GlyphButton
          glyph="step"
          label="Step to the next message"
          onClick={() => session.stepTo(MESSAGES)}
        />
      )}
      {isCluster && (
        <GlyphButton
          glyph="skip"
          label="Step to the next message that is no PING or PONG"
          onClick={() => session.stepTo(NEWS)}
        />
      )}
      <select
        class="input"
        aria-label="Speed"
        value={speed}
        onChange={(event) => session.setSpeed(Number(event.currentTarget.value))}
      >
        {[...new Set([...SPEEDS, speed])]
          .sort((a, b) => a - b)
          .map((one) => (
            <option key={one} value={one}>
              {one}×
            </option>
          ))}
      </select>
    </fieldset>
  );
}

function GlyphButton({
  glyph,
  label,
  onClick,
}: {
  glyph: keyof typeof GLYPHS;
  label: string;
  onClick: () => void;
}) {
  return (
    <button
      type="button"
      class={glyph === 'play' ? 'button primary' : 'button'}
      aria-label={label}
      title={label}
      onClick={onClick}
    >
      <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
        <path d={GLYPHS[glyph]} />
      </svg>
    </button>
  );
}

/** `1:05`, or `1:05.250`. */
export function formatClock(ms: number, isExact: boolean): string {
  const seconds = String(Math.floor(ms / 1000) % 60).padStart(2, '0');
  const fraction = isExact ? `.${String(Math.floor(ms) % 1000).padStart(3, '0')}` : '';
  return `${Math.floor(ms / 60_000)}:${seconds}${fraction}`;
}
