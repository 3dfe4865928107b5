// The tool on a cluster whose keys are in several databases.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import type { AdminCommand } from '../../src/index.ts';
import { Site } from './site.ts';

const KEY = keyForSlot(0, 'key:');
/** Database 0 has no key, so a tool that looks only there finds nothing to move. */
const USED = ['1', '3'];

function callIn(site: Site, node: number, database: string, ...commands: string[][]): unknown {
  const client = site.servers.connect(node);
  let last: unknown;
  for (const words of [['SELECT', database], ...commands]) {
    client.send(words, (reply) => {
      last = reply instanceof Uint8Array ? new TextDecoder().decode(reply) : reply;
    });
  }
  site.servers.advance(10);
  client.close();
  return last instanceof ReplyError ? last.message : last;
}

function filledSite(): Site {
  const site = Site.formed(3, 0, { 'cluster-databases': '4' });
  for (const database of USED) callIn(site, 0, database, ['SET', KEY, database]);
  return site;
}

const valuesAt = (site: Site, node: number) =>
  ['0', ...USED].map((database) => callIn(site, node, database, ['GET', KEY]));

const move = (site: Site): AdminCommand => ({
  name: 'move',
  from: site.name(0),
  to: site.name(1),
  slots: SlotSet.of(0),
});

it.each([false, true])(
  'move takes all databases, wherever it is killed; key by key: %s',
  (isKeyByKey) => {
    const site = filledSite();
    site.operateWithKills(move(site), { keyByKey: isKeyByKey });
    expect(valuesAt(site, 1)).toEqual([null, ...USED]);
  },
);

it('move refuses a target with too few databases before a slot is open', () => {
  const site = filledSite();
  const target = site.servers.nodes[1];
  target.kill();
  target.configure({ 'cluster-databases': '2' });
  target.start();
  site.servers.advance(5000);
  expect(() => site.operate(move(site), { keyByKey: true })).toThrow(/keys in database 3/);
  expect(site.findings(0)).toMatchObject([
    { code: 'DATABASES_DIFFER', severity: 'warning', nodes: [site.id(1)] },
  ]);
  expect(valuesAt(site, 0)).toEqual([null, ...USED]);
});

it('fix finds keys that are on the wrong node in another database', () => {
  const site = filledSite();
  site.call(2, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', site.id(0));
  callIn(site, 2, '2', ['ASKING'], ['SET', KEY, 'stray']);
  site.call(2, 'CLUSTER', 'SETSLOT', '0', 'STABLE');
  site.operate({ name: 'fix' });
  expect(callIn(site, 0, '2', ['GET', KEY])).toBe('stray');
  expect(valuesAt(site, 0)).toEqual([null, ...USED]);
});

it('a key with two values is reported with its database', () => {
  const site = filledSite();
  site.call(1, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', site.id(0));
  site.call(0, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', site.id(1));
  callIn(site, 1, '3', ['ASKING'], ['SET', KEY, 'other']);
  expect(() => site.operate({ name: 'fix' })).toThrow(/in database 3 of slot 0 has different/);
});
