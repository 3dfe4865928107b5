// The benches run with tiny inputs, so that they cannot rot; their figures mean nothing here.
// replicas/trials.test.ts runs what the benchmarks `failover` and `two-primaries` measure.

import { expect, it, vi } from 'vitest';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { run as appendOnly } from '../../bench/append-only.bench.ts';
import { run as bloom } from '../../bench/bloom.bench.ts';
import { run as cache } from '../../bench/cache.bench.ts';
import { run as durable } from '../../bench/durable.bench.ts';
import { run as evalsha } from '../../bench/evalsha.bench.ts';
import { run as fullSync } from '../../bench/full-sync.bench.ts';
import { run as headline } from '../../bench/headline.bench.ts';
import { run as hundredNodes } from '../../bench/hundred-nodes.bench.ts';
import { run as idle } from '../../bench/idle.bench.ts';
import { run as ioThreads } from '../../bench/io-threads.bench.ts';
import { run as json } from '../../bench/json.bench.ts';
import { run as largeCollections } from '../../bench/large-collections.bench.ts';
import { run as latency } from '../../bench/latency.bench.ts';
import { run as memory } from '../../bench/memory.bench.ts';
import { run as migration } from '../../bench/migration.bench.ts';
import { run as pause } from '../../bench/pause.bench.ts';
import { run as scaling } from '../../bench/scaling.bench.ts';
import { run as shortFailover } from '../../bench/short-failover.bench.ts';
import { run as streams } from '../../bench/streams.bench.ts';
import { REPLICATED } from '../../bench/support/replicated.ts';
import { run as throughput } from '../../bench/throughput.bench.ts';
import { run as tls } from '../../bench/tls.bench.ts';
import { run as users } from '../../bench/users.bench.ts';

/** What a bench prints. */
async function output(bench: (options: { quick: boolean }) => Promise<void>): Promise<string> {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  try {
    await bench({ quick: true });
    return log.mock.calls.flat().join('\n');
  } finally {
    log.mockRestore();
  }
}

