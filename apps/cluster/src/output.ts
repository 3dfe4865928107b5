// What the tool prints: text for people, with a progress line that is rewritten on a terminal, or JSON for programs.

import { printable } from '@slotmesh/connect';
import { SlotSet } from '@slotmesh/crc16-slots';
import type { AdminPlan, SurveyedNode } from '@slotmesh/operator';
import { ReplyError } from '@slotmesh/resp';
import {
  type ClusterReply,
  type MigrationProgress,
  type MigrationResult,
  NoReply,
} from '@slotmesh/slot-migration';
import { type HealthReport, healthLines } from './health-report.ts';

type ToolPlan = Omit<AdminPlan, 'start'>;

/** Receives everything that happens, in this order. */
export interface ToolOutput {
  /** Time between two reports of the progress. */
  readonly intervalMs: number;
  /** Whether keys are copied and not moved. */
  isCopying: boolean;
  health(report: HealthReport): void;
  plan(plan: ToolPlan): void;
  /** A step of the plan begins. */
  step(text: string): void;
  /** A node's reply to `call`. */
  reply(node: SurveyedNode, reply: ClusterReply): void;
  progress(progress: MigrationProgress): void;
  result(result: MigrationResult): void;
  /** The progress of an import, as a text and as facts. It is dropped if the last one is recent. */
  status(text: string, facts: object): void;
  /** The end of an import. */
  ended(text: string, facts: object): void;
  /** A remark, such as what Ctrl-C does. */
  note(text: string): void;
  error(code: string, message: string): void;
}

/** Passes on the progress of a migration, but not more often than the output wants it. */
export function reporter(output: ToolOutput): (progress: MigrationProgress) => void {
  let nextMs = 0;
  return (progress) => {
    if (progress.elapsedMs < nextMs) return;
    nextMs = progress.elapsedMs + output.intervalMs;
    output.progress(progress);
  };
}

/** Returns a function that is true at most once in an interval. */
function pacer(): (intervalMs: number) => boolean {
  let nextMs = 0;
  return (intervalMs) => {
    if (performance.now() < nextMs) return false;
    nextMs = performance.now() + intervalMs;
    return true;
  };
}

/** The part of a stream that is used. */
export interface OutputStream {
  readonly isTTY?: boolean;
  /** The width of the terminal. */
  readonly columns?: number;
  write(text: string): unknown;
}

const CLEAR_LINE = '\r\x1b[K';

/** Lines for people. */
export class TextOutput implements ToolOutput {
  readonly intervalMs: number;
  isCopying = false;
  readonly #out: OutputStream;
  readonly #errors: OutputStream;
  /** Whether the terminal shows a line that will be rewritten. */
  #hasOpenLine = false;
  readonly #isStatusDue = pacer();

  constructor(out: OutputStream, errors: OutputStream) {
    this.#out = out;
    this.#errors = errors;
    this.intervalMs = out.isTTY ? 100 : 5000;
  }

  health(report: HealthReport): void {
    for (const line of healthLines(report)) this.#line(this.#out, line);
  }

  plan({ lines }: ToolPlan): void {
    for (const line of lines) this.#line(this.#out, line);
  }

  step(text: string): void {
    this.#line(this.#out, `> ${text}`);
  }

  /** Every line names its node, for grep. */
  reply({ name }: SurveyedNode, reply: ClusterReply): void {
    for (const line of linesOf(plain(reply))) this.#line(this.#out, `${name}: ${line}`);
  }

  progress(progress: MigrationProgress): void {
    this.#progressLine(progressText(progress, this.isCopying));
  }

  status(text: string): void {
    if (this.#isStatusDue(this.intervalMs)) this.#progressLine(text);
  }

  ended(text: string): void {
    this.#line(this.#out, text);
  }

  #progressLine(line: string): void {
    const { isTTY = false, columns = 80 } = this.#out;
    const text = printable(line);
    // A line that wraps could not be rewritten.
    this.#out.write(isTTY ? `${CLEAR_LINE}${text.slice(0, columns - 1)}` : `${text}\n`);
    this.#hasOpenLine = isTTY;
  }

