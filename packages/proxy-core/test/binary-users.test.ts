// Users whose names and passwords are not UTF-8, and what a change of one user costs the proxy.

import { expect, it, vi } from 'vitest';
import { Accounts } from '../src/users/accounts.ts';
import { VirtualProxy } from './support/virtual-proxy.ts';

const bytes = (text: string) => Uint8Array.from(Buffer.from(text, 'latin1'));

function stage(names: readonly string[]) {
  const proxy = new VirtualProxy({ passLogin: true });
  const admin = proxy.connect();
  admin.call('AUTH', 'default', 'any');
  const clients = names.map((name, i) => {
    const rules = ['on', `>${name} word`, `~${i}:*`, '+@all'].map(bytes);
    expect(admin.call('ACL', 'SETUSER', bytes(name), ...rules)).toBe('OK');
    const client = proxy.connect();
    expect(client.call('AUTH', bytes(name), bytes(`${name} word`))).toBe('OK');
    return client;
  });
  return { proxy, admin, clients };
}

it('two names that are not UTF-8 are two users', () => {
  const { proxy, admin, clients } = stage(['\xfe', '\xff', '\xef\xbf\xbd']);
  const replies = clients.map((client) =>
    String(client.call('SET', '1:a', 'value')).includes('NOPERM'),
  );
  expect(replies).toEqual([true, false, true]);
  expect(String(proxy.connect().call('AUTH', bytes('\xfe'), bytes('\xff word')))).toMatch(
    /WRONGPASS/,
  );
  expect(admin.call('ACL', 'DELUSER', bytes('\xfe'))).toBe(1);
  proxy.cluster.time.advance(10);
  expect(clients.map(({ isClosed }) => isClosed)).toEqual([true, false, false]);
});

it('a change reads the rules of that user again, and of no other', () => {
  const { admin } = stage(['a', 'b', 'c']);
  const refresh = vi.spyOn(Accounts.prototype, 'refresh');
  try {
    expect(admin.call('ACL', 'SETUSER', 'b', '-get')).toBe('OK');
    expect(refresh.mock.calls.map(([{ name }]) => name)).toEqual(['b']);
  } finally {
    refresh.mockRestore();
  }
});
