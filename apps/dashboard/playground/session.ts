// One cluster or one recording in the page: its worker, its clock, and the state that the panels show.

import { applyUpdate, EMPTY_VIEW, type Update } from '@slotmesh/observer';
import type {
  ConsoleEntry,
  Flight,
  FlightKind,
  Frame,
  RecordingFrame,
  SceneNode,
} from '@slotmesh/playground';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Source } from '../page/source.ts';
import { Engine } from './engine.ts';
import type { Answer, Request } from './worker.ts';

/**
 * - `finishing` runs until the scenario's step and all typed lines have ended. So a scenario runs exactly as its test does.
 * - `seeking` runs as fast as it can, until a message of some kinds leaves.
 */
export type Pace = 'stopped' | 'running' | 'finishing' | 'seeking';

export interface SessionState {
  readonly pace: Pace;
  readonly speed: number;
  readonly nowMs: number;
  /** Null until the first frame. */
  readonly nodes: readonly SceneNode[] | null;
  /** The last frame of a cluster, or of a recording. */
  readonly cluster: Frame | null;
  readonly recording: RecordingFrame | null;
  readonly entries: readonly (ConsoleEntry & { readonly id: number })[];
  /** Why the session has ended. */
  readonly error: string | null;
}

const TICK_MS = 100;
const QUIET_TICK_MS = 250;
/** A tab that was hidden or busy does not catch up. */
const GAP_MS_MAX = 400;
const SEEK_MS_MAX = 20_000;
const ENTRIES_MAX = 300;
/** The cluster counts as quiet this long after the reader's last request. */
const QUIET_AFTER_MS = 8000;

export class Session {
  state: SessionState;
  /** The picture sets this. `spanMs` is the real time over which these messages have left. */
  onFlights: (flights: readonly Flight[], spanMs: number, isQuiet: boolean) => void = () => {};
  readonly #engine = new Engine();
  readonly #listeners = new Set<() => void>();
  readonly #viewers = new Set<(update: Update) => void>();
  #view = EMPTY_VIEW;
  #entryCount = 0;
  #quietFromMs = 0;
  #isLooping = false;
  /** The real time of the last tick, and the fraction of a virtual millisecond that it has left over. */
  #tickMs = 0;
  #owedMs = 0;
  #stopsAt: readonly FlightKind[] = [];
  #seekUntilMs = 0;

  /** For the dashboard. */
  readonly source: Source = {
    subscribe: (onUpdate) => {
      this.#viewers.add(onUpdate);
      onUpdate({ kind: 'whole', view: this.#view });
      return () => this.#viewers.delete(onUpdate);
    },
    act: async (action) => {
      const answer = await this.#ask({ kind: 'act', action });
      // An action needs time.
      this.play();
      const result = answer.kind === 'cluster' ? answer.result : null;
      return result ?? { isAccepted: false, reason: 'the cluster has stopped' };
    },
  };

  /** `first` starts a cluster, or opens a recording. */
  constructor(first: Request | Promise<Request>, pace: Pace) {
    this.state = {
      ...{ pace: 'stopped', speed: 1, nowMs: 0, entries: [], error: null },
      ...{ nodes: null, cluster: null, recording: null },
    };
    Promise.resolve(first).then(
      (request) => this.#ask(request).then(() => this.#setPace(pace)),
      (error: Error) => this.stop(error.message),
    );
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The virtual time between two ticks, with fractions. */
  clockMs(realMs: number): number {
    const { pace, nowMs, speed } = this.state;
    const sinceMs = pace === 'stopped' || pace === 'seeking' ? 0 : realMs - this.#tickMs;
    return nowMs + this.#owedMs + Math.min(Math.max(0, sinceMs), GAP_MS_MAX) * speed;
  }

  play(): void {
    const { cluster, recording, nowMs } = this.state;
    if (recording !== null && nowMs >= recording.durationMs) this.seek(0);
    this.#setPace(cluster?.line && cluster.failure === null ? 'finishing' : 'running');
  }

  pause(): void {
    this.#setPace('stopped');
  }

  setSpeed(speed: number): void {
    this.#set({ speed });
  }

  /** Goes to the next message of one of these kinds, and stops there. */
  stepTo(kinds: readonly FlightKind[]): void {
    this.#stopsAt = kinds;
    this.#seekUntilMs = this.state.nowMs + SEEK_MS_MAX;
    this.#setPace('seeking');
  }

  seek(atMs: number): void {
    // A slider must not jump back until the worker has answered.
    this.#set({ nowMs: atMs });
    void this.#ask({ kind: 'seek', atMs });
  }

  /** Stopped time runs until the lines have ended. */
  async enter(text: string, prompt = 'proxy>'): Promise<void> {
    this.#finish(await this.#ask({ kind: 'enter', text, prompt }));
  }

  async beginStep(): Promise<void> {
    this.pause();
    this.#finish(await this.#ask({ kind: 'begin-step' }));
  }

  clearConsole(): void {
    this.#set({ entries: [] });
  }

  /** Ends the worker, and frees its memory. */
  stop(message: string): void {
    this.#engine.stop(message);
    this.#set({ pace: 'stopped', error: message });
  }

  get #isQuiet(): boolean {
    return performance.now() > this.#quietFromMs;
  }

  get #intervalMs(): number {
    return this.#isQuiet ? QUIET_TICK_MS : TICK_MS;
  }

  #finish(answer: Answer): void {
    if (answer.kind === 'cluster' && answer.isBusy && this.state.pace === 'stopped') {
      this.#setPace('finishing');
    }
  }

