// Clients of two proxies side by side, while slots move and replicas take over. SLOTMESH_SEEDS sets the number of seeds.

import { type Random, seededRandom } from '@slotmesh/machine';
import { describe, expect, it } from 'vitest';
import { type Actor, type Pipeline, pipeline, runActors, transaction } from '../support/actors.ts';
import { failOver, SlotMove } from '../support/operator.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

const SEEDS = Array.from({ length: Number(process.env.SLOTMESH_SEEDS ?? 1) }, (_, i) => i + 1);
const PAIRS = 30;

/** Moves the slots of these keys one after the other, and ends with a manual failover. */
function start(seed: number, keys: readonly string[]) {
  const settings = { crossSlot: true };
  const scene = new VirtualProxy(settings, { seed, delayMs: 1 });
  const proxies = [scene.proxy, scene.cluster.startProxy({ settings })];
  const random = seededRandom(seed);
  let move: SlotMove | null = null;
  const disturb = (step: number): void => {
    const [round, phase] = [Math.floor(step / 100), step % 100];
    if (round === keys.length && phase === 0) failOver(scene, keys[random.below(keys.length)]);
    if (round >= keys.length) return;
    if (phase === 10) move = new SlotMove(scene, keys[round]);
    if (phase === 40) move?.moveKeys();
    if (phase === 70) move?.moveKeys().close();
  };
  const run = (actors: readonly Actor[]) =>
    runActors(
      scene.cluster,
      actors.map((actor, i) => [scene.connect(proxies[i % 2]), actor]),
      disturb,
    );
  return { scene, random, run };
}

function* pause(random: Random): Actor {
  for (let i = random.below(12); i > 0; i--) yield pipeline('PING');
}

/** As RQ adds a job, and one that depends on it. */
function* produce(random: Random): Actor {
  for (let i = 0; i < PAIRS; i++) {
    const [parent, child] = [`parent${i}`, `child${i}`];
    yield transaction(`HSET ${parent} state queued`, `RPUSH ${['high', 'low'][i % 2]} ${parent}`);
    yield* pause(random);
    for (let done = null; done === null; ) {
      yield pipeline(`WATCH ${parent}`);
      const isFinished = (yield pipeline(`HGET ${parent} state`)) === 'finished';
      const add = isFinished ? `RPUSH low ${child}` : `SADD after:${parent} ${child}`;
      done = yield transaction(`HSET ${child} state queued`, add);
    }
  }
}

function* work(runs: string[]): Actor {
  for (;;) {
    const popped = (yield pipeline('BLPOP high low 3')) as string[] | null;
    if (popped === null) return;
    const [, job] = popped;
    expect(yield pipeline(`HGET ${job} state`)).toBe('queued');
    runs.push(job);
    for (let done = null; done === null; ) {
      yield pipeline(`WATCH after:${job}`);
      const children = (yield pipeline(`SMEMBERS after:${job}`)) as string[];
      const pushes = children.flatMap((child) => [`RPUSH low ${child}`, `DEL after:${job}`]);
      done = yield transaction(...pushes, 'INCR count', `HSET ${job} state finished`);
    }
  }
}

function* transfer(random: Random, from: string, to: string): Actor {
  for (let i = 0; i < 12; ) {
    yield pipeline(`WATCH ${from} ${to}`);
    const [debit, credit] = ((yield pipeline(`MGET ${from} ${to}`)) as string[]).map(Number);
    if (yield transaction(`SET ${from} ${debit - 1}`, `SET ${to} ${credit + 1}`)) i++;
    yield* pause(random);
  }
}

function* increment(): Actor {
  for (let i = 0; i < 40; i++) yield transaction('INCR a', 'INCR b', 'INCR a', 'INCR c');
}

function* observe(reading: Pipeline): Actor {
  for (let i = 0; i < 40; i++) {
    const [a, b, c] = ((yield reading) as string[]).map(Number);
    expect([a, b]).toEqual([2 * c, c]);
  }
}

describe.each(SEEDS)('seed %i', (seed) => {
  it('every job runs once', () => {
    const { scene, random, run } = start(seed, ['high', 'low', 'count', 'low']);
    const runs: string[] = [];
    run([produce(random), work(runs), work(runs), work(runs)]);
    const jobs = Array.from({ length: PAIRS }, (_, i) => [`parent${i}`, `child${i}`]).flat();
    expect(runs.sort()).toEqual(jobs.sort());
    expect(scene.connect().call('GET', 'count')).toBe(String(jobs.length));
  });

  it('transfers under WATCH keep the sum', () => {
    const { scene, random, run } = start(seed, ['a', 'b', 'c']);
    run(['ab', 'ba', 'bc', 'cb'].map(([from, to]) => transfer(random, from, to)));
    const balances = scene.connect().call('MGET', 'a', 'b', 'c') as string[];
    expect(balances.reduce((sum, one) => sum + Number(one), 0)).toBe(0);
  });

  it('clients of the same proxy see no half of a transaction', () => {
    const scene = new VirtualProxy({ crossSlot: true }, { seed, replicas: 0, delayMs: 1 });
    const readings = [transaction('GET a', 'GET b', 'GET c'), pipeline('MGET a b c')];
    const actors = [increment(), increment(), ...readings.map(observe)];
    runActors(
      scene.cluster,
      actors.map((actor) => [scene.connect(), actor]),
    );
    expect(scene.connect().call('MGET', 'a', 'b', 'c')).toEqual(['160', '80', '80']);
  });
});
