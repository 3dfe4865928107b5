import { expect, it } from 'vitest';
import { Solo } from './support/solo.ts';

function countAfter(solo: Solo, client: number, ...command: string[]): number {
  solo.write(...command);
  solo.command(client, 'REPLCONF', 'ACK', String(solo.machine.offset));
  return solo.machine.countAcked(solo.machine.offset);
}

it.each([
  ['Redis 7', 'capa psync2', 0],
  ['Valkey 8', 'version 8.1.0', 0],
  ['Redis 8', 'capa rdb-channel-repl', 1],
  ['Valkey 9', 'version 9.0.0', 1],
])('%s (%s) counts %i times after a field has got a time', (_, option, count) => {
  for (const name of ['HPEXPIREAT', 'HPERSIST', 'HSETEX']) {
    const solo = new Solo();
    solo.command(3, 'REPLCONF', ...option.split(' '));
    solo.attach(3);
    expect(countAfter(solo, 3, 'HSETNX', 'hash', 'field', 'value')).toBe(1);
    expect(countAfter(solo, 3, name, 'hash')).toBe(count);
    expect(countAfter(solo, 3, 'SET', 'key', 'value')).toBe(count);
  }
});

it('an older replica counts again after a full synchronization, and not after a partial one', () => {
  const solo = new Solo();
  const reconnect = (client: number, how: 'attach' | 'attachBehind'): number => {
    solo.step({ kind: 'clientClosed', client: client - 1 });
    solo[how](client);
    return countAfter(solo, client, 'SET', 'key', 'value');
  };
  solo.attach(3);
  solo.write('HSETEX', 'hash');
  expect(reconnect(4, 'attachBehind')).toBe(0);
  expect(reconnect(5, 'attach')).toBe(1);
  expect(reconnect(6, 'attachBehind')).toBe(1);
  expect(countAfter(solo, 6, 'HSETEX', 'hash')).toBe(0);
});
