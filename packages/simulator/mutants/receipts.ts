// Mutants of receipts and of numbered messages, which S8 to S10 find: docs/recommended.md.

import type { SimulationOptions } from '../src/options.ts';
import type { Mutant, SearchedMutant } from './mutant.ts';
import { CALM_STORE } from './recommended.ts';

const RECORDER = 'commands/src/services/receipts/reply-recorder.ts';
const RECEIPTS = 'commands/src/services/receipts/receipts.ts';
const RULE = 'proxy-core/src/nodes/receipt-rule.ts';
const MESSAGES = 'commands/src/services/messages/numbered-messages.ts';
const FOLLOW = 'replayArrived(session, run, terms[index].after, args)';
const REPLAY = 'this.#subscribers.replay(session, run, from.number)';

/** The proxy's connections break often, and so do these other things. */
function brokenLinks(...others: string[]): Partial<SimulationOptions> {
  const faults = others.map((name) => ({ name, everyMs: 1500, options: {} }));
  return {
    faultyMs: 6000,
    faults: [{ name: 'proxy-links', everyMs: 700, options: {} }, ...faults],
  };
}

const ROWS: readonly Omit<SearchedMutant, 'source' | 'seedsMax'>[] = [
  {
    name: 'receipt-stays-at-primary',
    breaks:
      'A receipt is no part of the unit that the replicas get, so the successor runs the write again.',
    edits: [
      {
        file: RECORDER,
        find: 'this.#send(Sink.file | Sink.replicas);',
        replace: 'this.#send(Sink.file);',
      },
    ],
    options: { incidents: ['crash', 'rollout', 'crash'] },
    foundBy: ['S9'],
    seedsMean: 3,
  },
  {
    name: 'receipt-missing-from-file',
    breaks: 'No receipt reaches an append-only file, so a write runs again after a power failure.',
    edits: [
      {
        file: RECORDER,
        find: 'this.#send(Sink.file | Sink.replicas);',
        replace: 'this.#send(Sink.replicas);',
      },
      {
        file: 'commands/src/services/receipts/notes.ts',
        find: 'return kind !== NoteKind.message;',
        replace: 'return kind !== NoteKind.message && kind !== NoteKind.write;',
      },
    ],
    options: { incidents: ['power-failure', 'power-failure', 'power-failure'] },
    foundBy: ['S9'],
    seedsMean: 3,
  },
  {
    name: 'unknown-link-has-not-run',
    breaks: 'The proxy repeats the writes of a link that a cache has forgotten in an empty start.',
    edits: [
      {
        file: RULE,
        find: 'if (receipts === null) return outcomes;',
        replace: "if (receipts === null) return outcomes.fill('repeat');",
      },
    ],
    options: { cache: true, incidents: Array(4).fill('power-failure') },
    foundBy: ['S9'],
    seedsMean: 3,
  },
  {
    name: 'read-repeats-after-write',
    breaks: 'A read of a broken link is sent again, although a later write of its client has run.',
    edits: [
      {
        file: RULE,
        find: "(overtaken.has(request.lane) && replyOf(request, receipts)) || 'repeat'",
        replace: "'repeat'",
      },
    ],
    options: brokenLinks(),
    foundBy: ['S8', 'S9'],
    seedsMean: 3,
  },
  {
    name: 'old-link-is-not-fenced',
    breaks:
      'A node answers for a broken link and leaves its connection open, so a late write runs beside its repetition.',
    edits: [
      { file: RECEIPTS, find: 'if (former !== undefined) this.#parts.drop(former);', replace: '' },
    ],
    options: brokenLinks(),
    foundBy: ['S9', 'N1', 'N16'],
    seedsMean: 1,
  },
  {
    name: 'resumption-skips-a-message',
    breaks: 'A subscriber resumes one message too late.',
    edits: [
      { file: MESSAGES, find: REPLAY, replace: REPLAY.replace('from.number', 'from.number + 1') },
    ],
    options: brokenLinks(),
    foundBy: ['S10'],
    seedsMean: 3,
  },
  {
    name: 'key-events-without-numbers',
    breaks: 'A subscriber that resumes does not get the key events that it has missed.',
    edits: [
      {
        file: MESSAGES,
        find: 'if (this.numbersEvents && (',
        replace: 'if (text.length < 0 && this.numbersEvents && (',
      },
    ],
    options: { ...brokenLinks(), directives: { 'notify-keyspace-events': 'E$' } },
    foundBy: ['S10'],
    seedsMean: 3,
  },
  {
    name: 'resumption-repeats-a-message',
    breaks: 'A subscriber resumes one message too early.',
    edits: [
      {
        file: 'proxy-core/src/pubsub/message-position.ts',
        find: 'from.number',
        replace: 'Math.max(0, from.number - 1)',
      },
    ],
    options: brokenLinks(),
    foundBy: ['S10'],
    seedsMean: 2,
  },
  {
    name: 'moved-subscriber-begins-anew',
    breaks:
      'A subscriber whose slot has moved does not get the messages that the target had before.',
    edits: [
      { file: MESSAGES, find: FOLLOW, replace: FOLLOW.replace('terms[index].after', 'run.last') },
    ],
    options: {
      ...brokenLinks(),
      voters: 3,
      operators: { actions: ['by-hand'], everyMs: 300, stepMs: 1, interruption: 0 },
    },
    foundBy: ['S10'],
    seedsMean: 8,
  },
];

export const RECEIPTS_AND_MESSAGES: readonly Mutant[] = ROWS.map((row) => ({
  ...row,
  source: 'docs/internals/receipts.md',
  options: { ...CALM_STORE, ...row.options },
  seedsMax: 8 * row.seedsMean,
}));
