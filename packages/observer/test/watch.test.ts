import { keyForSlot } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { applyUpdate, EMPTY_VIEW, HISTORY_MAX } from '../src/index.ts';
import { Scene } from './scene.ts';

const codesOf = ({ view }: Scene) => view.health.findings.map(({ code }) => code);

describe('a quiet cluster', () => {
  it('stays in order with a note about lost writes', () => {
    const scene = new Scene();
    scene.cluster.nodes[0].disk.files.set('/dump.rdb.set-aside-7-0123abcd', new Uint8Array(1));
    const notes = [{ code: 'LOST_WRITES', message: '10.0.0.1:6379 has 1 file of lost writes.' }];
    expect(scene.watch().view.health).toMatchObject({ status: 'ok', findings: [], notes });
  });

  it('is found from one address', () => {
    const scene = new Scene().watch();
    const { ids, view } = scene;
    expect(view.health).toEqual({ status: 'ok', problem: null, findings: [] });
    expect(view.nodes.map(({ id }) => ids.indexOf(id))).toEqual([0, 3, 1, 4, 2, 5]);
    expect(view.shards[0]).toEqual({
      primary: ids[0],
      replicas: [ids[3]],
      slots: [[0, 5460]],
      slotCount: 5461,
    });
    expect(scene.node(3)).toMatchObject({
      address: '10.0.0.4:6379',
      server: expect.stringMatching(/^slotmesh \d/),
      role: 'replica',
      primary: ids[0],
      replication: 'online',
      failure: null,
      silence: null,
    });
  });

  it('costs one small update a second, and no change of the nodes', () => {
    const scene = new Scene().watch();
    scene.cluster.advance(10_000);
    scene.updates.length = 0;
    scene.cluster.advance(10_000);
    expect(scene.updates.map((update) => update.kind === 'change' && update.replace)).toEqual(
      Array(10).fill({}),
    );
    expect(scene.view.events).toEqual([]);
    expect(scene.sent).not.toMatch(/CONFIG|RESET/);
  });

  it("shows the commands of clients without the observer's own", () => {
    const scene = new Scene({ replicas: 0, delayMs: 3 }).watch();
    const client = scene.cluster.connect(0);
    for (let i = 0; i < 500; i++) {
      client.send(['SET', `{${keyForSlot(7)}}${i % 20}`, 'x'], () => undefined);
      scene.cluster.advance(10);
    }
    expect(scene.load(0)).toMatchObject({ commandsPerSecond: 100, keys: 20, latencyMs: 6 });
    expect(scene.load(1)).toMatchObject({ commandsPerSecond: 0, lagBytes: null });
    expect(scene.view.totals.at(-1)).toMatchObject({ commandsPerSecond: 100, keys: 20 });
  });

  it('is left alone without a subscriber', () => {
    const scene = new Scene();
    scene.cluster.advance(5000);
    expect(scene.sent).toBe('');
    scene.watch().cluster.advance(3000);
    scene.unsubscribe();
    scene.sent = '';
    scene.cluster.advance(5000);
    expect([scene.sent, scene.openConnections]).toEqual(['', 0]);
    scene.cluster.nodes[0].kill();
    expect(scene.watch().view.nodes).toHaveLength(6);
    expect(scene.view.totals.length).toBeGreaterThan(1);
  });

  it('gives a late subscriber the view that an early one has built', () => {
    const scene = new Scene().watch();
    scene.cluster.nodes[1].kill();
    scene.cluster.advance(8000);
    let late = EMPTY_VIEW;
    scene.observer.subscribe((update) => {
      late = applyUpdate(late, update);
    });
    scene.cluster.advance(2000);
    expect(late).toEqual(scene.view);
  });

  it('has a history of bounded length', () => {
    const scene = new Scene({ primaries: 1, replicas: 0 }).watch();
    scene.cluster.advance(70_000);
    expect(scene.view.loads).toHaveLength(HISTORY_MAX.loads);
    expect(scene.view.totals.length).toBeGreaterThan(HISTORY_MAX.loads);
  });
});