  result({ outcome, progress }: MigrationResult): void {
    const text = outcome === 'done' ? 'Done' : 'Stopped before the end';
    const counts = progressText({ ...progress, problem: null }, this.isCopying);
    this.#line(this.#out, counts === '' ? `${text}.` : `${text}: ${counts}`);
  }

  note(text: string): void {
    this.#line(this.#errors, text);
  }

  error(_code: string, message: string): void {
    this.#line(this.#errors, `slotmesh-cluster: ${message}`);
  }

  /** Ends the progress line first. */
  #line(stream: OutputStream, text: string): void {
    if (this.#hasOpenLine) this.#out.write(CLEAR_LINE);
    this.#hasOpenLine = false;
    stream.write(`${printable(text)}\n`);
  }
}

/** One object per line, with the kind of the event in `event`. */
export class JsonOutput implements ToolOutput {
  readonly intervalMs = 1000;
  isCopying = false;
  readonly #out: OutputStream;
  readonly #isStatusDue = pacer();

  constructor(out: OutputStream) {
    this.#out = out;
  }

  health(report: HealthReport): void {
    this.#write('info', report);
  }

  plan({ lines, steps }: ToolPlan): void {
    this.#write('plan', { lines, steps });
  }

  step(text: string): void {
    this.#write('step', { text });
  }

  reply({ id, name, primary }: SurveyedNode, reply: ClusterReply): void {
    const role = primary === null ? 'primary' : 'replica';
    this.#write('reply', { address: name, id, role, reply: plain(reply) });
  }

  progress(progress: MigrationProgress): void {
    this.#write('progress', progress);
  }

  result({ outcome, progress }: MigrationResult): void {
    this.#write('result', { outcome, ...progress });
  }

  status(_text: string, facts: object): void {
    if (this.#isStatusDue(this.intervalMs)) this.#write('progress', facts);
  }

  ended(_text: string, facts: object): void {
    this.#write('result', facts);
  }

  note(text: string): void {
    this.#write('note', { text });
  }

  error(code: string, message: string): void {
    this.#write('error', { code, message });
  }

  #write(event: string, facts: object): void {
    const text = JSON.stringify({ event, ...facts }, (_, value: unknown) =>
      value instanceof SlotSet ? String(value) : value,
    );
    this.#out.write(`${printable(text)}\n`);
  }
}

/** `12 of 40 slots, 1500 keys moved, 3200 left, 800 keys/s`. An operation that moves nothing has no counts. */
function progressText(progress: MigrationProgress, isCopying: boolean): string {
  const { slotsDone, slotsLeft, keysDone, keysLeft, keysPerSecond, problem } = progress;
  const slots = slotsDone + slotsLeft;
  const counts =
    `${slotsDone} of ${slots} slots, ${keysDone} keys ${isCopying ? 'copied' : 'moved'}, ` +
    `${keysLeft} left, ${Math.round(keysPerSecond)} keys/s` +
    (progress.keysEvicted ? `, ${progress.keysEvicted} keys evicted` : '');
  const retrying = problem === null ? [] : [`Trying again: ${problem}`];
  return [...(slots + keysDone > 0 ? [counts] : []), ...retrying].join('. ');
}

type Plain = null | boolean | number | string | { readonly error: string } | Plain[];

function plain(reply: ClusterReply): Plain {
  if (reply instanceof NoReply) return { error: `no reply: ${reply.reason}` };
  if (reply instanceof ReplyError) return { error: reply.message };
  if (reply instanceof Uint8Array) return Buffer.from(reply).toString();
  if (Array.isArray(reply)) return reply.map(plain);
  return reply === null || typeof reply === 'number' ? reply : String(reply);
}

function linesOf(value: Plain): string[] {
  if (value === null) return ['(nil)'];
  if (Array.isArray(value)) return value.length === 0 ? ['(empty array)'] : value.flatMap(linesOf);
  if (typeof value === 'object') return [`(error) ${value.error}`];
  return String(value).trimEnd().split(/\r?\n/);
}
