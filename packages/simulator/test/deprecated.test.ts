// The simulator as a program for fbea207 uses it, and the files that releases wrote.

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { decode } from '@msgpack/msgpack';
import { expect, it, vi } from 'vitest';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import {
  ClusterWorld,
  NodeClock,
  nodeDisk,
  optionsWith,
  REGISTRY,
  RecentRecords,
  RunRecorder,
  type RunRecording,
  replay,
  runSeed,
  Simulation,
  stream,
  TraceReader,
  TraceWriter,
  UNIX_START_MS,
} from '../src/index.ts';

const SMALL = {
  nodes: 3,
  nodeTimeoutMs: 500,
  faultyMs: 0,
  faults: [],
  operators: [],
  workloads: [],
};

function released(file: string): Uint8Array {
  const url = new URL(`../../../scripts/test/released/${file}.gz`, import.meta.url);
  return gunzipSync(readFileSync(url));
}

function traceOf(seed: number, claimedSeed = seed): Uint8Array {
  const pieces: Uint8Array[] = [];
  const options = optionsWith(claimedSeed, SMALL);
  const trace = new TraceWriter({ options, write: (bytes) => pieces.push(bytes) });
  trace.end(runSeed(seed, SMALL, { trace }).hash);
  return Buffer.concat(pieces);
}

it('replays a trace, and finds where another run differs', () => {
  const recent = new RecentRecords(1);
  const { divergence, hash, recordedHash } = replay(traceOf(1), recent);
  expect([divergence, hash]).toEqual([null, recordedHash]);
  expect(recent.lines()).toEqual([expect.stringMatching(/~ phase +over$/)]);
  expect(replay(traceOf(1, 2)).divergence).toMatchObject({ record: expect.any(Number) });
});

it('writes and replays a trace on the command line', () => {
  const directory = testFolder();
  const program = fileURLToPath(new URL('../bin/slotmesh-simulator', import.meta.url));
  const env = { ...process.env, INIT_CWD: directory };
  const run = (line: string) =>
    spawnSync(process.execPath, [program, ...line.split(' ')], { env, encoding: 'utf8' });
  expect(
    run('--seed 1 --nodes 1 --node-timeout 100 --faulty-ms 0 --quiet --trace run').status,
  ).toBe(0);
  expect(run('--replay run --brief').stdout).toMatch(/~ phase.*as recorded/s);
  writeFileSync(`${directory}/wrong`, traceOf(1, 2));
  expect(run('--replay wrong --quiet')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('ANOTHER RUN'),
  });
  expect(run('--replay missing').status).toBe(2);
});

it('knows a trace of another version', () => {
  expect(replay(released('139cf5d6/run.trace'))).toMatchObject({
    isOfOtherVersion: true,
    thrown: null,
  });
});

it('reads a trace of fbea207, and plays it', () => {
  const bytes = released('fbea207/run.trace');
  const reader = new TraceReader(bytes);
  const recent = new RecentRecords(1000);
  for (const record of reader.records()) recent.record(record);
  expect(reader.options).toMatchObject({ seed: 1, nodes: 1 });
  expect(reader.end?.hash).toBe('d8e94a9f446f7590');
  expect(recent.lines()).toContainEqual(expect.stringMatching(/^ +0\.008 +n0 +start/));
  expect(replay(bytes)).toMatchObject({ isOfOtherVersion: true, thrown: null });
});

it('names a fault that only fbea207 had, and the successor of the replay', () => {
  const pieces: Uint8Array[] = [];
  const options = { ...optionsWith(1, SMALL), faults: [{ name: 'tick-storm' }] };
  new TraceWriter({ options, write: (bytes) => pieces.push(bytes) }).end('');
  expect(() => replay(Buffer.concat(pieces))).toThrow(/'tick-storm'.*runSeed or --seed/);
});

it('records runs in the format of the recording that 1ff5c707 wrote', () => {
  let recorder!: RunRecorder;
  new Simulation(optionsWith(1, SMALL), {
    observe: (world) => {
      recorder = new RunRecorder(world);
      return recorder.observers();
    },
  }).run();
  const typesOf = (fields: object) =>
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, typeof value]));
  const formatOf = (bytes: Uint8Array) => {
    const recording = decode(bytes) as RunRecording;
    const { format, version, events, views } = recording;
    const node = views.flatMap(({ nodes }) => nodes)[0][1];
    const message = views.flatMap(({ messages }) => messages)[0];
    return [format, version, [recording, events[0], views[0], node, message].map(typesOf)];
  };
  expect(formatOf(recorder.encode(null))).toMatchObject(formatOf(released('1ff5c707/run.msgpack')));
});

it('has a disk and a clock outside of a world', () => {
  const tasks: (() => void)[] = [];
  const latencyMs = { min: 1, mean: 1 };
  const disk = nodeDisk({ dice: stream(1, 'disk'), latencyMs, after: (_, run) => tasks.push(run) });
  const outcomes: unknown[] = [];
  disk.replace('file', { bytes: () => Uint8Array.of(7) }, (error) => outcomes.push(error));
  for (const task of tasks) task();
  expect([outcomes, disk.read('file')]).toEqual([[null], Uint8Array.of(7)]);
  disk.remove('file');
  expect(disk.read('file')).toBeNull();
  expect(new NodeClock(1.5).read(100)).toBe(UNIX_START_MS + 150);
});

it('gives worlds their older members, or names the successor', () => {
  const options = optionsWith(1, SMALL);
  for (const current of [new Simulation(options).world, new ClusterWorld({ options })]) {
    // biome-ignore lint/suspicious/noExplicitAny: these members have no types
    const world: any = current;
    const [a, b] = [world.addNode(), world.addNode()];
    expect([a.isUp, world.ghost === current.history]).toEqual([true, true]);
    const hold = vi.spyOn(current.network, 'hold');
    world.network.holdReplication(a, b);
    expect(hold.mock.calls[0][2]).toBe('replication');
    expect(() => a.route).toThrow('use request');
    expect(() => world.tell).toThrow('use observe');
  }
  const registry = { ...REGISTRY, disk: nodeDisk };
  expect(() => runSeed(1, SMALL, { registry })).toThrow('use Registry.createWorld');
});
