// Clients that log in as users of the nodes, with a password or by a certificate.

import { seededRandom } from '@slotmesh/machine';
import { MemoryServers } from '@slotmesh/memory-host';
import { type Reply, ReplyError } from '@slotmesh/resp';
import { describe, expect, it, vi } from 'vitest';
import { BOARD } from '../../simulator/src/world/board-extension.ts';
import { DEFAULT_PROXY_SETTINGS, type ProxyCoreSettings } from '../src/index.ts';
import { VirtualClient, VirtualProxy } from './support/virtual-proxy.ts';

const APP = 'on >word ~app:* &news +@all -@dangerous';

/** The keys `app:1`, `app:2` and `other` are in different slots. */
class Stage extends VirtualProxy {
  readonly admin: VirtualClient;

  constructor(settings: Partial<ProxyCoreSettings> = {}, replicas = 0) {
    super({ passLogin: true, ...settings }, { replicas, extensions: [BOARD] });
    this.admin = this.logIn('default');
    expect(say(this.admin, `ACL SETUSER app ${APP}`)).toBe('OK');
  }

  logIn(user: string, password = 'word'): VirtualClient {
    const client = this.connect();
    expect(client.call('AUTH', user, password)).toBe('OK');
    return client;
  }

  withCertificate(...names: string[]): VirtualClient {
    const { core } = this.proxy;
    const accept = core.accept.bind(core);
    const spy = vi.spyOn(core, 'accept').mockImplementation((one) => accept(one, undefined, names));
    const client = this.connect();
    this.cluster.time.advanceUntil(() => spy.mock.calls.length > 0, 1000);
    spy.mockRestore();
    return client;
  }

  /** Behind the proxy's back. */
  onNodes(line: string): void {
    for (const i of this.cluster.nodes.keys()) this.cluster.call(i, ...line.split(' '));
  }

  closes(client: VirtualClient): boolean {
    return this.cluster.time.advanceUntil(() => client.isClosed, 3000);
  }
}

function shown(reply: Reply): unknown {
  if (Array.isArray(reply)) return reply.map(shown);
  return reply instanceof ReplyError ? `-${reply.message}` : reply;
}

const say = (client: VirtualClient, line: string) => shown(client.call(...line.split(' ')));
const NOPERM = expect.stringMatching(/^-NOPERM/);

