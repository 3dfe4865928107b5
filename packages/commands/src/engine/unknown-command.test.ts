import { expect, test } from 'vitest';
import { TestNode } from '../../test/support/test-node.ts';

test.each([
  ['JSON.SET', 'JSON documents'],
  ['ft._list', 'search indexes'],
  ['TS.ADD', 'time series'],
  ['TDIGEST.ADD', 'probabilistic types'],
  ['VSIM', 'vector sets'],
  ['ARMGET', 'arrays'],
])('%s gets an error that names the missing feature', (name, feature) => {
  expect(new TestNode().connect().run(name, 'k')).toBe(
    `-ERR unknown command '${name}': slotmesh does not have ${feature}\r\n`,
  );
});