describe('a failover', () => {
  const FAILOVER = ['pfail 0', 'fail 0', 'election 3', 'vote 3', 'vote 3', 'promoted 3'];
  const isOfElection = (line: string) => /fail|election|vote|promoted/.test(line);

  it.each(['kill', 'pause'] as const)('shows within half a second, after %s of the seed', (how) => {
    const scene = new Scene({ delayMs: 1 }).watch();
    const { cluster, ids } = scene;
    cluster.nodes[0][how]();
    scene.until(() => scene.node(0)?.silence);
    expect(codesOf(scene)).toContain('NODE_UNREACHABLE');
    while (!scene.text(3, 'INFO', 'replication').includes('role:master')) cluster.advance(10);
    expect(scene.until(({ shards }) => shards[0].primary === ids[3], 500)).toBeLessThan(500);
    cluster.advance(2000);
    expect(scene.story.filter(isOfElection)).toEqual(FAILOVER);
    expect(scene.view.events.find(({ kind }) => kind === 'vote')?.text).toMatch(
      /^10\.0\.0\.[23]:6379 votes for 10\.0\.0\.4:6379 in epoch \d+\.$/,
    );
    expect(scene.view.events.find(({ kind }) => kind === 'promoted')?.replaces).toBe(ids[0]);
    expect(scene.node(0)).toMatchObject({ failure: 'fail' });
    expect(scene.load(0)).toBeUndefined();

    cluster.nodes[0][how === 'kill' ? 'start' : 'resume']();
    scene.until(({ health }) => health.status === 'ok');
    expect(scene.node(0)).toMatchObject({ role: 'replica', silence: null, failure: null });
    const comeback = [how === 'kill' ? 'restarted 0' : 'answering 0', 'following 0', 'recovered 0'];
    expect(scene.story).toEqual(expect.arrayContaining(comeback));
    expect(scene.story.filter((line) => /slots-moved|joined|left/.test(line))).toEqual([]);
  });

  it('is on the time line although nobody was watching, whatever the clocks of the nodes say', () => {
    const scene = new Scene({ delayMs: 2 });
    scene.cluster.nodes[2].moveClock(-3_600_000);
    scene.watch().unsubscribe();
    scene.cluster.nodes[0].kill();
    scene.cluster.advance(20_000);
    expect(scene.watch().story.filter(isOfElection)).toEqual(FAILOVER);
  });

  it('gives the slots to the new primary while the old one is cut off and still claims them', () => {
    const scene = new Scene().watch();
    for (let other = 1; other < 6; other++) scene.cluster.setCut(0, other, true);
    scene.until(() => scene.node(3)?.role === 'primary');
    expect(
      scene.view.shards.map(({ primary, slotCount }) => [scene.ids.indexOf(primary), slotCount]),
    ).toEqual([
      [3, 5461],
      [1, 5461],
      [2, 5462],
      [0, 0],
    ]);
    scene.until(() => codesOf(scene).includes('NODE_CUT_OFF'));
  });
});

describe('nodes that do not answer', () => {
  it('delay no figure of the others', () => {
    const scene = new Scene().watch();
    scene.cluster.nodes[4].pause();
    const { atMs } = scene.view;
    const rounds = scene.view.loads.length;
    scene.cluster.advance(30_000);
    expect(scene.view.loads.length - rounds).toBe(30);
    expect(scene.view.loads.at(-1)?.nodes).toHaveLength(5);
    expect(Math.abs((scene.node(4)?.silence?.sinceMs ?? 0) - atMs)).toBeLessThan(1000);
    expect(scene.view.health.status).toBe('warning');
  });

  it('are shown as such, also if that is all of them', () => {
    const scene = new Scene().watch();
    for (const node of scene.cluster.nodes) node.kill();
    scene.until(({ health }) => health.status === 'unreachable');
    expect(scene.view.health.problem).toContain('10.0.0.1:6379 does not answer');
    expect(scene.view.nodes.filter(({ silence }) => silence !== null)).toHaveLength(6);
    for (const node of scene.cluster.nodes.slice(1)) node.start();
    scene.until(({ nodes }) => nodes.filter(({ silence }) => silence === null).length === 5);
  });

  it('may be the only seed at the start', () => {
    const scene = new Scene();
    scene.cluster.nodes[0].kill();
    expect(scene.watch().view).toMatchObject({ health: { status: 'unreachable' }, nodes: [] });
    scene.cluster.nodes[0].start();
    scene.until(({ health, nodes }) => health.status === 'ok' && nodes.length === 6);
  });
});

