// The shared secret among servers in memory, where a link opens if both ends have the same one.

import { seededRandom } from '@slotmesh/machine';
import { MemoryClient, MemoryNode, MemoryServers } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { parseSecrets } from '../../src/security/secrets.ts';
import { keyOf, Moving, OTHER, plain, SOURCE, TARGET } from '../support/moving.ts';

const OLD = 'old-0123456789abcdef0123456789abcdef';
const NEW = 'new-0123456789abcdef0123456789abcdef';
const NEEDS_SECRET = /^-ERR Replication and migration need a connection with the shared secret/;
const bytesOf = (text) => new TextEncoder().encode(text);

function give(cluster, index, ...lines) {
  cluster.nodes[index].disk.files.set('/secret', bytesOf(lines.join('\n')));
  return plain(cluster.call(index, 'CONFIG', 'SET', 'slotmesh-secret-file', 'secret'));
}

/** The three steps of the manual. `between` is called after each node's change. */
function change(cluster, from, to, between = () => {}) {
  for (const lines of [[from, to], [to, from], [to]]) {
    for (const index of cluster.nodes.keys()) {
      expect(give(cluster, index, ...lines)).toBe('OK');
      cluster.advance(300);
      between();
    }
  }
}

function protectedCluster(replicas = 0) {
  const moving = new Moving(replicas);
  change(moving.cluster, 'none', OLD);
  moving.cluster.agree();
  return moving;
}

/** The secrets of all links that servers have accepted from each other. */
function secretsInUse({ network, nodes }) {
  const isNode = (address) => nodes.some((node) => node.address === address);
  const links = [...network.sockets].filter((end) => !end.isOpener && isNode(end.remoteAddress));
  return [...new Set(links.map((end) => end.tls?.secret))];
}

const field = (moving, index, section, name) =>
  new RegExp(`${name}:(.*)\r`).exec(moving.call(index, 'INFO', section))?.[1];

describe('a running cluster', () => {
  it('gets its first secret, changes it and drops it, and takes writes all the time', () => {
    const moving = new Moving(1);
    const { cluster } = moving;
    const epoch = cluster.nodes[0].server.cluster.topology.currentEpoch;
    const fullSyncs = field(moving, SOURCE, 'stats', 'sync_full');
    let count = 0;
    const write = () => expect(moving.call(SOURCE, 'INCR', keyOf(0, 0))).toBe(++count);
    for (const [from, to] of [
      ['none', OLD],
      [OLD, NEW],
      [NEW, 'none'],
    ]) {
      change(cluster, from, to, write);
      cluster.agree();
      expect(secretsInUse(cluster)).toEqual([to === 'none' ? undefined : to]);
      expect(cluster.nodes[0].server.security.isBusProtected).toBe(to !== 'none');
    }
    expect(cluster.nodes[0].server.cluster.topology.currentEpoch).toBe(epoch);
    expect(field(moving, SOURCE, 'stats', 'sync_full')).toBe(fullSyncs);
  });

  it('shows the step in INFO, and the secret nowhere', () => {
    const lines = [];
    const servers = new MemoryServers(1, { log: (_node, line) => lines.push(line) });
    servers.nodes[0].start();
    servers.advance(10);
    const call = (...words) => plain(servers.call(0, ...words));
    const modes = [['none', OLD], [OLD, 'none'], [OLD, NEW], [NEW]].map((file) => {
      give(servers, 0, ...file);
      return /secret_mode:(\w+)\r\nsecrets_valid:(\d)/.exec(call('INFO', 'tls')).slice(1).join();
    });
    expect(modes).toEqual(['accepted,1', 'used,1', 'required,2', 'required,1']);
    const refusal = give(servers, 0, OLD.slice(0, 20));
    expect(refusal).toMatch(/line 1 has fewer than 32 characters/);
    expect(call('INFO', 'tls')).toContain('secret_mode:required');
    const shown = [refusal, call('INFO', 'everything', 'tls'), call('CONFIG', 'GET', '*'), lines];
    expect(shown.join()).not.toContain('0123456789abcdef');
  });

  it('moves slots in both ways, and fails over', () => {
    const moving = protectedCluster(1);
    const { cluster } = moving;
    moving.fill(3, 2);
    moving.migrate(1);
    expect(moving.until('success', 'failed').state).toBe('success');
    moving.call(TARGET, 'CLUSTER', 'SETSLOT', '2', 'IMPORTING', moving.id(SOURCE));
    moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '2', 'MIGRATING', moving.id(TARGET));
    const { address, port } = cluster.nodes[TARGET];
    expect(moving.call(SOURCE, 'MIGRATE', address, `${port}`, keyOf(2, 0), '0', '1000')).toBe('OK');
    expect(secretsInUse(cluster)).toEqual([OLD]);
    moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '2', 'STABLE');
    cluster.nodes[TARGET].kill();
    cluster.agree();
    expect(moving.call(TARGET + 3, 'GET', keyOf(1, 1))).toBe('1 1');
  });
});