describe.each([
  ['a password', (stage: Stage) => stage.logIn('app')],
  ['a certificate', (stage: Stage) => stage.withCertificate('nobody', 'app')],
])('a user with %s', (_, enter) => {
  it('needs the rights to the commands of extensions, and to all their keys', () => {
    const stage = new Stage();
    say(stage.admin, 'ACL SETUSER app %R~other -@all +@json -json.del +bf.exists');
    const client = enter(stage);
    expect(say(client, 'JSON.MSET app:1 $ 1 app:2 $ 2')).toBe('OK');
    for (const line of [
      'JSON.MSET app:1 $ 3 other $ 3',
      'JSON.DEL app:1',
      'BF.ADD app:3 x',
      'JSON.GET secret',
      'JSON.DEBUG MEMORY secret',
    ]) {
      expect([line, say(client, line)]).toEqual([line, NOPERM]);
    }
    expect(say(client, 'JSON.MGET app:1 other app:2 .')).toEqual(['1', null, '2']);
    expect(say(client, 'BF.EXISTS other x')).toBe(0);
    say(stage.admin, 'ACL SETUSER app -@read');
    expect(say(client, 'JSON.GET app:1')).toEqual(NOPERM);
  });

  it('cannot run a forbidden command through the handler of an extension', () => {
    const stage = new Stage();
    const line = 'BOARD.SCORE app:{a}ranks app:{a}games ada 3';
    say(stage.admin, 'ACL SETUSER app -zincrby');
    expect(say(enter(stage), line)).toEqual(NOPERM);
    say(stage.admin, 'ACL SETUSER app +zincrby');
    expect(say(stage.logIn('app'), line)).toEqual([1, 3, 0]);
  });

  it('gets the replies of one plain server with the same rules, and leaves the same data', () => {
    const stage = new Stage({ crossSlot: true });
    const plain = new MemoryServers(1);
    plain.nodes[0].start(() => undefined);
    plain.advance(100);
    const [plainAdmin, theirs] = [0, 1].map(() => new VirtualClient(plain, plain.nodes[0]));
    say(plainAdmin, `ACL SETUSER app ${APP}`);
    say(theirs, 'AUTH app word');
    const ours = enter(stage);
    const random = seededRandom(1, 2, 3, 4);
    const pick = <T>(list: readonly T[]): T => list[random.below(list.length)];
    const keys = ['a', 'b', 'c', 'd'];
    const lines = [
      'GET k',
      'SET k 1',
      'INCR k',
      'MGET k k',
      'MSET k 2 k 3',
      'DEL k k',
      'EXISTS k k k',
    ];
    lines.push('MULTI', 'EXEC', 'EXEC', 'PING', 'ECHO x', 'PUBLISH k x');
    const grants = [
      '~a',
      '~b',
      '%R~c',
      '%W~d',
      '~[cd]',
      '&a',
      '-mset',
      '-@write',
      '-ping',
      '-echo',
    ];
    let refused = 0;
    for (let round = 0; round < 40; round++) {
      const some = () => grants.filter(() => random.below(3) === 0);
      const rules = ['reset', 'on', '>word', '+@all', ...some(), `(+@all ${some().join(' ')})`];
      for (const admin of [stage.admin, plainAdmin]) {
        expect(admin.call('ACL', 'SETUSER', 'app', ...rules)).toBe('OK');
      }
      for (let i = 0; i <= 15; i++) {
        const line = i === 15 ? 'EXEC' : pick(lines).replace(/\bk\b/g, () => pick(keys));
        const reply = say(theirs, line);
        if (String(reply).startsWith('-NOPERM')) refused++;
        expect([rules, line, say(ours, line)]).toEqual([rules, line, reply]);
      }
      expect(stage.admin.call('MGET', ...keys)).toEqual(plainAdmin.call('MGET', ...keys));
    }
    expect(refused).toBeGreaterThan(100);
  });

  it('needs rights for the commands of the proxy, and for those that it replaces', () => {
    const stage = new Stage({ crossSlot: true });
    const client = enter(stage);
    expect(say(client, 'ACL WHOAMI')).toBe('app');
    say(stage.admin, 'MSET app:1 1 other 1');
    say(stage.admin, 'RPUSH app:2 job');
    for (const line of [
      ...['CLIENT LIST', 'CLIENT KILL USER default', 'SLOWLOG GET', 'COMMANDLOG GET 1 slow'],
      ...['PROXY HOTKEYS', 'INFO', 'ACL LOG', 'KEYS *', 'FLUSHDB', 'BLPOP app:2 other 1'],
      ...['WATCH app:1 other', 'SUBSCRIBE news secrets', 'ACL SETUSER app ~*'],
    ]) {
      expect([line, say(client, line)]).toEqual([line, NOPERM]);
    }
    expect(say(stage.admin, 'DBSIZE')).toBe(3);
    // A right that is granted at the nodes works at once.
    stage.onNodes('ACL SETUSER app +slowlog +client|list');
    expect(say(client, 'PROXY BIGKEYS 0')).toEqual([]);
    expect(say(client, 'CLIENT LIST USER app')).toMatch(/^id=.* user=app .*\n$/);
  });

  it('is disconnected when it loses its channel, or is deleted, but not when it is turned off', () => {
    const stage = new Stage();
    const [subscriber, idle] = [enter(stage), enter(stage)];
    say(subscriber, 'SUBSCRIBE news');
    say(idle, 'GET app:1');
    stage.onNodes('ACL SETUSER app resetchannels');
    expect(stage.closes(subscriber)).toBe(true);
    expect(say(stage.admin, 'PUBLISH news x')).toBe(0);
    stage.onNodes('ACL SETUSER app off');
    stage.cluster.advance(2000);
    expect(say(idle, 'GET app:1')).toBeNull();
    stage.onNodes('ACL DELUSER app');
    expect(stage.closes(idle)).toBe(true);
    expect(stage.lines.filter((line) => line.startsWith('Node '))).toEqual([]);
  });

  it('keeps its rights, and no others, while primaries fail', () => {
    const stage = new Stage({}, 1);
    const [client, subscriber] = [enter(stage), enter(stage)];
    say(client, 'MSET app:1 1 app:2 2');
    say(subscriber, 'SUBSCRIBE news');
    // The first is the node that the proxy asks for the rules.
    for (const primary of [2, 0]) {
      stage.cluster.advance(5000);
      stage.cluster.nodes[primary].kill();
      expect(say(enter(stage), 'MGET app:1 other')).toEqual(NOPERM);
      expect(say(client, 'MGET app:1 app:2')).toEqual(['1', '2']);
    }
    stage.cluster.advance(10_000);
    say(client, 'PUBLISH news x');
    expect(subscriber.next()).toEqual(['message', 'news', 'x']);
  });

  it('gets nothing from a blocked command or a transaction whose rights have ended', () => {
    const stage = new Stage();
    const [blocked, queued] = [enter(stage), enter(stage)];
    blocked.send('BLPOP', 'app:1', '0');
    for (const line of ['MULTI', 'SET app:2 1']) say(queued, line);
    say(stage.admin, 'ACL SETUSER app resetkeys');
    expect(String(say(queued, 'EXEC'))).toMatch(/EXECABORT|NOPERM/);
    say(stage.admin, 'RPUSH app:1 job');
    stage.cluster.advance(2000);
    expect(say(stage.admin, 'EXISTS app:1 app:2')).toBe(1);
    expect(String(shown(blocked.received))).not.toContain('job');
  });
});

