import { expect, it } from 'vitest';
import { Config } from '../../src/config/config.ts';
import { sourceAddress } from '../../src/host/source-address.ts';

it('is left out where this machine does not have it', () => {
  const config = new Config();
  const addressFor = (value: string) => {
    expect(config.set([['bind-source-addr', value]])).toEqual({ kind: 'ok' });
    return sourceAddress(config);
  };
  expect(sourceAddress(config)).toBe('');
  // macOS has only one loopback address.
  const own = process.platform === 'darwin' ? '127.0.0.1' : '127.0.0.7';
  expect(addressFor(own)).toBe(own);
  for (const value of ['no address', 'localhost', '192.0.2.1', '']) {
    expect(addressFor(value)).toBe('');
  }
});
