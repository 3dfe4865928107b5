// What `check` asks to find keys at a wrong primary.

import { keyForSlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import { MigrationCoordinator } from '@slotmesh/slot-migration';
import { expect, it } from 'vitest';
import { Site } from './site.ts';

/** Leaves a key of slot 0 at the last of four primaries. */
function withStray(site: Site): Site {
  site.call(3, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', site.id(0));
  const client = site.servers.connect(3);
  for (const command of [['ASKING'], ['SET', keyForSlot(0, ''), 'stray']]) {
    client.send(command, () => undefined);
  }
  site.servers.advance(10);
  site.call(3, 'CLUSTER', 'SETSLOT', '0', 'STABLE');
  return site;
}

/** The codes of the findings, and the number of slots that were counted for them. */
function check(site: Site): { codes: string[]; counts: number } {
  let counts = 0;
  site.onRequest = (request) => {
    if (request.kind !== 'call') return;
    counts += request.calls.filter(({ command }) => command[1] === 'COUNTKEYSINSLOT').length;
  };
  return { codes: site.findings(0).map(({ code }) => code), counts };
}

it('counts each slot about once, also while clients write', () => {
  const site = Site.formed(4);
  site.fill(20);
  let written = 0;
  site.answer = ({ command }) => {
    if (['MULTI', 'DBSIZE', 'EXEC'].includes(String(command[0])))
      site.ask('SET', `${written++}`, '');
    return undefined;
  };
  const { codes, counts } = check(site);
  expect(codes).toEqual([]);
  expect(written).toBe(12);
  expect(counts).toBeLessThan(SLOT_COUNT + 20);
});

it('counts the slots of others only at a primary that has such keys', () => {
  const { codes, counts } = check(withStray(Site.formed(4)));
  expect(codes).toEqual(['SLOTS_NEED_REPAIR']);
  expect(counts).toBeLessThan(2 * SLOT_COUNT);
});

it.each(['multi', 'dbsize', 'exec'])('finds them as a user without %s', (command) => {
  const site = withStray(Site.formed(4));
  site.call(3, 'ACL', 'SETUSER', 'default', `-${command}`);
  expect(check(site).codes).toContain('SLOTS_NEED_REPAIR');
});

it('gives programs a count for every slot of the other primaries', () => {
  const site = withStray(Site.formed(4));
  const views = site.run(new MigrationCoordinator({ seeds: [site.address(0)] }).readViews());
  expect(views.map(({ keys }) => keys?.size)).toEqual(Array(4).fill(0.75 * SLOT_COUNT));
  expect(views.find(({ self }) => self === site.id(3))?.keys?.get(0)).toBe(1);
});
