// Calls that only plain JavaScript can make.

import { Topology } from '@slotmesh/topology';
import { expect, test } from 'vitest';
import * as conf from '../src/index.ts';

// biome-ignore lint/suspicious/noExplicitAny: the types would refuse these calls
const { formatNodesConf, nodesConfToJson, parseNodesConf, toTopology } = conf as any;
// biome-ignore lint/suspicious/noExplicitAny: as above
const AnyTopology = Topology as any;

test.each<[string, () => unknown]>([
  ['a file must be a string or a Uint8Array, not number', () => parseNodesConf(42)],
  ['a file must be a string or a Uint8Array, not undefined', () => parseNodesConf(undefined)],
  ['a configuration must be a NodesConf, not object', () => formatNodesConf({})],
  ['a configuration must be a NodesConf, not string', () => nodesConfToJson('text')],
  ['the nodes of a configuration must be an array, not undefined', () => toTopology({})],
  [
    'a node must be a NewNode, with a string as its id and an address',
    () => new AnyTopology({ id: 5 }),
  ],
])('%s', (message, call) => {
  expect(call).toThrow(new TypeError(message));
});

const self = { id: 'a'.repeat(40), isSelf: true, role: 'primary', host: '10.0.0.1', port: 7000 };
const FILE = conf.nodesConfFromJson({ currentEpoch: 0, lastVoteEpoch: 0, nodes: [self] });
const format = (change: object) =>
  formatNodesConf({ ...FILE, nodes: [{ ...FILE.nodes[0], ...change }] });

test.each([
  [{ slots: '0-16383' }, 'BAD_SLOT', 'slots must be a SlotSet'],
  [{ slots: [1, 2] }, 'BAD_SLOT', 'slots must be a SlotSet'],
  [{ slots: undefined }, 'BAD_SLOT', 'slots must be a SlotSet'],
  [{ role: 'master' }, 'BAD_FLAGS', "role must be 'primary'"],
  [{ port: '7000' }, 'BAD_ADDRESS', 'port must be a number from 0 to 65535, not the string "7000"'],
  [{ busPort: undefined }, 'BAD_ADDRESS', 'busPort must be a number'],
  [{ configEpoch: '1' }, 'BAD_NUMBER', 'configEpoch is the string "1"'],
])('refuses to write a node with %o', (change, code, text) => {
  expect(() => format(change)).toThrow(
    expect.objectContaining({ code, message: expect.stringContaining(text) }),
  );
});

test('takes the forms that have one meaning', () => {
  for (const slots of ['', []]) expect(format({ slots })).toBe(format({}));
  expect(format({ clientTcpPort: undefined })).toContain('10.0.0.1:7000');
  expect(format({ role: 'slave' })).toBe(format({ role: 'replica' }));
  const named = { ...FILE, nodes: [{ ...FILE.nodes[0], availabilityZone: 'a' }] };
  expect(formatNodesConf(named, 'valkey9.1')).toMatch(/availability-zone=a\S* myself/);
  expect(conf.parseEditedNodesConf(format({}).replace(':7000', ':7123'))).toMatchObject({
    isEdited: true,
    conf: { nodes: [{ port: 7123 }] },
  });
});
