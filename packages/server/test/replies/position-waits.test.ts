import { expect, it } from 'vitest';
import { PositionWaits } from '../../src/replies/position-waits.ts';

/** A barrier that holds replies at positions 1, 2 and 3. Only the reply at 2 shows the state; the others acknowledge a change. */
function barrier() {
  const held = new PositionWaits();
  const events: string[] = [];
  const hold = (position: number, hasChanged: boolean, then: () => void = () => undefined) => {
    const release = (): void => {
      events.push(`${position} released`);
      then();
    };
    held.hold({ release, refuse: () => events.push(`${position} refused`) }, position, hasChanged);
  };
  hold(3, true);
  hold(1, true);
  hold(2, false);
  return { held, events, hold };
}

it('releases each reply once, when its position is saved', () => {
  const { held, events } = barrier();
  held.saved(0);
  expect(events).toEqual([]);
  held.saved(2);
  expect(events).toEqual(['1 released', '2 released']);
  held.saved(5);
  held.saved(5);
  expect(events).toEqual(['1 released', '2 released', '3 released']);
});

it('refuses what acknowledges a change when nothing can be saved, and shows the state', () => {
  const { held, events } = barrier();
  held.failed();
  expect(events).toEqual(['3 refused', '1 refused', '2 released']);
  held.saved(5);
  expect(events).toHaveLength(3);
});

it('takes new replies while it releases others', () => {
  const { held, events, hold } = barrier();
  hold(4, true, () => hold(6, true));
  held.saved(4);
  expect(events).toHaveLength(4);
  held.saved(6);
  expect(events.at(-1)).toBe('6 released');
});
