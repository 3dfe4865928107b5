// Draws the messages that travel between the nodes. It paints only while one of them moves.
//
// A message takes milliseconds, which nobody can see. So it flies for some real time at least. In slow motion its virtual time
// decides where it is, and when time stops it hangs in the air.

import type { Flight, FlightKind } from '@slotmesh/playground';
import type { Point } from './layout.ts';

/** The colour and the label of each kind. Routine messages have no label. */
export const LOOKS: Readonly<
  Record<FlightKind, { readonly colour: string; readonly label?: string }>
> = {
  ping: { colour: '--accent' },
  pong: { colour: '--shard-1' },
  data: { colour: '--muted' },
  fail: { colour: '--failure', label: 'FAIL' },
  request: { colour: '--warning', label: 'VOTE?' },
  vote: { colour: '--ok', label: 'VOTE' },
  meet: { colour: '--accent', label: 'MEET' },
  update: { colour: '--accent', label: 'UPDATE' },
  publish: { colour: '--muted', label: 'PUBLISH' },
  other: { colour: '--muted' },
};

/** An answer leaves when its question has been seen to arrive. */
const QUESTIONS: Partial<Record<FlightKind, FlightKind>> = { pong: 'ping', vote: 'request' };
const ROUTINE_FLIGHT_MS = 450;
const NEWS_FLIGHT_MS = 800;
/** Routine messages get fewer frames, because they never end. */
const ROUTINE_FRAME_MS = 50;
/** In a quiet cluster, routine messages are shown in waves. Nothing is painted between two waves, which saves most of the CPU. */
const WAVE_MS = 300;
const WAVE_EVERY_MS = 10_000;
/** A message that has just left is drawn this far along its way, clear of its sender. */
const HEAD_START = 0.25;
/** The two directions keep apart, in pixels. */
const LANE = 4;

export interface Surroundings {
  readonly places: ReadonlyMap<string, Point>;
  /** By the name of the CSS variable. */
  readonly colours: ReadonlyMap<string, string>;
  readonly showsRoutine: boolean;
}

interface Shown extends Flight {
  /** Real times. */
  readonly fromMs: number;
  readonly untilMs: number;
  progress: number;
}

export class FlightPainter {
  #surroundings: Surroundings = { places: new Map(), colours: new Map(), showsRoutine: true };
  readonly #canvas: HTMLCanvasElement;
  readonly #clockMs: (realMs: number) => number;
  /** One of each kind on each way, which bounds their number. */
  readonly #shown = new Map<string, Shown>();
  readonly #observers: readonly { disconnect(): void }[];
  #isVisible = true;
  #isScheduled = false;
  #waveFromMs = 0;

  /** `clockMs` gives the virtual time. */
  constructor(canvas: HTMLCanvasElement, clockMs: (realMs: number) => number) {
    this.#canvas = canvas;
    this.#clockMs = clockMs;
    const size = new ResizeObserver(() => {
      canvas.width = canvas.clientWidth * devicePixelRatio;
      canvas.height = canvas.clientHeight * devicePixelRatio;
      this.#wake();
    });
    const sight = new IntersectionObserver((entries) => {
      this.#isVisible = entries.at(-1)?.isIntersecting ?? true;
      this.#wake();
    });
    size.observe(canvas);
    sight.observe(canvas);
    this.#observers = [size, sight];
  }

