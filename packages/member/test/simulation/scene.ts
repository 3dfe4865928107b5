// What the scenes share.

import { keySlot } from '@slotmesh/crc16-slots';
import { MemberError } from '../../src/errors.ts';
import { type Machine, type Settings, TIMEOUT_MS, World } from './world.ts';

export const NO_STORE = { store: undefined };

/** Members whose seeds form a ring, at rest. Their warnings and changes of slots until then are forgotten. */
export function formed(count: number, settings: Settings = NO_STORE) {
  const world = new World(1);
  for (let i = 0; i < count; i++) world.add([(i + 1) % count], settings);
  world.settle();
  world.judge.write();
  for (const machine of world.machines)
    machine.events = machine.events.filter(({ kind }) => kind !== 'slots' && kind !== 'warning');
  return world;
}

export function until(world: World, isDone: () => boolean) {
  world.time.advanceUntil(isDone, 30 * TIMEOUT_MS);
  if (!isDone()) throw new Error(`still false: ${isDone}`);
}

export const warningsOf = ({ events }: Machine) =>
  events.flatMap((event) => (event.kind === 'warning' ? event.value.code : []));

export function keyOf({ core }: Machine) {
  for (let i = 0; ; i++) if (core.slots.has(keySlot(`key${i}`))) return `key${i}`;
}

/** `result` becomes the answer, or the code of the error. */
export function request({ core }: Machine, key: string, timeoutMs = 5 * TIMEOUT_MS) {
  const call: { result?: string } = {};
  core.request(Buffer.from(key), Buffer.from('question'), timeoutMs, (result) => {
    call.result = result instanceof MemberError ? result.code : String(Buffer.from(result));
  });
  return call;
}
