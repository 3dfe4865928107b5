import { UNIX_START_MS, VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { beforeEach, describe, expect, it } from 'vitest';
import { Clocks } from '../../src/runtime/clocks.ts';

describe('Clocks', () => {
  let time: VirtualTime;
  let host: VirtualProcess;
  let clocks: Clocks;

  beforeEach(() => {
    time = new VirtualTime();
    time.advance(5000);
    host = new VirtualProcess(time, UNIX_START_MS - 5000);
    clocks = new Clocks(host);
  });

  /** Both clocks, in milliseconds since the test began. */
  const now = () => [clocks.wallMs() - UNIX_START_MS, clocks.clusterMs() - UNIX_START_MS];

  it('go on between batches of commands', () => {
    expect(now()).toEqual([0, 0]);
    time.advance(5);
    expect(now()).toEqual([5, 5]);
  });

  it('stand still in a batch, and are read anew in the next', () => {
    clocks.beginBatch(1);
    expect(now()).toEqual([0, 0]);
    time.advance(5);
    expect(now()).toEqual([0, 0]);
    expect(clocks.clusterNow()).toBe(UNIX_START_MS + 5);
    clocks.endBatch();
    expect(now()).toEqual([5, 5]);
    clocks.beginBatch(1);
    expect(now()).toEqual([5, 5]);
  });

  it('are read anew in a batch after a command that was timed, because that may have taken long', () => {
    clocks.beginBatch(1);
    now();
    time.advance(5000);
    clocks.monotonicUs();
    expect(now()).toEqual([5000, 5000]);
  });

  it('take the end of a timed command for the start of the next one, but for no other', () => {
    const runFor = (ms: number, isTimed: boolean) => {
      clocks.runs(1);
      const startUs = isTimed ? clocks.startUs() : 0;
      time.advance(ms);
      const tookMs = isTimed ? (clocks.monotonicUs() - startUs) / 1000 : 0;
      clocks.ran(1);
      // What the server does between two commands.
      time.advance(1);
      return tookMs;
    };
    clocks.beginBatch(1000);
    expect([runFor(5, true), runFor(5, true), runFor(5, false), runFor(5, true)]).toEqual([
      ...[5, 6, 0, 5],
    ]);
    clocks.runs(1);
    const outerUs = clocks.startUs();
    time.advance(3);
    expect(clocks.startUs() - outerUs).toBe(4000);
    clocks.endBatch();
    clocks.beginBatch(1000);
    expect(runFor(5, true)).toBe(5);
  });

  it('keep the time of the cluster apart from jumps of the wall clock', () => {
    host.unixStartMs += 86_400_000;
    time.advance(1234);
    expect(now()).toEqual([86_401_234, 1234]);
    host.unixStartMs = 0;
    expect(clocks.clusterNow()).toBe(UNIX_START_MS + 1234);
  });

  it('tell when a batch has taken its time, but not while other processes had the processor', () => {
    let cpuMs = 0;
    host.cpuMs = () => cpuMs;
    const runFor = (ms: number, workedMs: number) => {
      time.advance(ms);
      cpuMs += workedMs;
      clocks.monotonicUs();
      return clocks.isTimeOver;
    };
    clocks.beginBatch(1);
    now();
    expect([runFor(50, 0), runFor(50, 0), runFor(2, 2), clocks.isTimeOver]).toEqual([
      ...[false, false, true, true],
    ]);
    clocks.beginBatch(1);
    expect(clocks.isTimeOver).toBe(false);
    // With a tenth of a CPU, the batch ends after four times its time.
    now();
    expect([1, 2, 3, 4, 5].map(() => runFor(10, 1))).toEqual([false, false, false, false, true]);
  });

  it('tell after one large command that the batch has taken its time', () => {
    clocks.beginBatch(1);
    clocks.runs(200);
    time.advance(2);
    clocks.ran(200);
    expect(clocks.isTimeOver).toBe(true);
  });

  it('tell the wall clock in microseconds, also when it was set', () => {
    let wallMs = 1000;
    let monotonicMs = 7.25;
    const precise = new Clocks({
      wallMs: () => wallMs,
      monotonicMs: () => monotonicMs,
      cpuMs: () => 0,
      soon: () => undefined,
      after: () => ({ cancel: () => undefined }),
    });
    monotonicMs += 0.5;
    expect(precise.wallUs()).toBe(1_000_500);
    wallMs = 50_000;
    expect(precise.wallUs()).toBe(50_000_000);
    monotonicMs += 1.75;
    wallMs += 1;
    expect(precise.wallUs()).toBe(50_001_750);
    expect(precise.monotonicUs()).toBe(9500);
  });
});
