// What Lua leaves open and scripts rely on all the same, held against the real servers.

import { expect, test } from 'vitest';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import {
  describeWithRedis,
  startRedis,
  useServer,
} from '../../../../scripts/testing/real-redis.ts';
import { compareWithRedis } from '../../test/support/compare-with-redis.ts';

import { numbersFrom } from '../../test/support/corpus.ts';

const PROGRAMS = 1500;

/** Programs that make a table with holes, change it, and return its border after each step. */
function tablePrograms(): string[][] {
  const below = numbersFrom(1);
  const pick = <T>(list: readonly T[]): T => list[below(list.length)];
  return Array.from({ length: PROGRAMS }, () => {
    const holes = pick([0, 1, 3]);
    const values = Array.from({ length: below(13) }, (_, i) => (below(6) < holes ? 'nil' : `${i}`));
    const list = values.join(', ');
    const packed = values.map((value) => (value === 'nil' ? '\\192' : `\\${value}`)).join('');
    const first = pick([
      `{${list}}`,
      `{name = 1, ${list}}`,
      `(function(...) return {...} end)(${list})`,
      `(function(...) return {n = select('#', ...), ...} end)(${list})`,
      `(function(...) return arg end)(${list})`,
      `{${values.map((value, i) => `[${i + 1}] = ${value}`).join(', ')}}`,
      `cmsgpack.unpack('\\${0x90 + values.length}${packed}')`,
      `cjson.decode('[${list.replaceAll('nil', 'null')}]')`,
      `{} ${values.map((value, i) => `t[${i + 1}] = ${value}`).join(' ')}`,
    ]);
    const steps = Array.from({ length: below(12) }, () => {
      const key = 1 + below(pick([4, 12, 20]));
      return pick([
        `t[${key}] = 1`,
        `t[${key}] = nil`,
        't[#t + 1] = 1',
        't[#t] = nil',
        'table.insert(t, 1)',
        'table.insert(t, nil)',
        `table.insert(t, ${key}, ${pick(['1', 'nil'])})`,
        'table.remove(t)',
        `table.remove(t, ${key})`,
      ]);
    });
    const noted = steps.map((step) => `${step} r = r .. ' ' .. #t`).join(' ');
    const last = "{r, select('#', unpack(t)), table.getn(t), table.maxn(t)}";
    return ['EVAL', `local t = ${first} local r = '' .. #t ${noted} return ${last}`, '0'];
  });
}

const NUMBERS = `
  0, -0, -1, 2^53, 2^53 + 2, 1e15, 1e17, 1700000000 * 1e9, -1.7e18, 2^62, -2^62, 2^63, 5e18, 1e21, 1.5e300, 1.25e19,
  2^60, 0.1, -0.25, 1 / 3, 0.001, 1e-6, 1e-7, 0.00012345, 0.0012345678, 1234.5678901, 1700000000.123, 12345.6789012, 5e-324, 1 / 0, -1 / 0, 0 / 0`.split(
  ',',
);

function compareWith(command: string | undefined, hashesOtherwise = false): void {
  const server = useServer(() => startRedis({ command }));

  test('the border of a table with holes', async () => {
    // Valkey has its own hash function for strings, so its names take other places in a table.
    const programs = tablePrograms().filter(
      ([, code]) => !hashesOtherwise || !code.includes('name'),
    );
    expect(await compareWithRedis(server.port, programs, 2)).toBe('');
  });

  if (command === undefined) return;
  test('numbers as arguments of commands', async () => {
    const commands = NUMBERS.map((number) => ['EVAL', `return redis.call('ECHO', ${number})`, '0']);
    expect(await compareWithRedis(server.port, commands, 2)).toBe('');
  });
}

describeWithRedis('Lua as in redis-server', () => compareWith(undefined));
describeWithNewerServers('Lua as in', (newer) => compareWith(newer.command, newer === VALKEY_9));