describe('a certificate', () => {
  it('logs in no unknown or disabled user, and ACL LOG says so', () => {
    const stage = new Stage();
    say(stage.admin, 'ACL SETUSER app off');
    for (const name of ['nobody', 'app']) {
      expect(say(stage.withCertificate(name), 'GET app:1')).toMatch(/^-NOAUTH/);
    }
    expect(String(say(stage.admin, 'ACL LOG 1'))).toMatch(/tls-cert.*username,app.*node,proxy/);
  });

  it('whose user no node can confirm is disconnected', () => {
    const stage = new Stage({ retrySeconds: 1 });
    for (const node of stage.cluster.nodes) node.kill();
    expect(stage.closes(stage.withCertificate('app'))).toBe(true);
  });

  it('lets only a user with all rights run what the proxy cannot check', () => {
    const stage = new Stage();
    say(stage.admin, 'ACL SETUSER app +sort');
    const client = stage.withCertificate('app');
    const script = ['EVAL', "return redis.call('SET', '{app:1}', 1)", '1', 'app:1'];
    expect(shown(client.call(...script))).toEqual(NOPERM);
    expect(say(client, 'NOSUCH other')).toEqual(NOPERM);
    expect(say(client, 'SORT app:1 GET {app:1}*')).toContain('insufficient ACL permissions');
    say(stage.admin, 'ACL SETUSER app allkeys allchannels +@all');
    expect(client.call(...script)).toBe('OK');
    expect([say(client, 'RESET'), say(client, 'PING')]).toEqual([
      'RESET',
      expect.stringMatching(/^-NOAUTH/),
    ]);
  });
});

