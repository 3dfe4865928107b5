import { keyForSlot } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { HEAT_CELL_SLOTS } from '../src/index.ts';
import { Scene } from './scene.ts';

const HOT = 9000;
const CELL = Math.floor(HOT / HEAT_CELL_SLOTS);

describe('the heat map', () => {
  it('shows keys, bytes and operations in the cell of their slot', () => {
    const directives = { 'cluster-slot-stats-enabled': 'yes' };
    const scene = new Scene({ replicas: 0, directives }).watch();
    const client = scene.cluster.connect(1);
    for (let i = 0; i < 1000; i++) {
      client.send(['SET', `{${keyForSlot(HOT)}}${i % 10}`, 'x'.repeat(1000)], () => undefined);
      scene.cluster.advance(20);
    }
    const { keys, bytes, operations, hottest } = scene.view.heat.at(-1)!;
    expect(keys).toEqual(Array.from({ length: 256 }, (_, cell) => (cell === CELL ? 10 : 0)));
    expect(bytes?.[CELL]).toBeGreaterThan(10_000);
    expect(operations?.[CELL]).toBeCloseTo(50, 0);
    expect(hottest.map(({ slot }) => slot)).toEqual([HOT, HOT, HOT]);
    expect(scene.view.heatAdvice).toBeNull();
  });

  it('says what to turn on, and notices when that is done', () => {
    const scene = new Scene({ replicas: 0 }).watch();
    scene.text(1, 'SET', keyForSlot(HOT), 'x');
    scene.until(({ heat }) => heat.at(-1)?.keys?.[CELL] === 1);
    expect(scene.view.heat.at(-1)).toMatchObject({ bytes: null, operations: null });
    expect(scene.view.heatAdvice).toContain('CONFIG SET cluster-slot-stats-enabled yes');
    for (let i = 0; i < 3; i++) scene.text(i, 'CONFIG', 'SET', 'cluster-slot-stats-enabled', 'yes');
    scene.until(({ heat, heatAdvice }) => heatAdvice === null && heat.at(-1)?.bytes);
  });
});

describe('slow commands', () => {
  it('have their keys and their client, once, and no values', () => {
    const scene = new Scene({ replicas: 0 });
    const key = `{${keyForSlot(0)}}<img src=x onerror=alert(1)>`;
    const client = scene.cluster.connect(0);
    const commands = [
      ['CLIENT', 'SETNAME', '<b>shop'],
      ['CONFIG', 'SET', 'slowlog-log-slower-than', '0'],
      ['MSET', key, 'secret', `${key}2`, 'secret'],
      ['EVAL', 'return "secret"', '1', key, 'secret'],
      ['CONFIG', 'SET', 'slowlog-log-slower-than', '10000'],
    ];
    for (const command of commands) client.send(command, () => undefined);
    scene.watch().cluster.advance(3000);
    scene.unsubscribe();
    scene.watch().cluster.advance(3000);
    expect(scene.view.slowCommands).toMatchObject([
      { command: 'CONFIG SET', keys: [] },
      { command: 'MSET', keys: [key, `${key}2`], clientName: '<b>shop', node: scene.ids[0] },
      { command: 'EVAL', keys: [key] },
    ]);
    expect(JSON.stringify(scene.updates)).not.toContain('secret');
  });

  it('leave out those of the observer', () => {
    const scene = new Scene({ replicas: 0 });
    scene.text(0, 'CONFIG', 'SET', 'slowlog-log-slower-than', '0');
    scene.watch().cluster.advance(3000);
    expect(scene.text(0, 'SLOWLOG', 'LEN')).not.toBe('0');
    expect(scene.view.slowCommands.map(({ clientName }) => clientName)).not.toContain(
      'slotmesh-observer',
    );
  });
});

describe('a scrape', () => {
  it('needs no subscriber, has every node, and leaves no connection', () => {
    const scene = new Scene();
    scene.text(0, 'SET', keyForSlot(0), 'x');
    scene.cluster.nodes[4].pause();
    const page = scene.scrape();
    expect(page).toContain('redis_up{instance="10.0.0.1:6379"} 1\n');
    expect(page).toContain('redis_up{instance="10.0.0.5:6379"} 0\n');
    expect(page).toContain('slotmesh_member_slots{instance="10.0.0.1:6379"} 5461\n');
    expect(page).toMatch(/^redis_db_keys\{.*10\.0\.0\.1.*\} 1$/m);
    scene.cluster.advance(100);
    expect(scene.openConnections).toBe(0);
  });

  it('reports the known nodes as down if none answers', () => {
    const scene = new Scene();
    expect(scene.scrape()).toContain('slotmesh_cluster_reachable 1\n');
    for (const node of scene.cluster.nodes) node.kill();
    const page = scene.scrape();
    expect(page).toContain('slotmesh_cluster_reachable 0\n');
    expect(page.match(/^redis_up\b.* 0$/gm)).toHaveLength(6);
  });
});
