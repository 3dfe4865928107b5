// Checks that a decoded file is a recording of the simulator, as packages/simulator/docs/recording.md describes it.

import type { NodeView, RunRecording } from '@slotmesh/simulator';

/** A picture with more nodes shows nothing. */
const NODES_MAX = 64;

/** A file is no recording, or one that cannot be played. */
export class RecordingError extends Error {
  override readonly name = 'RecordingError';
  readonly code = 'BAD_RECORDING';
}

type Test = (value: unknown) => boolean;

const isText: Test = (value) => typeof value === 'string';
const isFlag: Test = (value) => typeof value === 'boolean';
const isAmount: Test = (value) => Number.isFinite(value) && (value as number) >= 0;
const isIndex: Test = (value) => Number.isInteger(value) && (value as number) >= 0;
const isIndices: Test = (value) =>
  Array.isArray(value) && value.length <= NODES_MAX && value.every(isIndex);
const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;
const isTuple = (value: unknown, ...tests: Test[]): boolean =>
  Array.isArray(value) && tests.every((test, i) => test(value[i]));

/** The fields that a player uses. */
export type RecordedNode = Omit<
  NodeView,
  'id' | 'isStranger' | 'currentEpoch' | 'replicationOffset' | 'links'
>;

const NODE_FIELDS: Record<keyof RecordedNode, Test> = {
  address: isText,
  process: (value) => value === 'up' || value === 'paused' || value === 'down',
  isReplica: isFlag,
  primary: (value) => value === null || isIndex(value),
  slots: (value) => typeof value === 'string' && !/[^\d -]/.test(value),
  configEpoch: isAmount,
  isClusterOk: isFlag,
  suspected: isIndices,
  failed: isIndices,
  keys: isAmount,
  cutFrom: isIndices,
};

function demand(holds: boolean, what: string): asserts holds {
  if (!holds) throw new RecordingError(`The recording is damaged: ${what} is wrong.`);
}

/** Throws a {@link RecordingError} that names the first flaw. */
export function checkRecording(value: unknown): RunRecording {
  if (!isMap(value) || value.format !== 'slotmesh-run') {
    throw new RecordingError('The file is no recording of the simulator.');
  }
  if (value.version !== 1) {
    const version = typeof value.version === 'number' ? `version ${value.version}` : 'no version';
    throw new RecordingError(`The recording has ${version}. The player reads version 1.`);
  }
  const { events, views } = value;
  for (const name of ['seed', 'simulatedMs']) demand(isAmount(value[name]), name);
  demand(value.failure === null || isText(value.failure), 'failure');
  demand(Array.isArray(events), 'the list of events');
  for (const [i, event] of events.entries()) {
    demand(isTuple(event, isAmount, Number.isInteger, isText, isText), `event ${i}`);
  }
  demand(Array.isArray(views) && views.length > 0, 'the list of views');
  const known = new Set<number>();
  for (const [i, view] of views.entries()) {
    demand(isMap(view) && Array.isArray(view.nodes) && Array.isArray(view.messages), `view ${i}`);
    demand(
      isAmount(view.atMs) && (view.atMs as number) >= (views[i - 1]?.atMs ?? 0),
      `the time of view ${i}`,
    );
    const isMessage: Test = (message) => isTuple(message, isIndex, isIndex, isText);
    demand(view.messages.every(isMessage), `a message of view ${i}`);
    for (const entry of view.nodes) {
      demand(isTuple(entry, isIndex, isMap), `a node of view ${i}`);
      checkNode(entry[0], entry[1], known);
    }
  }
  return value as unknown as RunRecording;
}

/** The first changes of a node have all fields. */
function checkNode(index: number, changes: Record<string, unknown>, known: Set<number>): void {
  if (index >= NODES_MAX) {
    throw new RecordingError(
      `The recording has more than ${NODES_MAX} nodes, which is too many to draw.`,
    );
  }
  for (const [name, test] of Object.entries(NODE_FIELDS)) {
    const isKept = known.has(index) && !(name in changes);
    demand(isKept || test(changes[name]), `${name} of node ${index}`);
  }
  known.add(index);
}