describe('a password', () => {
  it('is never left out', () => {
    const client = new Stage().connect();
    for (const user of ['app', '', 'nobody']) {
      expect(shown(client.call('AUTH', user, ''))).toMatch(/^-WRONGPASS/);
      expect(shown(client.call('HELLO', '2', 'AUTH', user, ''))).toMatch(/^-WRONGPASS/);
    }
    expect(say(client, 'HELLO 2 SETNAME auth nosuch AUTH app word')).toMatch(/^-ERR/);
    expect(say(client, 'PING')).toMatch(/^-NOAUTH/);
  });

  it('that was changed disconnects a client when it needs a new connection, and no others', () => {
    const stage = new Stage();
    const [old, bystander] = [stage.logIn('app'), stage.logIn('app')];
    say(old, 'GET app:1');
    say(stage.admin, 'ACL SETUSER app resetpass >new');
    const renewed = stage.logIn('app', 'new');
    expect(say(old, 'GET app:1')).toBeNull();
    expect(say(old, 'BLPOP app:1 1')).toMatch(/^-WRONGPASS.*from node/);
    expect(stage.closes(old)).toBe(true);
    expect(say(bystander, 'GET app:1')).toBeNull();
    expect(say(renewed, 'MGET app:1 app:2')).toEqual([null, null]);
    expect(stage.lines.filter((line) => line.startsWith('Node '))).toEqual([]);
  });

  it('keeps no connections after its clients have left', () => {
    const stage = new Stage();
    const client = stage.logIn('app');
    say(client, 'GET app:1');
    client.connection.end();
    const owner = stage.ownerOf('app:1');
    const clients = () =>
      new TextDecoder().decode(stage.cluster.call(owner, 'CLIENT', 'LIST') as Uint8Array);
    expect(clients()).toContain('user=app');
    stage.cluster.advance(90_000);
    expect(clients()).not.toContain('user=app');
  });

  it('of the proxy can be changed while it runs', () => {
    const stage = new VirtualProxy(
      { nodePassword: 'old' },
      { replicas: 0, directives: { requirepass: 'old' } },
    );
    const client = stage.connect();
    expect(say(client, 'CONFIG SET requirepass new')).toBe('OK');
    stage.proxy.core.changeSettings({ ...DEFAULT_PROXY_SETTINGS, nodePassword: 'new' });
    expect(say(client, 'BLPOP list 0.1')).toBeNull();
    expect(String(say(client, 'SLOWLOG GET'))).not.toContain('new');
  });
});

it('refuses commands about other clients while it may not read the rules, and leaves the rest to the nodes', () => {
  const stage = new Stage();
  stage.onNodes('ACL SETUSER default -acl|getuser');
  const client = stage.logIn('app');
  expect(say(client, 'CLIENT LIST')).toMatch(/^-NOPERM.*needs ACL GETUSER/);
  expect([say(client, 'SET app:1 1'), say(client, 'SET other 1')]).toEqual(['OK', NOPERM]);
  expect(say(stage.withCertificate('app'), 'GET app:1')).toMatch(/^-NOAUTH/);
});

it('deletes no key in a FLUSHDB that it could not finish', () => {
  const stage = new Stage({ crossSlot: true });
  say(stage.admin, 'ACL SETUSER app +flushdb ~__db1__:*');
  for (const line of ['SELECT 1', 'SET a 1', 'SELECT 0', 'MSET app:1 1 other 1'])
    say(stage.admin, line);
  const client = stage.logIn('app');
  expect(say(client, 'FLUSHDB')).toEqual(NOPERM);
  expect([say(client, 'SELECT 1'), say(client, 'FLUSHDB')]).toEqual(['OK', 'OK']);
  expect([say(stage.admin, 'DBSIZE'), say(client, 'KEYS *')]).toEqual([2, NOPERM]);
  expect([say(stage.admin, 'SELECT 1'), say(stage.admin, 'DBSIZE')]).toEqual(['OK', 0]);
});

