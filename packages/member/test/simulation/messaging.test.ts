import { keySlot } from '@slotmesh/crc16-slots';
import { expect, it, vi } from 'vitest';
import { Mesh } from '../../src/mesh.ts';
import type { Handler } from '../../src/messaging/responder.ts';
import { formed, keyOf, NO_STORE, request, until, warningsOf } from './scene.ts';
import { type Machine, TIMEOUT_MS } from './world.ts';

const CHANNEL = Buffer.from('news');
const MIB = 1024 * 1024;

const sizesAt = ({ events }: Machine) =>
  events.flatMap((event) => (event.kind === 'message' ? event.data.length : []));

/** Three members whose handlers answer when the test says so. */
function withHandlers() {
  const runs: (() => void)[] = [];
  const handler: Handler = (_, done) => runs.push(() => done(Buffer.from('answer')));
  const world = formed(3, { ...NO_STORE, handler });
  const [caller, owner] = world.machines;
  return { world, caller, owner, key: keyOf(owner), runs };
}

it('messages of any size arrive once and in order, while links break', () => {
  const world = formed(2);
  const [a, b] = world.machines;
  const sizes = Array.from({ length: 300 }, (_, i) => (i % 50 === 0 ? MIB + i : i * 7));
  for (const [i, size] of sizes.entries()) {
    a.core.publish(CHANNEL, new Uint8Array(size), b.id);
    if (i % 60 === 0)
      for (const one of [...world.network.sockets]) world.network.break(one, [one, one.peer]);
    world.time.advance(10);
  }
  until(world, () => a.core.post.isDrained());
  expect(sizesAt(b)).toEqual(sizes);
});

it('a publisher waits for a paused member, but not for one that stays out of reach', () => {
  const world = formed(3);
  const [a, b] = world.machines;
  const resume = vi.fn();
  b.process.pause();
  a.core.publish(CHANNEL, new Uint8Array(3 * MIB));
  a.core.post.whenRoom(undefined, resume);
  world.time.advance(TIMEOUT_MS / 2);
  expect(resume).not.toHaveBeenCalled();
  b.process.resume();
  until(world, () => resume.mock.calls.length === 1 && sizesAt(b).length === 1);

  world.cut([[a, b]]);
  for (let i = 0; i < 4; i++) a.core.publish(CHANNEL, new Uint8Array(16 * MIB), b.id);
  until(world, () => a.core.post.hasRoom(undefined));
  expect(warningsOf(a)).toEqual([]);
  a.core.publish(CHANNEL, new Uint8Array(1), b.id);
  world.time.advance(1);
  expect(warningsOf(a)).toEqual(['SLOW_LINK']);
});

it('a member without streams gets messages, and requests to it fail at once', ({
  onTestFinished,
}) => {
  const { world, caller, owner, key } = withHandlers();
  const { stateOf } = Mesh.prototype;
  const spy = vi.spyOn(Mesh.prototype, 'stateOf').mockImplementation(function (this: Mesh, id) {
    return this === caller.core.mesh && id === owner.id ? 'plain' : stateOf.call(this, id);
  });
  onTestFinished(() => spy.mockRestore());
  const sizes = Array.from({ length: 2000 }, (_, i) => i);
  for (const size of sizes) caller.core.publish(CHANNEL, new Uint8Array(size), owner.id);
  const call = request(caller, key);
  until(world, () => sizesAt(owner).length === sizes.length && call.result !== undefined);
  expect([sizesAt(owner), call.result]).toEqual([sizes, 'NO_HANDLER']);
});

it('a handover waits for a running handler, and later requests wait for the new owner', () => {
  const { world, caller, owner, key, runs } = withHandlers();
  const first = request(caller, key);
  until(world, () => runs.length === 1);
  owner.leave();
  world.time.advance(TIMEOUT_MS / 4);
  const second = request(caller, key);
  world.time.advance(TIMEOUT_MS / 4);
  expect([owner.core.slots.has(keySlot(key)), runs.length]).toEqual([true, 1]);
  runs[0]();
  until(world, () => runs.length === 2 && !owner.isRunning);
  runs[1]();
  until(world, () => second.result !== undefined);
  expect([first.result, second.result, owner.error]).toEqual(['answer', 'answer', null]);
});

it.each([
  ['its own member', [1, 1]],
  ['a member that asks back', [1, 0, 1]],
  ['another leaver', [1, 2, 1]],
])('a handover lets a handler ask %s', (_, chain) => {
  const owned: boolean[] = [];
  let depth = 0;
  const handler: Handler = ({ slot, waiters }, done) => {
    const { core, process } = world.all[chain[depth++]];
    const finish: typeof done = (result) => {
      owned.push(core.slots.has(slot));
      done(result);
    };
    const ask = () =>
      core.request(Buffer.from(keys[depth]), CHANNEL, 5 * TIMEOUT_MS, finish, waiters);
    if (depth === chain.length) finish(Buffer.from('answer'));
    else process.after(depth === chain.length - 1 ? TIMEOUT_MS / 2 : 0, ask);
  };
  const world = formed(3, { ...NO_STORE, handler });
  const keys = chain.map((index) => keyOf(world.all[index]));
  const call = request(world.all[0], keys[0]);
  until(world, () => depth === chain.length - 1);
  for (const leaver of world.all.slice(1)) leaver.leave();
  until(world, () => call.result !== undefined);
  expect([call.result, owned]).toEqual(['answer', chain.map(() => true)]);
});

it('a handler that hangs delays leaving, but does not prevent it', () => {
  const { world, caller, owner, key, runs } = withHandlers();
  const call = request(caller, key, 60 * TIMEOUT_MS);
  until(world, () => runs.length === 1);
  owner.leave();
  until(world, () => call.result !== undefined && !owner.isRunning);
  expect([call.result, runs.length, owner.error]).toEqual(['OUTCOME_UNKNOWN', 1, null]);
});

it('after a crash of the owner, a request that was sent is reported, and a later one waits', () => {
  const { world, caller, owner, key, runs } = withHandlers();
  const sent = request(caller, key);
  until(world, () => runs.length === 1);
  owner.kill();
  world.time.advance(50);
  const later = request(caller, key);
  until(world, () => runs.length === 2);
  runs[1]();
  world.time.advance(TIMEOUT_MS);
  expect([sent.result, later.result, runs.length]).toEqual(['OUTCOME_UNKNOWN', 'answer', 2]);
});

it('a timeout and closing tell whether the request may have run', () => {
  const { world, caller, owner, key, runs } = withHandlers();
  const calls = [request(caller, key, 200), request(caller, keyOf(caller))];
  world.time.advance(400);
  owner.kill();
  world.time.advance(50);
  calls.push(request(caller, key, 100));
  world.time.advance(250);
  owner.start();
  world.settle();
  owner.kill();
  world.time.advance(50);
  calls.push(request(caller, key));
  caller.core.close();
  world.time.advance(50);
  expect(calls.map(({ result }) => result)).toEqual([
    'OUTCOME_UNKNOWN',
    'OUTCOME_UNKNOWN',
    'NO_OWNER',
    'CLOSED',
  ]);
  expect(runs).toHaveLength(2);
});