describe('a peer without the secret', () => {
  /** A new server sends MEET to a member. Returns whether a member knows it afterwards. */
  function getsIn({ cluster }, secret) {
    const { time, network } = cluster;
    const node = new MemoryNode({
      ...{ time, network, random: seededRandom(9), machine: 'other', address: '10.9.0.1' },
      ...{ unixStartMs: 1_700_000_000_000, log: () => {} },
      directives: {
        port: '6379',
        'cluster-enabled': 'yes',
        'protected-mode': 'no',
        'slotmesh-secret-file': 'secret',
      },
    });
    node.disk.files.set('/secret', bytesOf(secret));
    node.start();
    cluster.advance(100);
    const client = new MemoryClient((handler) =>
      cluster.open({ host: node.address, port: 6379 }, handler),
    );
    client.send(['CLUSTER', 'MEET', cluster.nodes[0].address, '6379'], () => {});
    cluster.advance(5000);
    return String(plain(cluster.call(0, 'CLUSTER', 'NODES'))).includes(node.address);
  }

  it('cannot join, unlike one that has it', () => {
    expect(['none', NEW, OLD].map((secret) => getsIn(protectedCluster(), secret))).toEqual([
      false,
      false,
      true,
    ]);
  });

  it('can neither take a replication stream nor feed a migration', () => {
    const moving = protectedCluster();
    for (const words of [
      ['SYNC'],
      ['PSYNC', '?', '-1'],
      ['CLUSTER', 'SYNCSLOTS', 'ESTABLISH', 'SOURCE', moving.id(TARGET)],
      ['RESTORE-ASKING', keyOf(0, 0), '0', 'payload'],
    ]) {
      expect(moving.call(SOURCE, ...words)).toMatch(NEEDS_SECRET);
    }
  });

  it('is not followed, and is sent no keys', () => {
    const servers = new MemoryServers(2);
    for (const node of servers.nodes) node.start();
    servers.advance(10);
    const { address } = servers.nodes[1];
    give(servers, 0, OLD);
    servers.call(0, 'SET', 'own', '1');
    expect(plain(servers.call(0, 'MIGRATE', address, '6379', 'own', '0', '1000'))).toMatch(
      /^-IOERR/,
    );
    servers.call(0, 'REPLICAOF', address, '6379');
    servers.advance(5000);
    expect(plain(servers.call(0, 'KEYS', '*'))).toEqual(['own']);
    give(servers, 1, OLD);
    servers.advance(5000);
    expect(plain(servers.call(0, 'KEYS', '*'))).toEqual([]);
  });

  it('loses its links when its secret is withdrawn', () => {
    const moving = protectedCluster(1);
    const { cluster } = moving;
    const replica = OTHER + 1;
    const others = [...cluster.nodes.keys()].filter((index) => index !== replica);
    for (const lines of [[OLD, NEW], [NEW, OLD], [NEW]]) {
      for (const index of others) give(cluster, index, ...lines);
    }
    cluster.advance(1000);
    expect(secretsInUse(cluster)).toEqual([NEW]);
    expect(field(moving, replica, 'replication', 'master_link_status')).toBe('down');
  });
});

describe('the file', () => {
  it('may have comments, a BOM, CRLF and UTF-16', () => {
    const text = `\ufeff# since May\r\n${NEW}  \r\n\r\n${OLD}`;
    expect(parseSecrets(bytesOf(text))).toEqual([NEW, OLD]);
    expect(parseSecrets(Buffer.from(text, 'utf16le'))).toEqual([NEW, OLD]);
  });

  it.each([
    ['', 'it has no secret'],
    ['x'.repeat(64), 'line 1 is not random'],
    [`${OLD}\n${OLD} ${NEW}`, 'line 2 has a space'],
    [OLD.repeat(20), 'more than 512'],
    [`${OLD}\n${NEW}\nnone`, 'more than 2 secrets'],
  ])('is refused: %#', (text, reason) => {
    expect(() => parseSecrets(bytesOf(text))).toThrow(reason);
  });
});