describe.each([
  ['a password', (stage: Stage) => stage.logIn('limited')],
  ['a certificate', (stage: Stage) => stage.withCertificate('limited')],
])('with emulated databases, a user with %s and rules for databases', (_, enter) => {
  function scene(...rules: string[]) {
    const stage = new Stage({ crossSlot: true });
    stage.admin.call('ACL', 'SETUSER', 'limited', 'on', '>word', '~*', '+@all', ...rules);
    for (const line of ['SELECT 1', 'SET price 10']) say(stage.admin, line);
    return { stage, admin: stage.admin, client: enter(stage) };
  }

  it('changes nothing where it may only read', () => {
    const { admin, client } = scene('db=0', '(~* +@read +select db=1)');
    expect([say(client, 'SELECT 1'), say(client, 'GET price')]).toEqual(['OK', '10']);
    for (const line of ['SET price 0', 'DEL price other', 'FLUSHDB', 'FLUSHALL', 'BLPOP a b 1']) {
      expect(say(client, line), line).toEqual(NOPERM);
    }
    expect(['MULTI', 'SET price 0'].map((line) => say(client, line))).toEqual(['OK', NOPERM]);
    expect([say(client, 'EXEC'), say(admin, 'GET price')]).toEqual([
      expect.stringMatching(/^-EXECABORT/),
      '10',
    ]);
  });

  it('cannot read another database in any way', () => {
    const { client } = scene('db=0');
    const lines = [
      ...['SELECT 1', 'GET __db1__:price', 'CLUSTER GETKEYSINSLOT 1 1'],
      "EVAL return(redis.call('get','__db1'..'__:price')) 0",
    ];
    for (const line of lines) expect(say(client, line), line).toMatch(/^-(NOPERM|ERR this name)/);
    expect(['KEYS *', 'RANDOMKEY', 'DBSIZE'].map((line) => say(client, line))).toEqual([
      [],
      null,
      0,
    ]);
  });

  it('loses a database that it has selected when its rules change', () => {
    const { stage, admin, client } = scene();
    expect([say(client, 'SELECT 1'), say(client, 'GET price')]).toEqual(['OK', '10']);
    say(admin, 'ACL SETUSER limited db=0');
    stage.cluster.time.advance(2000);
    expect([say(client, 'GET price'), say(client, 'SELECT 0')]).toEqual([NOPERM, 'OK']);
  });
});

it('does not carry an emulated database over to a user who may not use it', () => {
  const { admin } = new Stage({ crossSlot: true });
  for (const line of ['ACL SETUSER app db=0', 'SELECT 1', 'SET app:1 1']) say(admin, line);
  expect([say(admin, 'AUTH app word'), say(admin, 'GET app:1')]).toEqual(['OK', NOPERM]);
});

it('sends changes of users to replicas too, names the nodes that miss one, and merges the logs', () => {
  const stage = new Stage({}, 1);
  const { admin, cluster } = stage;
  for (const i of cluster.nodes.keys()) expect(cluster.call(i, 'ACL', 'USERS')).toHaveLength(2);
  const client = stage.logIn('app');
  for (const line of ['GET a', 'GET b', 'MGET app:1 c']) {
    say(client, line);
    cluster.advance(10);
  }
  const log = say(admin, 'ACL LOG') as string[][];
  expect(log.map((entry) => entry[entry.indexOf('object') + 1])).toEqual(['c', 'b', 'a']);
  expect(new Set(log.map((entry) => entry.at(-1))).size).toBe(3);
  expect([say(admin, 'ACL LOG RESET'), say(admin, 'ACL LOG')]).toEqual(['OK', []]);
  expect(say(admin, 'ACL SETUSER app nonsense')).toMatch(/^-ERR Error in ACL SETUSER/);

  const replica = cluster.nodes[5];
  replica.kill();
  const missed = `on 5 of 6 nodes. It failed on ${replica.address}:${replica.port}`;
  expect(say(admin, 'ACL DELUSER app')).toContain(missed);
  expect(say(admin, 'CONFIG SET maxmemory 0 requirepass secret')).toContain(missed);
});

it.each([{}, { password: 'word' }, { passLogin: true }])(
  'ACL LOG has each failed login once, with the settings %o',
  (settings) => {
    const stage = new VirtualProxy(settings, { replicas: 0 });
    const client = stage.connect();
    for (const line of ['AUTH nobody hidden', 'HELLO 2 AUTH 张三 hidden', 'AUTH  hidden']) {
      expect(say(client, line)).toMatch(/^-WRONGPASS/);
      stage.cluster.advance(10);
    }
    expect(say(client, 'AUTH default word')).toBe('OK');
    const log = say(client, 'ACL LOG') as string[][];
    const fields = ['count', 'reason', 'username'];
    expect(log.map((entry) => fields.map((name) => entry[entry.indexOf(name) + 1]))).toEqual(
      ['', '张三', 'nobody'].map((user) => [1, 'auth', user]),
    );
    expect(String(log)).not.toContain('hidden');
  },
);
