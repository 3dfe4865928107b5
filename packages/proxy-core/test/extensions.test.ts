// Commands that the proxy learns from the nodes. The keys `a`, `b` and `c` are on three nodes.

import { expect, it } from 'vitest';
import { VirtualClient, VirtualProxy } from './support/virtual-proxy.ts';

const say = (client: VirtualClient, line: string) => client.call(...line.split(' '));

it.each(['2', '3'])(
  'shows the modules as a node does, from the first command on, in RESP%s',
  (protocol) => {
    const stage = new VirtualProxy({}, { replicas: 0, delayMs: 1 });
    const [ours, theirs] = [
      stage.connect(),
      new VirtualClient(stage.cluster, stage.cluster.nodes[0]),
    ].map((client) => {
      const hello = client.call('HELLO', protocol);
      const modules = hello instanceof Map ? hello.get('modules') : (hello as unknown[]).at(-1);
      return [
        modules,
        ...['MODULE LIST', 'INFO modules', 'COMMAND INFO json.set bf.add'].map((line) =>
          say(client, line),
        ),
      ];
    });
    expect(ours).toEqual(theirs);
    expect(ours[0]).toHaveLength(2);
  },
);

it('splits JSON.MSET and JSON.MGET, also in a transaction and in an emulated database', () => {
  const client = new VirtualProxy({ crossSlot: true }, { replicas: 0 }).connect();
  for (const database of [1, 0]) {
    say(client, `SELECT ${database}`);
    expect(say(client, 'JSON.MGET a b $')).toEqual([null, null]);
    expect(say(client, 'JSON.MSET a $ [1] b $ [2] {a}2 $ [3]')).toBe('OK');
    expect(String(say(client, 'JSON.MSET a $ 1 b $'))).toContain('wrong number of arguments');
    for (const line of ['MULTI', 'BF.ADD c x', 'JSON.MGET {a}2 b none a $[0]']) say(client, line);
    expect(say(client, 'EXEC')).toEqual([1, ['[3]', '[2]', null, '[1]']]);
  }
  expect(String(say(client, 'JSON.GET __db1__:a'))).toContain('reserved');
  const keys = Array.from({ length: 1000 }, (_, i) => `${i}`);
  expect(String(client.call('JSON.MGET', ...keys, 'x'.repeat(100_000)))).toContain('CROSSSLOT');
});

it('learns of an extension that one node gets later, before it gives keys their prefix', () => {
  const stage = new VirtualProxy(
    { crossSlot: true },
    { replicas: 0, directives: { 'slotmesh-json': 'no' } },
  );
  const client = stage.connect();
  say(client, 'SELECT 1');
  expect(String(say(client, 'JSON.SET {a} $ 1'))).toContain('unknown command');
  const owner = stage.ownerOf('a');
  const node = stage.cluster.nodes[owner];
  node.kill();
  node.configure({ 'slotmesh-json': 'yes' });
  node.start();
  stage.cluster.advance(5000);
  const lines = ['MULTI', 'JSON.SET {a} $ 1', 'EXEC', 'JSON.GET {a}', 'JSON.SET {a} $ 2'];
  for (const line of lines) client.send(...line.split(' '));
  expect(lines.map(() => client.next())).toEqual(['OK', 'QUEUED', ['OK'], '1', 'OK']);
  expect(stage.cluster.call(owner, 'EXISTS', '__db1__:{a}')).toBe(1);
  expect(String(say(client, 'HELLO'))).toContain('ReJSON');
  const calls = say(new VirtualClient(stage.cluster, node), 'INFO commandstats');
  expect(calls).toContain('cmdstat_command|info:calls=2,');
});

it('runs no command of a transaction alone if it cannot ask the nodes about it', () => {
  const stage = new VirtualProxy({}, { replicas: 0, directives: { 'slotmesh-json': 'no' } });
  const client = stage.connect();
  say(client, 'GET a');
  for (const node of stage.cluster.nodes) {
    node.kill();
    node.configure({ 'slotmesh-json': 'yes' });
    node.start();
  }
  stage.cluster.advance(5000);
  for (const node of [0, 1, 2]) stage.cluster.call(node, 'ACL', 'SETUSER', 'default', '-command');
  say(client, 'MULTI');
  expect(String(say(client, 'JSON.SET a $ 1'))).toContain('NOPERM');
  expect(String(say(client, 'EXEC'))).toContain('EXECABORT');
  expect(say(client, 'EXISTS a')).toBe(0);
});

it.each(['NOSUCH', `NOSUCH a\r\nb ${'x'.repeat(200)} c`, 'client nosuch a'])(
  'refuses an unknown command in a transaction as a node does (%#)',
  (line) => {
    const stage = new VirtualProxy({}, { replicas: 0 });
    const clients = [stage.connect(), new VirtualClient(stage.cluster, stage.cluster.nodes[0])];
    const [ours, theirs] = clients.map((client) =>
      ['MULTI', line, 'EXEC'].map((one) => String(say(client, one))),
    );
    expect(ours).toEqual(theirs);
  },
);
