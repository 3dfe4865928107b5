// V8 hashes a text above 16,383 characters by its length. So a node must keep no such name in a native Map or Set.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { mapWorkOf } from '../../../scripts/testing/map-work.ts';
import { library, SETTLE_MS, Site } from './definitions/site.ts';

const NAMES = Array.from({ length: 4 }, (_, i) => `${i}`.padStart(17_000, 'q'));

it('stores users and libraries with long names, and brings them to a node that was cut off', () => {
  const site = new Site();
  const work = mapWorkOf(() => {
    site.isolate(2);
    for (const [i, name] of NAMES.entries()) {
      site.run(0, `ACL SETUSER ${name} on +get`);
      site.run(0, 'FUNCTION LOAD', library(name, i, `f${i}`));
    }
    site.run(0, `ACL DELUSER ${NAMES[3]}`);
    site.heal();
    site.nodes[1].kill();
    site.nodes[1].start();
    site.advance(SETTLE_MS);
  });
  expect(site.users()).toEqual(site.all(['default', ...NAMES.slice(0, 3)].join(' ')));
  expect(site.results('f2')).toEqual(site.all('2'));
  expect(work.slowSearches).toBe(0);
});

it('loads an ACL file with long names', () => {
  const site = new Site({ primaries: 1, aclFiles: [''] });
  site.write(0, 'users.acl', NAMES.map((name) => `user ${name} on +get\n`).join(''));
  const work = mapWorkOf(() => expect(site.run(0, 'ACL LOAD')).toBe('OK'));
  expect(site.users()).toEqual([['default', ...NAMES].join(' ')]);
  expect(work.slowSearches).toBe(0);
});

it('sends long keys with MIGRATE', () => {
  const site = new Site({ primaries: 2 });
  const keys = NAMES.map((name) => `{${keyForSlot(0)}}${name}`);
  for (const key of keys) site.run(0, `SET ${key} 1`);
  site.run(1, `CLUSTER SETSLOT 0 IMPORTING ${site.id(0)}`);
  site.run(0, `CLUSTER SETSLOT 0 MIGRATING ${site.id(1)}`);
  const { address, port } = site.nodes[1];
  const work = mapWorkOf(() => {
    expect(site.run(0, `MIGRATE ${address} ${port}`, '', '0', '1000', 'KEYS', ...keys)).toBe('OK');
  });
  expect(site.run(1, 'CLUSTER COUNTKEYSINSLOT 0')).toBe(keys.length);
  expect(work.slowSearches).toBe(0);
});