  #setPace(pace: Pace): void {
    if (this.state.error !== null || this.state.nodes === null) return;
    this.#set({ pace });
    if (!this.#isLooping) void this.#loop();
  }

  /** One tick is in flight at most, so a slow worker gets no backlog. */
  async #loop(): Promise<void> {
    this.#isLooping = true;
    this.#tickMs = performance.now();
    for (;;) {
      const waitMs =
        this.state.pace === 'seeking' ? 0 : this.#tickMs + this.#intervalMs - performance.now();
      await new Promise((resolve) => setTimeout(resolve, waitMs));
      if (document.hidden) {
        await new Promise((resolve) =>
          document.addEventListener('visibilitychange', resolve, { once: true }),
        );
      }
      if (this.state.pace === 'stopped') break;
      if (await this.#tick()) this.#set({ pace: 'stopped' });
    }
    this.#isLooping = false;
  }

  /** Returns whether the pace has reached its goal. */
  async #tick(): Promise<boolean> {
    const { pace, speed, nowMs } = this.state;
    const realMs = performance.now();
    const dueMs = this.#owedMs + Math.min(realMs - this.#tickMs, GAP_MS_MAX) * speed;
    const isSeeking = pace === 'seeking';
    const forMs = isSeeking ? this.#seekUntilMs - nowMs : Math.floor(dueMs);
    const stopsAt = isSeeking ? this.#stopsAt : [];
    const answer = await this.#ask(
      { kind: 'advance', forMs, stopsAt },
      isSeeking ? 0 : this.#intervalMs,
    );
    this.#tickMs = realMs;
    this.#owedMs = isSeeking ? 0 : dueMs % 1;
    if (answer.kind === 'error' || this.state.pace !== pace) return false;
    if (answer.kind === 'recording') return answer.frame.nowMs >= answer.frame.durationMs;
    if (isSeeking) return answer.hasStopped || answer.frame.nowMs >= this.#seekUntilMs;
    return pace === 'finishing' && !answer.isBusy;
  }

  async #ask(request: Request, spanMs = 0): Promise<Answer> {
    const answer = await this.#engine.ask(request);
    if (answer.kind === 'error') {
      this.stop(answer.message);
      return answer;
    }
    const { nowMs, nodes, flights } = answer.frame;
    const change =
      answer.kind === 'recording' ? { recording: answer.frame } : this.#take(answer.frame);
    this.#set({ ...change, nowMs, nodes });
    const { pace, speed, recording } = this.state;
    const isAttended =
      request.kind !== 'advance' || pace !== 'running' || speed !== 1 || recording !== null;
    if (isAttended) this.#quietFromMs = performance.now() + QUIET_AFTER_MS;
    this.onFlights(flights, spanMs, this.#isQuiet);
    return answer;
  }

  #take(frame: Frame): Partial<SessionState> {
    const { cluster, entries, speed } = this.state;
    for (const update of frame.updates) {
      this.#view = applyUpdate(this.#view, update);
      for (const viewer of this.#viewers) viewer(update);
    }
    const added = frame.entries.map((entry) => ({ ...entry, id: this.#entryCount++ }));
    return {
      cluster: frame,
      entries: added.length === 0 ? entries : [...entries, ...added].slice(-ENTRIES_MAX),
      // The reader's choice holds until the scenario asks for another speed.
      speed: frame.speed === (cluster?.speed ?? 1) ? speed : frame.speed,
    };
  }

  #set(change: Partial<SessionState>): void {
    this.state = { ...this.state, ...change };
    for (const listener of this.#listeners) listener();
  }
}

/** A part of the state. The component is drawn again only when that part has another value, so an idle cluster costs little. */
export function useSession<T>(session: Session, select: (state: SessionState) => T): T {
  const [, setSeen] = useState('');
  useLayoutEffect(() => {
    const look = (): void => setSeen(JSON.stringify(select(session.state)));
    look();
    return session.subscribe(look);
  });
  return select(session.state);
}