  /** The flights have left one after the other, within `spanMs` of real time. */
  add(flights: readonly Flight[], spanMs: number, isQuiet: boolean): void {
    const realMs = performance.now();
    const nowMs = this.#clockMs(realMs);
    if (flights.some(({ kind }) => kind === 'ping') && realMs > this.#waveFromMs + WAVE_EVERY_MS) {
      this.#waveFromMs = realMs;
    }
    const isResting = isQuiet && realMs > this.#waveFromMs + WAVE_MS;
    for (const [i, flight] of flights.toSorted((a, b) => a.sentMs - b.sentMs).entries()) {
      const { kind, from, to } = flight;
      const key = `${from} ${to} ${kind}`;
      const earlier = this.#shown.get(key);
      // A step skips time. What has arrived meanwhile is not shown.
      const isSkipped = spanMs === 0 && flight.sentMs + flight.takesMs <= nowMs;
      if (isSkipped || !this.#isWanted(kind) || (isResting && !LOOKS[kind].label)) continue;
      if (earlier !== undefined && earlier.untilMs > realMs && spanMs > 0) continue;
      const question = this.#shown.get(`${to} ${from} ${QUESTIONS[kind]}`);
      const fromMs = Math.max(realMs + (spanMs * i) / flights.length, question?.untilMs ?? 0);
      const untilMs = fromMs + (LOOKS[kind].label ? NEWS_FLIGHT_MS : ROUTINE_FLIGHT_MS);
      this.#shown.set(key, { ...flight, fromMs, untilMs, progress: -1 });
    }
    if (this.#shown.size > 0) this.#wake();
  }

  setSurroundings(surroundings: Surroundings): void {
    this.#surroundings = surroundings;
    this.#wake();
  }

  #wake(delayMs = 0): void {
    if (this.#isScheduled || !this.#isVisible) return;
    this.#isScheduled = true;
    setTimeout(() => requestAnimationFrame(() => this.#frame()), delayMs);
  }

  close(): void {
    this.#isVisible = false;
    for (const observer of this.#observers) observer.disconnect();
  }

  #isWanted(kind: FlightKind): boolean {
    return this.#surroundings.showsRoutine || LOOKS[kind].label !== undefined;
  }

  #frame(): void {
    this.#isScheduled = false;
    const realMs = performance.now();
    const nowMs = this.#clockMs(realMs);
    const context = this.#canvas.getContext('2d') as CanvasRenderingContext2D;
    context.reset();
    context.scale(devicePixelRatio, devicePixelRatio);
    let [isMoving, hasNews] = [false, false];
    for (const [key, flight] of this.#shown) {
      const real = (realMs - flight.fromMs) / (flight.untilMs - flight.fromMs);
      const virtual = (nowMs - flight.sentMs) / Math.max(1, flight.takesMs);
      const progress = Math.min(real, HEAD_START + (1 - HEAD_START) * virtual);
      // A recording can go back to before the message.
      if (progress >= 1 || virtual < 0 || !this.#isWanted(flight.kind)) {
        this.#shown.delete(key);
        continue;
      }
      isMoving ||= progress !== flight.progress;
      hasNews ||= LOOKS[flight.kind].label !== undefined;
      flight.progress = progress;
      if (progress >= 0) this.#draw(context, flight);
    }
    if (isMoving) this.#wake(hasNews ? 0 : ROUTINE_FRAME_MS);
  }

  #draw(context: CanvasRenderingContext2D, { kind, from, to, progress }: Shown): void {
    const { places, colours } = this.#surroundings;
    const [a, b] = [places.get(from), places.get(to)];
    if (a === undefined || b === undefined) return;
    const [width, height] = [this.#canvas.width, this.#canvas.height].map(
      (size) => size / devicePixelRatio / 100,
    );
    const [dx, dy] = [(b.x - a.x) * width, (b.y - a.y) * height];
    const length = Math.hypot(dx, dy) || 1;
    const x = a.x * width + dx * progress - (dy / length) * LANE;
    const y = a.y * height + dy * progress + (dx / length) * LANE;
    const { colour, label } = LOOKS[kind];
    context.fillStyle = context.strokeStyle = colours.get(colour) ?? '';
    // A tail shows the direction.
    context.globalAlpha = 0.3;
    context.lineWidth = label === undefined ? 2.5 : 4;
    context.lineCap = 'round';
    context.beginPath();
    const tail = Math.min(label === undefined ? 20 : 52, length * progress) / length;
    context.moveTo(x - dx * tail, y - dy * tail);
    context.lineTo(x, y);
    context.stroke();
    context.globalAlpha = 1;
    context.beginPath();
    if (label === undefined) {
      context.arc(x, y, kind === 'data' ? 2 : 3.2, 0, 2 * Math.PI);
      context.fill();
      return;
    }
    context.font = '650 10px Inter, sans-serif';
    const size = context.measureText(label).width + 12;
    context.roundRect(x - size / 2, y - 9, size, 18, 9);
    context.fill();
    context.fillStyle = colours.get('--surface') ?? '';
    context.fillText(label, x - size / 2 + 6, y + 3.5);
  }
}
