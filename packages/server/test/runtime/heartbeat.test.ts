import { describe, expect, it } from 'vitest';
import { Heartbeat } from '../../src/runtime/heartbeat.ts';
import { surroundings } from '../support/surroundings.ts';

describe('Heartbeat', () => {
  /** A heartbeat with one listener. */
  function started(idleMs = 500) {
    const { hostTime, guard, time, lines } = surroundings();
    const heartbeat = new Heartbeat(hostTime, guard, () => idleMs);
    let beats = 0;
    const listener = () => void beats++;
    heartbeat.add('beating', listener);
    const beatsIn = (ms: number): number => {
      const before = beats;
      time.advance(ms);
      return beats - before;
    };
    return { heartbeat, listener, beatsIn, time, lines };
  }

  it('beats ten times a second after an event, and twice when nothing has happened for a while', () => {
    const { heartbeat, beatsIn } = started();
    expect(beatsIn(1000)).toBe(10);
    beatsIn(5000);
    expect(beatsIn(10_000)).toBe(20);
    heartbeat.noteEvent();
    // The next beat is not one of those that were far apart.
    expect(beatsIn(1000)).toBe(10);
  });

  it('wakes the process once for all that look at the clock', () => {
    const { heartbeat, beatsIn, time } = started();
    heartbeat.add('beating', () => undefined);
    heartbeat.add('beating', () => undefined);
    expect(beatsIn(300)).toBe(3);
    expect(time.events).toBe(3);
  });

  it('never beats more often than while something happens', () => {
    const { beatsIn } = started(10);
    beatsIn(5000);
    expect(beatsIn(1000)).toBe(10);
  });

  it('stops with its last listener, and goes on with the next', () => {
    const { heartbeat, listener, beatsIn, time } = started();
    heartbeat.remove(listener);
    heartbeat.noteEvent();
    expect(beatsIn(1000)).toBe(0);
    expect(time.nextMs).toBe(Number.POSITIVE_INFINITY);
    heartbeat.add('beating', listener);
    expect(beatsIn(100)).toBe(1);
  });

  it('goes on after a listener has thrown', () => {
    const { heartbeat, beatsIn, lines } = started();
    let beats = 0;
    heartbeat.add('failing', () => {
      beats++;
      throw new Error('a bug');
    });
    heartbeat.add('beating too', () => beats++);
    expect(beatsIn(200)).toBe(2);
    expect(beats).toBe(4);
    expect(lines[0]).toBe('Error while failing, the server goes on: Error: a bug');
  });
});
