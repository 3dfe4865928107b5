import { readFileSync } from 'node:fs';
import { decode } from '@msgpack/msgpack';
import { optionsOf, RunRecorder, type RunRecording, Simulation } from '@slotmesh/simulator';
import { describe, expect, it } from 'vitest';
import { nodesAt } from '../../simulator/test/recording/nodes-at.ts';
import { Recording, RecordingError } from '../src/index.ts';

let recorder!: RunRecorder;
new Simulation(optionsOf(7, { nodes: 4, faultyMs: 5000 }), {
  observe: (world) => {
    recorder = new RunRecorder(world);
    return recorder.observers();
  },
}).run();
const run = decode(recorder.encode(null)) as RunRecording;

describe('a recording', () => {
  it('shows the recorded nodes and events, forwards and backwards', () => {
    const recording = new Recording(run);
    for (const atMs of [run.simulatedMs, 3000, 4321, 1000]) {
      recording.seek(atMs);
      const { nodes, events, nowMs } = recording.takeFrame();
      expect(nowMs).toBe(atMs);
      expect(nodes).toMatchObject(
        nodesAt(run, atMs).map(({ process, slots, keys, failed }, i) => {
          return { name: `n${i}`, process, slots, keys, failed: failed.map((n) => `n${n}`) };
        }),
      );
      const last = run.events.findLast(([eventMs]) => eventMs <= atMs);
      expect(events.at(-1)).toMatchObject({ atMs: last?.[0], what: last?.[2] });
    }
  });

  it('sends the messages of each view once, and ends with the run', () => {
    const recording = new Recording(run);
    let count = recording.takeFrame().flights.length;
    for (const { atMs } of run.views) {
      recording.seek(atMs);
      count += recording.takeFrame().flights.length;
    }
    expect(count).toBe(run.views.slice(1).flatMap(({ messages }) => messages).length);
    recording.advance(1e9);
    expect(recording.takeFrame().nowMs).toBe(run.simulatedMs);
  });

  it('opens a file that a released simulator has written', () => {
    const file = readFileSync(new URL('version-1.msgpack', import.meta.url));
    const recording = new Recording(decode(file));
    recording.advance(60_000);
    const { seed, nowMs, nodes } = recording.takeFrame();
    expect([seed, nowMs]).toEqual([3, 9992]);
    expect(nodes.map(({ name }) => name)).toEqual(['n0', 'n1', 'n2', 'n3']);
  });

  const [first] = run.views;
  const withNode = (index: number, changes: object) => ({
    ...run,
    views: [{ ...first, nodes: [[index, changes]] }],
  });

  it.each([
    ['no recording of the simulator', null],
    ['no recording of the simulator', { format: 'other' }],
    ['has version 2. The player reads version 1', { ...run, version: 2 }],
    ['simulatedMs is wrong', { ...run, simulatedMs: Number.NaN }],
    ['event 0 is wrong', { ...run, events: [[0, 0, 7, '']] }],
    ['the list of views is wrong', { ...run, views: [] }],
    ['view 0 is wrong', { ...run, views: [null] }],
    ['the time of view 1 is wrong', { ...run, views: [run.views[2], first] }],
    ['a message of view 0 is wrong', { ...run, views: [{ ...first, messages: [[0]] }] }],
    ['address of node 0 is wrong', withNode(0, {})],
    ['failed of node 0 is wrong', withNode(0, { ...first.nodes[0][1], failed: 'all' })],
    ['more than 64 nodes', withNode(1e9, first.nodes[0][1])],
  ])('is refused: %s', (message, value) => {
    expect(() => new Recording(value)).toThrow(RecordingError);
    expect(() => new Recording(value)).toThrow(message);
  });
});
