// Lines of the event log, for the records of a trace.

import { type LogEvent, logLine as lineOf } from '../event-log.ts';
import type { NodeNames } from './names.ts';
import type { TraceRecord } from './trace-sink.ts';

/** @deprecated Use `logEvents`, which reports only what is worth a line. */
export function isTold(record: TraceRecord): boolean {
  if (record.kind === 'input' || record.kind === 'replicationInput') {
    return record.input.kind !== 'tick';
  }
  return record.kind !== 'settle' && record.kind !== 'replicationSettle';
}

/** The event as a line in fixed columns. */
export function logLine(event: LogEvent): string;
/** @deprecated Pass a `LogEvent` of `logEvents`. */
export function logLine(record: TraceRecord, names: NodeNames): string;
export function logLine(event: LogEvent | TraceRecord, names?: NodeNames): string {
  if (!('kind' in event)) return lineOf(event);
  const { kind, atMs, node, ...fields } = event;
  const [what, text] =
    event.kind === 'environment' ? [event.what, event.detail] : [kind, JSON.stringify(fields)];
  return lineOf({ atMs, node, what, detail: () => names?.inText(text) ?? text, isNews: true });
}
