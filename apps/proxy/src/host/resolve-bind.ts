// The IP addresses on which the proxy listens for the setting `bind`.

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { withoutPassword } from '@slotmesh/connect';
import { errorCode } from '@slotmesh/io';
import { SettingsError } from '../settings/settings.ts';

/** A host name stands for those of its addresses that this machine has. Rejects with a SettingsError. */
export async function resolveBind(hosts: readonly string[]): Promise<string[]> {
  return [...new Set((await Promise.all(hosts.map(addressesOf))).flat())];
}

async function addressesOf(host: string): Promise<string[]> {
  const literal = host === '*' ? '0.0.0.0' : host.replace(/^\[(.*)\]$/, '$1');
  if (isIP(literal) !== 0) return [literal];
  const refusal = (problem: string) =>
    new SettingsError(`bind: ${withoutPassword(host)} ${problem}`);
  if (!/^[\w.-]+$/.test(host)) throw refusal('is not a host: the port has its own setting, --port');
  const found = await lookup(host, { all: true }).catch((error: unknown) => {
    throw refusal(`does not resolve (${errorCode(error)}): give an address of this machine`);
  });
  // In a container without IPv6, localhost still has the address ::1.
  const own = new Set(
    Object.values(networkInterfaces()).flatMap((all = []) => all.map((one) => one.address)),
  );
  const usable = found
    .map(({ address }) => address)
    .filter((one) => own.has(one) || one.startsWith('127.'));
  if (usable.length === 0)
    throw refusal(`is ${found[0].address}, which is not an address of this machine`);
  return usable;
}
