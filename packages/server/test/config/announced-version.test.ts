import { expect, it } from 'vitest';
import { LoneServer } from '../support/lone-server.ts';

it('is the version that clients and scripts see', () => {
  const one = LoneServer.running({ config: 'slotmesh-announced-version 7.4.1' });
  expect(one.run('INFO server')).toContain('\r\nredis_version:7.4.1\r\n');
  expect(one.run('HELLO 2')).toContain('version\r\n$5\r\n7.4.1\r\n');
  expect(one.run('LOLWUT')).toContain('ver. 7.4.1');
  expect(one.run('EVAL "return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}" 0')).toBe(
    `*2\r\n$5\r\n7.4.1\r\n:${0x070401}\r\n`,
  );
});

it.each(['""', '8', '7.4', '7.0.15', '8.256.0', '8.0.0-rc1', '"8.0.0\\n"'])(
  'refuses %s',
  (value) => {
    const config = `slotmesh-announced-version ${value}`;
    expect(() => LoneServer.running({ config })).toThrow('a version from 7.2.0 on');
  },
);
