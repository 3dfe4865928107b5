// An import outlasts short outages, and addresses that lead to another server for a while.

import { describe, expect, it } from 'vitest';
import { mapWorkOf } from '../../../../scripts/testing/map-work.ts';
import { Stopped } from '../../src/import/errors.ts';
import { Channel, ClusterSurvey } from '../../src/import/servers.ts';
import { Source } from '../../src/import/source/source.ts';
import { Import, type ImportAccess, StopSignal } from '../../src/internal/index.ts';
import { Killed, Site } from '../admin/site.ts';
import { ToolProcess } from './tool-process.ts';

const [TARGET, SOURCE, OTHER] = [0, 1, 2];

/** Three clusters of one node each. The source has a key. */
function threeClusters(): Site {
  const site = Site.empty(3);
  for (const node of [TARGET, SOURCE, OTHER])
    site.call(node, 'CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
  site.servers.advance(3000);
  expect(site.call(SOURCE, 'SET', 'key', 'value')).toBe('OK');
  return site;
}

/** Imports and cuts over. Returns the notes of the tool. */
function runImport(tool: ToolProcess, from = SOURCE, notes: string[] = []): string[] {
  const job = new Import(
    { name: 'import', from: tool.accessTo(from), cutsOver: true, aborts: false, stopMsMax: 5000 },
    {
      time: tool.time,
      cluster: tool.accessTo(TARGET),
      output: { step: () => undefined, status: () => undefined, note: (text) => notes.push(text) },
      uniqueId: () => `import-${notes.length}`,
    },
  );
  const { start } = tool.perform(job.plan(), job);
  tool.perform(start!(new StopSignal()), job);
  return notes;
}

/** Until the returned function is called, the address of `node` leads to `stranger`. */
function lendAddress(site: Site, node: number, stranger: number): () => void {
  const { route } = site;
  site.route = (to) => (to.host === site.address(node).host ? site.address(stranger) : to);
  return () => {
    site.route = route;
  };
}

describe('an outage of the cluster', () => {
  it('costs the source one further snapshot, however many attempts it lasts', () => {
    const site = threeClusters();
    const tool = new ToolProcess(site);
    const requireReplicas = (count: string) =>
      site.servers
        .connect(TARGET)
        .send(['CONFIG', 'SET', 'min-replicas-to-write', count], () => {});
    let snapshots = 0;
    tool.onSent = ([name]) => {
      if (name !== 'PSYNC' || ++snapshots > 1) return;
      requireReplicas('1');
      site.servers.time.after(5000, () => requireReplicas('0'));
    };
    expect(runImport(tool).join()).toContain('NOREPLICAS');
    expect([snapshots, site.call(TARGET, 'GET', 'key')]).toEqual([2, 'value']);
  });

  it('lets the import start over if a shard that has lost its data crashes again', () => {
    const site = threeClusters();
    const tool = new ToolProcess(site);
    const target = site.servers.nodes[TARGET];
    let [crashes, surveys] = [0, 0];
    const crash = () => {
      crashes++;
      target.kill();
      site.servers.time.after(500, () => target.start());
    };
    tool.onSent = ([name, , step], host) => {
      if (crashes === 0 && step === 'LOADED') crash();
      if (crashes !== 1 || name !== 'INFO' || host !== target.address || !target.isRunning) return;
      // The first survey finds the loss. The second asks whether the import may start over.
      if (++surveys === 2) crash();
    };
    expect(runImport(tool)).toContain('A primary has restarted without its data. Starting over.');
    expect([crashes, site.call(TARGET, 'GET', 'key')]).toEqual([2, 'value']);
  });
});

it('names the fenced source to a run from another one, because --abort refuses that one too', () => {
  const site = threeClusters();
  const tool = new ToolProcess(site);
  tool.onSent = ([name, second]) => {
    tool.isDead ||= name === 'CONFIG' && second === 'SET';
  };
  expect(() => runImport(tool)).toThrow(Killed);
  expect(() => runImport(new ToolProcess(site), OTHER)).toThrow(/may have fenced 10.0.0.2:6379/);
});

it('waits for a Sentinel that has yet to meet its primary', () => {
  const site = Site.empty(2, { 'cluster-enabled': 'no' });
  const tool = new ToolProcess(site);
  const [, runId] = /run_id:(\w+)/.exec(String(site.call(SOURCE, 'INFO'))) as string[];
  const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;
  let questions = 0;
  const answer = (name: unknown): string => {
    if (name === 'INFO') return bulk('redis_mode:sentinel');
    const { host: ip, port } = site.address(SOURCE);
    const runid = ++questions > 5 ? runId : '';
    const fields = { name: 'main', flags: 'master', ip, port: `${port}`, runid };
    return `*1\r\n*10\r\n${Object.entries(fields).flat().map(bulk).join('')}`;
  };
  const { address, open } = tool.accessTo(0);
  const sentinel: ImportAccess = {
    address,
    open(to, timeoutMs, done) {
      if (to.host !== address.host) return open(to, timeoutMs, done);
      let replies = '';
      done({
        isOpen: true,
        send: (commands) => {
          replies = commands.map(([name]) => answer(name)).join('');
        },
        read: (_ms, resume) => resume(Buffer.from(replies)),
        close: () => undefined,
      });
    },
  };
  expect(tool.perform(new Source(sentinel).primaries())).toMatchObject([{ runId }]);
});

describe('a server that gets its address back', () => {
  it('is reached by the next command for its id', () => {
    const site = threeClusters();
    const tool = new ToolProcess(site);
    const channel = new Channel(tool.accessTo(SOURCE));
    const server = { address: site.address(SOURCE), node: site.id(SOURCE) };
    const countKeys = () => tool.perform(channel.call(server, [['DBSIZE']]));
    const giveBack = lendAddress(site, SOURCE, OTHER);
    expect(countKeys).toThrow('10.0.0.2:6379');
    giveBack();
    expect(countKeys()).toEqual([1]);
  });

  it('is reached by the next survey', () => {
    const site = Site.empty(3);
    site.call(0, 'CLUSTER', 'MEET', site.address(1).host, '6379');
    site.servers.advance(3000);
    const tool = new ToolProcess(site);
    const survey = new ClusterSurvey(tool.accessTo(0));
    const answering = () => tool.perform(survey.nodes()).filter(({ report }) => report).length;
    const giveBack = lendAddress(site, 1, 2);
    expect(answering()).toBe(1);
    giveBack();
    expect(answering()).toBe(2);
  });

  /** Standalone servers: node 1 is a replica of node 0. */
  function replicated(): Site {
    const site = Site.empty(3, { 'cluster-enabled': 'no' });
    site.call(1, 'REPLICAOF', site.address(0).host, '6379');
    site.servers.advance(3000);
    return site;
  }

  it('is proven as a replica of the source', () => {
    const site = replicated();
    const tool = new ToolProcess(site);
    const source = new Source(tool.accessTo(0));
    const [primary] = tool.perform(source.primaries());
    const prove = () => tool.perform(source.proveReplica(primary.replicas[0], primary));
    const giveBack = lendAddress(site, 1, 2);
    expect(prove).toThrow('has no copy');
    giveBack();
    expect(site.call(1, 'INFO')).toContain(`run_id:${prove().runId}`);
  });

  it('is found as the primary of the given replica', () => {
    const site = replicated();
    const tool = new ToolProcess(site);
    const source = new Source(tool.accessTo(1));
    const find = () => tool.perform(source.primaries());
    const giveBack = lendAddress(site, 0, 2);
    expect(find).toThrow('has no copy');
    giveBack();
    expect(site.call(0, 'INFO')).toContain(`run_id:${find()[0].runId}`);
  });
});

it('names the fence after a cut-over that has failed, also if the source was fenced before', () => {
  const site = threeClusters();
  const tool = new ToolProcess(site);
  site.call(SOURCE, 'CONFIG', 'SET', 'min-replicas-to-write', '1000000');
  let marks = 0;
  tool.onSent = ([, , step]) => {
    // The second mark follows the fence.
    if (step === 'STATE' && ++marks === 2) site.kill(TARGET);
  };
  const notes: string[] = [];
  expect(() => runImport(tool, SOURCE, notes)).toThrow('no progress');
  expect(notes.join()).toContain('may still be fenced');
});

it('leaves no connection open, at whatever command it is stopped, or the process would never end', () => {
  const site = threeClusters();
  site.kill(SOURCE);
  site.servers.nodes[SOURCE].configure({ 'cluster-enabled': 'no' });
  site.start(SOURCE);
  site.servers.advance(100);
  expect(site.call(SOURCE, 'SET', 'key', 'value')).toBe('OK');
  const leaks: number[] = [];
  for (let stopAt = 1, isStopped = true; isStopped; stopAt += 2) {
    const tool = new ToolProcess(site);
    const wires = [];
    const counted = (access: ImportAccess): ImportAccess => ({
      ...access,
      open: (address, timeoutMs, done) =>
        access.open(address, timeoutMs, (wire) => done(wires[wires.push(wire) - 1])),
    });
    const ignore = () => undefined;
    const job = new Import(
      { name: 'import', from: counted(tool.accessTo(SOURCE)), cutsOver: true, stopMsMax: 5000 },
      {
        time: tool.time,
        cluster: counted(tool.accessTo(TARGET)),
        output: { step: ignore, status: ignore, note: ignore },
        uniqueId: () => `import-${stopAt}`,
      },
    );
    const { start } = tool.perform(job.plan(), job);
    const signal = new StopSignal();
    let sent = 0;
    tool.onSent = () => ++sent === stopAt && tool.time.after(0, () => signal.stop(new Stopped()));
    try {
      tool.perform(start!(signal), job);
      isStopped = false;
    } catch (error) {
      expect(error).toBeInstanceOf(Stopped);
    }
    job.close();
    site.servers.advance(50);
    if (wires.some(({ isOpen }) => isOpen)) leaks.push(stopAt);
  }
  expect([leaks, site.call(TARGET, 'GET', 'key')]).toEqual([[], 'value']);
});

it('verifies long keys without comparing all pairs', () => {
  const site = threeClusters();
  const keys = [1, 2, 3].map((i) => `${'q'.repeat(17_000)}${i}`);
  for (const key of keys) site.call(SOURCE, 'SET', key, '1');
  expect(mapWorkOf(() => runImport(new ToolProcess(site))).slowSearches).toBe(0);
  expect(site.call(TARGET, 'DBSIZE')).toBe(4);
});
