import { expect, test } from 'vitest';
import { TestNode } from '../../test/support/test-node.ts';

test.each([
  ['ft._list', 'search indexes'],
  ['TS.ADD', 'time series'],
  ['TDIGEST.ADD', 'probabilistic types other than Bloom filters'],
  ['VSIM', 'vector sets'],
  ['ARMGET', 'arrays'],
])('%s gets an error that names the missing feature', (name, feature) => {
  expect(new TestNode().connect().run(name, 'k')).toBe(
    `-ERR unknown command '${name}': slotmesh does not have ${feature}\r\n`,
  );
});

test('a command of a bundled extension that is off names the directive', () => {
  expect(new TestNode().connect().run('JSON.SET', 'k')).toBe(
    "-ERR unknown command 'JSON.SET': this server lacks the extension ReJSON, which slotmesh-json turns on\r\n",
  );
});
