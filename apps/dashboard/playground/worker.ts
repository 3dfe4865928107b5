// The worker in which a cluster or a recording lives. It has no timer: each request of the page gets one answer.

import { decode } from '@msgpack/msgpack';
import type { Action, ActionResult } from '@slotmesh/observer';
import {
  type FlightKind,
  type Frame,
  Playground,
  Recording,
  RecordingError,
  type RecordingFrame,
  type Scenario,
} from '@slotmesh/playground';

/** A worker gets one `start` or one `open`, first. */
export type Request =
  | { readonly kind: 'start'; readonly scenario: Scenario }
  | { readonly kind: 'open'; readonly bytes: Uint8Array }
  | { readonly kind: 'enter'; readonly text: string; readonly prompt: string }
  | { readonly kind: 'act'; readonly action: Action }
  | { readonly kind: 'begin-step' }
  | { readonly kind: 'seek'; readonly atMs: number }
  | {
      readonly kind: 'advance';
      readonly forMs: number;
      readonly stopsAt: readonly FlightKind[];
    };

export type Answer =
  | {
      readonly kind: 'cluster';
      readonly frame: Frame;
      readonly isBusy: boolean;
      /** `advance` has stopped for a reason, and not for lack of real time. */
      readonly hasStopped: boolean;
      readonly result: ActionResult | null;
    }
  | { readonly kind: 'recording'; readonly frame: RecordingFrame }
  | { readonly kind: 'error'; readonly message: string };

/** Real time for one `advance`. A slow machine gets less virtual time, and its controls still answer. */
const WORK_MS_MAX = 90;
const SLICE_MS = 50;
/** A list in a damaged file may claim any length. */
const LIST_LENGTH_MAX = 1 << 20;

let subject: Playground | Recording;

self.onmessage = ({ data }: MessageEvent<Request>): void => {
  try {
    postMessage(answer(data));
  } catch (error) {
    postMessage({ kind: 'error', message: (error as Error).message } satisfies Answer);
  }
};

function answer(request: Request): Answer {
  if (request.kind === 'start') subject = new Playground(request.scenario);
  if (request.kind === 'open') subject = new Recording(decodeFile(request.bytes));
  if (subject instanceof Recording) {
    if (request.kind === 'seek') subject.seek(request.atMs);
    if (request.kind === 'advance') subject.advance(request.forMs);
    return { kind: 'recording', frame: subject.takeFrame() };
  }
  if (request.kind === 'enter') subject.enter(request.text, request.prompt);
  if (request.kind === 'begin-step') subject.beginStep();
  const result = request.kind === 'act' ? subject.act(request.action) : null;
  const hasStopped = request.kind === 'advance' && advance(subject, request.forMs, request.stopsAt);
  return {
    kind: 'cluster',
    frame: subject.takeFrame(),
    isBusy: subject.isBusy,
    hasStopped,
    result,
  };
}

/** Returns whether the playground has stopped early by itself. */
function advance(playground: Playground, forMs: number, stopsAt: readonly FlightKind[]): boolean {
  const untilMs = performance.now() + WORK_MS_MAX;
  for (let leftMs = forMs; leftMs > 0 && performance.now() < untilMs; leftMs -= SLICE_MS) {
    if (!playground.advance(Math.min(leftMs, SLICE_MS), stopsAt)) return true;
  }
  return false;
}

function decodeFile(bytes: Uint8Array): unknown {
  try {
    return decode(bytes, { maxArrayLength: LIST_LENGTH_MAX });
  } catch {
    throw new RecordingError('The file is no recording of the simulator, or it is incomplete.');
  }
}