describe('members', () => {
  it('leave and join', () => {
    const scene = new Scene().watch();
    scene.text(5, 'CLUSTER', 'RESET', 'HARD');
    for (let i = 0; i < 5; i++) scene.text(i, 'CLUSTER', 'FORGET', scene.ids[5]);
    scene.until(({ nodes }) => nodes.length === 5);
    expect(scene.story).toContain('left 5');
    scene.until(() => scene.openConnections === 5);
    scene.text(5, 'CLUSTER', 'MEET', '10.0.0.1', '6379');
    scene.until(({ events }) => events.at(-1)?.text === '10.0.0.6:6379 has joined the cluster.');
    expect(scene.view.shards.at(-1)).toMatchObject({ slotCount: 0 });
  });

  it('need the right password', () => {
    const statusWith = (password?: string) => {
      const scene = new Scene({ replicas: 0 }, password ? { credentials: { password } } : {});
      for (let i = 0; i < 3; i++) scene.text(i, 'CONFIG', 'SET', 'requirepass', 'right');
      const { status, problem } = scene.watch().view.health;
      return problem ?? status;
    };
    expect(statusWith()).toContain('NOAUTH');
    expect(statusWith('wrong')).toContain('WRONGPASS');
    expect(statusWith('right')).toBe('warning');
  });

  it.each([
    ['-info', 'INFO'],
    ['-cluster|info', 'CLUSTER INFO'],
    ['-cluster|nodes', 'CLUSTER NODES'],
  ])('name the command that a user with %s lacks', (rule, command) => {
    const scene = new Scene({ replicas: 0 });
    for (let i = 0; i < 3; i++) scene.text(i, 'ACL', 'SETUSER', 'default', rule);
    expect(scene.watch().view.health.problem).toContain(`refuses ${command} with 'NOPERM `);
  });
});

describe('an open slot', () => {
  it('is a migration at once, and a finding if it stays open', () => {
    const scene = new Scene().watch();
    const { ids } = scene;
    scene.text(1, 'CLUSTER', 'SETSLOT', '5', 'IMPORTING', ids[0]);
    scene.text(0, 'CLUSTER', 'SETSLOT', '5', 'MIGRATING', ids[1]);
    scene.until(({ migrations }) => migrations.length > 0);
    expect(scene.view.migrations).toMatchObject([
      { source: ids[0], target: ids[1], slots: [[5, 5]], method: 'keys' },
    ]);
    expect(codesOf(scene)).toEqual([]);
    scene.until(({ health }) => health.status === 'failure');
    expect(scene.view.health.findings[0].message).toMatch(
      /^Slots 5: the migration from 10.0.0.1:6379 to/,
    );
  });
});

it('says that its addresses belong to two clusters, also if one answers late', () => {
  const seeds = [1, 2].map((n) => ({ host: `10.0.0.${n}`, port: 6379 }));
  const scene = new Scene({ primaries: 1 }, { seeds });
  const stranger = scene.cluster.nodes[1];
  scene.text(1, 'CLUSTER', 'RESET', 'HARD');
  scene.cluster.advance(1000);
  scene.text(1, 'CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
  stranger.pause();
  scene.observer.subscribe(() => undefined);
  scene.cluster.advance(200);
  stranger.resume();
  expect(scene.watch().view.health.problem).toContain('2 different clusters');
  stranger.kill();
  scene.until(({ health }) => health.problem === null);
});