describeWithNewerServers('the benchmark of the append-only file', () => {
  it('prints a row per measurement', async () => {
    const lines = await output(appendOnly);
    expect(lines.match(/^(1000 SET|seconds to start|MiB more).*x$/gm)).toHaveLength(6);
    expect(lines).toMatch(/^p99.9 of GET.*x$|needs a C compiler/m);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benchmark of a cache', () => {
  it('prints a row per phase, the peak of memory and both hit rates', async () => {
    const lines = await output(cache);
    expect(lines.match(/^(strings|hashes|lists|sorted|sets|streams) .* \d+\.\d$/gm)).toHaveLength(
      10,
    );
    expect(lines).toMatch(/^peak of resident memory: \d+ MiB/m);
    expect(lines).toMatch(/^hit rate: [\d.]+ %, Valkey [\d.]+ %/m);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benchmark of durable writes', () => {
  it('prints a row per server', async () => {
    expect((await output(durable)).match(/ \d+ +\d+\.\d\dx$/gm)).toHaveLength(4);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benchmark of the short failover', () => {
  it('prints a row per layout and way', async () => {
    expect((await output(shortFailover)).match(/ \d+ +\d+ +\d+\.\d{3}$/gm)).toHaveLength(5);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benchmark of TLS', () => {
  it('prints a row per transport and pipeline', async () => {
    expect((await output(tls)).match(/^(TLS|plain) +(1|16) .*x$/gm)).toHaveLength(4);
  });
}, [VALKEY_9]);

describeWithNewerServers('the headline benchmark', () => {
  it('prints a row per measurement', async () => {
    const lines = await output((options) => headline({ ...options, only: ['steady', 'files'] }));
    expect(lines.match(/^(us of CPU|seconds to|resident bytes).*x$/gm)).toHaveLength(7);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benches of the node', () => {
  it('io-threads prints the CPU time of the main thread and of all', async () => {
    expect((await output(ioThreads)).match(/^(us of|GETs per).*x$/gm)).toHaveLength(3);
  });

  it('scaling prints a row per cost', async () => {
    const lines = await output((options) => scaling({ ...options, only: ['keys', 'clients'] }));
    expect(lines.match(/^(keys|clients): .*x$/gm)).toHaveLength(7);
  });

  it('streams prints a row per command, and the memory', async () => {
    const lines = await output(streams);
    expect(lines).toContain('XREADGROUP COUNT 1 ');
    expect(lines).toMatch(/1000 entries: [\d.]+ MiB, Valkey [\d.]+ MiB/);
  });

  it('throughput prints a row per command and pipeline', async () => {
    const lines = await output(throughput);
    const row = /^(GET|SET|INCR|MGET|MSET)[\w ]* +(1|16|100) +\d+ +\d+ +\d+\.\d\dx /gm;
    expect(lines.match(row)).toHaveLength(13);
  });

  it('evalsha prints a row per script', async () => {
    const lines = await output(evalsha);
    expect(lines.match(/^(bullmq|fib|count).*( +\d+\.\d\d){3}x$/gm)).toHaveLength(5);
  });

  it('json prints a row per command and per document', async () => {
    expect((await output(json)).match(/^(us of CPU|bytes of memory).*\d\.\d\dx?$/gm)).toHaveLength(
      13,
    );
  });

  it('users prints a row per command', async () => {
    expect((await output(users)).match(/^(GET|SET|MSET|EVAL).*x$/gm)).toHaveLength(4);
  });

  it('memory prints what a key and a connection cost', async () => {
    const lines = await output(memory);
    expect(lines.match(/^(bytes per|GET requests).* +-?\d+ +-?\d+ +\S+x$/gm)).toHaveLength(3);
  });

  it('latency prints a row per server', async () => {
    const lines = await output(latency);
    expect(lines.match(/^(slotmesh-node|Valkey 9)( +\d+\.\d\d){4}$/gm)).toHaveLength(2);
  });

  it('pause prints its phases', async () => {
    const lines = await output(pause);
    expect(lines.match(/^(the first|while the|until half).*( +\d+\.\d+){3}$/gm)).toHaveLength(3);
  });

  it('large collections prints the pauses and the memory of each type, from its creation to its end', async () => {
    const lines = await output(largeCollections);
    const row = /^(is|a fifth|moves|arrives|expires).*( +\d+\.\d+){3} +\+\d+$/gm;
    expect(lines.match(row)).toHaveLength(5 * 10);
  });

  it('a large cluster prints what it costs to agree, and then to go on', async () => {
    const lines = await output(hundredNodes);
    expect(lines).toMatch(/^until all agree( +\d+(\.\d+)?){7}$/m);
    expect(lines).toMatch(/^steady( +\d+(\.\d+)?){7}$/m);
    expect(lines).toMatch(/^memory: -?[\d.]+ MB per node/m);
  });

  it('migration prints how long slots take in each way', async () => {
    const lines = await output(migration);
    const row = /^(Valkey|slotmesh-node), (one by one|as a whole)( +\d+\.\d\dx?){4}$/gm;
    expect(lines.match(row)).toHaveLength(3);
  });

  it('Bloom filters print a row per command, kind of filter and pipeline', async () => {
    expect((await output(bloom)).match(/^BF\.\w+ .* \d+\.\d\d/gm)).toHaveLength(12);
  });

  it('idle prints what nodes cost that have nothing to do', async () => {
    const lines = await output(idle);
    const row = /^(three ranges|single slots) +(slotmesh-node|Valkey 9)( +\d+(\.\d+)?){4}$/gm;
    expect(lines.match(row)).toHaveLength(2 * REPLICATED.length);
  });

  it('full synchronisation prints what it takes', async () => {
    const lines = await output(fullSync);
    const row = /^(slotmesh-node|Valkey 9)( +-?[\d.]+){9}$/gm;
    expect(lines.match(row)).toHaveLength(REPLICATED.length);
  });
}, [VALKEY_9]);
