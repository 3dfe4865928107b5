import { readFileSync } from 'node:fs';
import { decode } from '@msgpack/msgpack';
import { expect, it } from 'vitest';
import { optionsOf, RunRecorder, type RunRecording, Simulation } from '../../src/index.ts';
import { viewNodes } from '../../src/recording.ts';
import { nodesAt } from './nodes-at.ts';

const options = optionsOf(7, { nodes: 5, faultyMs: 10_000 });
let recorder: RunRecorder | undefined;
const simulation = new Simulation(options, {
  observe: (world) => {
    recorder = new RunRecorder(world);
    return recorder.observers();
  },
});
const { hash, simulatedMs } = simulation.run();
const bytes = recorder?.encode(null) ?? new Uint8Array(0);
const recording = decode(bytes) as RunRecording;

it('a recording is read back', () => {
  expect(recording).toMatchObject({
    ...{ format: 'slotmesh-run', version: 1, seed: 7, hash, simulatedMs, failure: null },
    nodeTimeoutMs: options.cluster.nodeTimeoutMs,
  });
  const last = nodesAt(recording, simulatedMs);
  expect(last).toEqual(viewNodes(simulation.world));
  expect(last.filter(({ isReplica }) => !isReplica).every(({ primary }) => primary === null)).toBe(
    true,
  );
  expect(bytes.length).toBeLessThan(1_000_000);
});

it('shows a node that has not started yet as down', () => {
  const { world } = new Simulation(options);
  const { index } = world.createStranger();
  expect(viewNodes(world)[index]).toMatchObject({ id: '', process: 'down', isStranger: true });
});

it('has the phases, the messages, and views four times a second', () => {
  const phases = recording.events.filter(([, , what]) => what === '~ phase');
  expect(phases.map(([, , , detail]) => detail).slice(0, 3)).toEqual([
    ...['faulty', 'healing', 'resting'],
  ]);
  const sent = recording.views.flatMap(({ messages }) => messages);
  expect(new Set(sent.map(([, , kind]) => kind))).toContain('ping');
  const times = recording.views.map(({ atMs }) => atMs);
  const pauses = times.slice(1, -1).map((atMs, i) => atMs - times[i]);
  expect(Math.min(...pauses)).toBeGreaterThanOrEqual(250);
  expect(recording.views.length).toBeGreaterThan(simulatedMs / 500);
});

it('recording a run does not change it', () => {
  expect(new Simulation(options).run().hash).toBe(hash);
});

it('docs/recording.md has every field, and the function that reads the views', () => {
  const textOf = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
  const page = textOf('../../docs/recording.md');
  expect(page).toContain(`\`\`\`ts\n${textOf('nodes-at.ts')}\`\`\``);
  const fields = [recording, recording.views[0], nodesAt(recording, simulatedMs)[0]].flatMap(
    Object.keys,
  );
  expect(fields.filter((field) => !page.includes(`\`${field}\``))).toEqual([]);
});
