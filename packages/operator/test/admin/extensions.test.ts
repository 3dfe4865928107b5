// The tool on a cluster with values of extensions.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { Folder } from './folder.ts';
import { Site } from './site.ts';

const [DOCUMENT, FILTER] = [keyForSlot(0, 'document:'), keyForSlot(1, 'filter:')];
const TEXT = '{"2":9007199254740993,"1":[]}';

function filledSite(): Site {
  const site = Site.formed(2);
  site.ask('JSON.SET', DOCUMENT, '$', TEXT);
  site.ask('BF.INSERT', FILTER, 'CAPACITY', '100000', 'ITEMS', 'a');
  return site;
}

function expectValues(site: Site): void {
  expect(site.ask('JSON.GET', DOCUMENT)).toBe(TEXT);
  expect(site.ask('BF.MEXISTS', FILTER, 'a', 'b')).toEqual([1, 0]);
}

it.each([false, true])(
  'move names the extension that a target lacks; key by key: %s',
  (isKeyByKey) => {
    const site = filledSite();
    const move = (slot: number) =>
      site.operate(
        { name: 'move', from: site.name(0), to: site.name(1), slots: SlotSet.of(slot) },
        { keyByKey: isKeyByKey },
      );
    const restartWith = (bloom: string) => {
      site.call(1, 'SAVE');
      site.kill(1);
      site.servers.nodes[1].configure({ 'slotmesh-bloom': bloom });
      site.start(1);
      site.servers.advance(5000);
    };
    restartWith('no');
    move(0);
    expect(() => move(1)).toThrow('slot 1 has values of the extension bf');
    expect(site.findings(0)).toMatchObject([
      { code: 'EXTENSIONS_DIFFER', severity: 'warning', nodes: [site.id(1)] },
    ]);
    expectValues(site);
    restartWith('yes');
    move(1);
    expect(site.call(1, 'DBSIZE')).toBe(2);
    expectValues(site);
  },
);

it('restore names a missing extension before it writes', () => {
  const folder = new Folder();
  filledSite().operate({ name: 'backup', folder });
  const lacking = Site.formed(1, 0, { 'slotmesh-json': 'no' });
  expect(() => lacking.operate({ name: 'restore', folder })).toThrow('the extension ReJSON');
  expect(lacking.call(0, 'DBSIZE')).toBe(0);
  const target = Site.formed(1);
  target.operate({ name: 'restore', folder });
  expectValues(target);
});
