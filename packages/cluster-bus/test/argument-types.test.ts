// Calls that only plain JavaScript can make.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, test } from 'vitest';
import * as bus from '../src/index.ts';

// biome-ignore lint/suspicious/noExplicitAny: the types would refuse these calls
const { BusDecoder, decodeBusMessage, encodeBusMessage } = bus as any;

test.each<[string, () => unknown]>([
  ['a message must be a Uint8Array, not string', () => decodeBusMessage('RCmb')],
  ['a chunk must be a Uint8Array, not string', () => new BusDecoder().push('RCmb')],
  [
    'a channel must be a Uint8Array, not string',
    () => encodeBusMessage({ kind: 'publish', channel: 'news', message: 'text' }),
  ],
  [
    'the payload of a module must be a Uint8Array, not string',
    () => encodeBusMessage({ kind: 'module', moduleId: new Uint8Array(8), payload: 'text' }),
  ],
])('%s', (message, call) => {
  expect(call).toThrow(new TypeError(message));
});

const header = {
  ...{ sender: 'f'.repeat(40), replicaOf: null, slots: SlotSet.EMPTY, clusterState: 'ok' },
  ...{ currentEpoch: 0, configEpoch: 0, offset: 0, host: '', port: 0, altPort: 0, busPort: 0 },
  ...{ flags: 0, messageFlags: bus.MessageFlag.extensionData },
};
const ping = { kind: 'ping', header, gossip: [], extensions: [] };
const inHeader = (change: object) => ({ header: { ...header, ...change } });

test.each<[string, object]>([
  ['slots must be a SlotSet', inHeader({ slots: '0-5' })],
  ['not the bigint 1', inHeader({ offset: 1n })],
  ['port must be a whole number from 0 to 65535, not the bigint 1', inHeader({ port: 1n })],
  ['header must be an object', { header: undefined }],
  ['extensions must be an array', { extensions: undefined }],
  ['needs a string as `hostname`', { extensions: [{ kind: 'hostname', value: 'x' }] }],
])('the encoder says: %s', (text, change) => {
  expect(() => encodeBusMessage({ ...ping, ...change })).toThrow(
    expect.objectContaining({ name: 'BusEncodeError', message: expect.stringContaining(text) }),
  );
});

test('BusDecoder applies limits in the form of readBusMessages', () => {
  const decoder = new BusDecoder({ limits: { otherFrameBytesMax: 100 } });
  decoder.push(encodeBusMessage({ kind: 'failoverAuthAck', header }));
  expect(() => decoder.next()).toThrow(expect.objectContaining({ code: 'BUS_TOO_LONG' }));
});

test('sends a header without clusterState as fail', () => {
  const [without, failed] = [undefined, 'fail'].map((clusterState) =>
    bus.encodeBusMessage({ ...ping, ...inHeader({ clusterState }) } as never),
  );
  expect(without).toEqual(failed);
});
