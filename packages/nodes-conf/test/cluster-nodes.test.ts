import { expect, it } from 'vitest';
import { parseClusterNodes, parseNodesConf } from '../src/index.ts';
import { expectRefusal, id, vector } from './helpers.ts';

const LINE = `${id('a')} 10.0.0.1:7000@17000,a.example master - 0 1700000000000 3 connected 0-99`;

it('reads the lines that nodes.conf has as well', () => {
  const file = vector('redis7-4');
  const reply = file.replace(/^vars .*\n/m, '');
  expect(parseClusterNodes(reply)).toEqual(parseNodesConf(file).nodes);
  expect(parseClusterNodes(new TextEncoder().encode(reply))).toEqual(parseNodesConf(file).nodes);
});

it('needs no line feed at the end, and leaves out nodes in handshake', () => {
  const handshake = `${id('b')} 10.0.0.2:7000@17000 handshake - 0 0 0 connected`;
  const [node, ...others] = parseClusterNodes(`${handshake}\n${LINE}`);
  expect(others).toEqual([]);
  expect(node).toMatchObject({ host: '10.0.0.1', hostname: 'a.example', role: 'primary' });
  expect(String(node.slots)).toBe('0-99');
  expect(parseClusterNodes('')).toEqual([]);
});

it('refuses other text, with the line', () => {
  expectRefusal(() => parseClusterNodes(`${LINE}\n10.0.0.1 up`), 'TOO_FEW_FIELDS', 2);
  // biome-ignore lint/suspicious/noExplicitAny: the types would refuse it
  expect(() => parseClusterNodes(null as any)).toThrow(TypeError);
});

it('takes a DNS name in the place of the IP address', () => {
  const host = `${'sessions-prod.'.repeat(10)}example.com`;
  expect(parseClusterNodes(LINE.replace('10.0.0.1', host))[0].host).toBe(host);
});

it('reads the host that Valkey 9.1 prints for Redis 8 as unknown, and refuses other binary bytes', () => {
  const line = `${'a'.repeat(40)} ${'b'.repeat(40)}\xff\n:7000@17000 master - 0 0 3 connected`;
  expect(parseClusterNodes(Buffer.from(line, 'latin1'))).toMatchObject([{ host: '', port: 7000 }]);
  expectRefusal(() => parseClusterNodes(Buffer.from(`${LINE}\xff`, 'latin1')), 'NOT_TEXT', 0);
});

it('passes on the message of an error', () => {
  expect(() => parseClusterNodes(new Error('NOPERM no'))).toThrow('is an error: NOPERM no');
});
