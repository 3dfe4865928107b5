import { expect, it } from 'vitest';
import { Replication } from '../src/index.ts';
import { OLD_ID, Solo } from './support/solo.ts';

const adapter = () => new Solo({}, null, false, Replication);

function primaryWithWait(timeoutMs: number): Solo {
  const solo = adapter();
  solo.attach(3);
  solo.write('SET', 'a', '1');
  const { offset } = solo.machine;
  expect(solo.step({ kind: 'wait', waiter: 7, offset, count: 1, timeoutMs })).toEqual([]);
  expect(solo.settle().join()).toContain('GETACK');
  return solo;
}

const ack = (solo: Solo) => solo.command(3, 'REPLCONF', 'ACK', String(solo.machine.offset));

it('ends a wait when the replicas have acknowledged, unless it was cancelled', () => {
  expect(ack(primaryWithWait(0))).toContain('waitDone 7 1 acked');
  const solo = primaryWithWait(0);
  solo.step({ kind: 'waitCancelled', waiter: 7 });
  expect(ack(solo)).toEqual([]);
});

it('ends a wait at its timeout, and when the primary becomes a replica', () => {
  const solo = primaryWithWait(200);
  expect(solo.tick()).not.toContain('waitDone 7 0 timeout');
  expect(solo.tick()).toContain('waitDone 7 0 timeout');
  const follow = { kind: 'follow', address: { host: '10.0.0.1', port: 7000 } } as const;
  expect(primaryWithWait(0).step(follow)).toContain('waitDone 7 0 demoted');
});

it('synchronizes with a scripted primary that does not answer REPLCONF version', () => {
  const solo = adapter();
  solo.step({ kind: 'follow', address: { host: '10.0.0.1', port: 7000 } });
  solo.step({ kind: 'linkUp', link: 1 });
  solo.data(1, '+PONG\r\n+OK\r\n+OK\r\n');
  expect(solo.data(1, `+FULLRESYNC ${OLD_ID} 100\r\n`).join()).toContain('fullSyncStarted');
});

it('counts the machine of a server as an instance, but not as one of a subclass', () => {
  class Mine extends Replication {}
  const { machine } = new Solo();
  expect([machine instanceof Replication, machine instanceof Mine]).toEqual([true, false]);
  expect(new Solo({}, null, false, Mine).machine).toBeInstanceOf(Mine);
});

it('takes a wait at the machine of a server too', () => {
  const wait = { kind: 'wait', waiter: 7, offset: 0, count: 0, timeoutMs: 0 } as const;
  expect(new Solo().step(wait)).toEqual(['waitDone 7 0 acked']);
});

it('reports where the keepalives at the end of the stream begin', () => {
  const solo = adapter();
  solo.attach(3);
  solo.write('SET', 'a', '1');
  const { offset } = solo.machine;
  solo.step({ kind: 'wait', waiter: 7, offset, count: 1, timeoutMs: 0 });
  expect(solo.settle().join()).toContain('GETACK');
  const saved = solo.machine.savedHistory()!;
  expect(solo.machine.quietFrom(saved)).toBe(offset);
  expect(solo.machine.quietFrom({ ...saved, id: OLD_ID })).toBe(saved.offset);
});
