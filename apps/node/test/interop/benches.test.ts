// The benches run with tiny inputs, so that they cannot rot; their figures mean nothing here.
// replicas/trials.test.ts runs what the benchmarks `failover` and `two-primaries` measure.

import { expect, it } from 'vitest';
import { PAIR } from '../../../../scripts/bench/peers.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { quickOutput } from '../../../../scripts/testing/quick-output.ts';
import { hasRelease } from '../../../../scripts/testing/released-server.ts';
import { run as appendOnly } from '../../bench/append-only.bench.ts';
import { run as bloom } from '../../bench/bloom.bench.ts';
import { run as cache } from '../../bench/cache.bench.ts';
import { run as deployed } from '../../bench/deployed/deployed.bench.ts';
import { run as presets } from '../../bench/deployed/presets.bench.ts';
import { run as receipts, WITHOUT_RECEIPTS } from '../../bench/deployed/receipts.bench.ts';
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
import { run as redisBenchmark } from '../../bench/redis-benchmark.bench.ts';
import { run as scaling } from '../../bench/scaling.bench.ts';
import { run as shortFailover } from '../../bench/short-failover.bench.ts';
import { run as tls } from '../../bench/tls.bench.ts';
import { run as users } from '../../bench/users.bench.ts';

describeWithNewerServers('the benchmark of the append-only file', () => {
  it('prints a row per measurement', async () => {
    const lines = await quickOutput(appendOnly);
    expect(lines.match(/^(1000 SET|seconds to start|MiB more).*x$/gm)).toHaveLength(6);
    expect(lines).toMatch(/^p99.9 of GET.*x$|needs a C compiler/m);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benchmark of a cache', () => {
  it('prints a row per phase, the peak of memory and both hit rates', async () => {
    const lines = await quickOutput(cache);
    expect(lines.match(/^(strings|hashes|lists|sorted|sets|streams) .* \d+\.\d$/gm)).toHaveLength(
      10,
    );
    expect(lines).toMatch(/^peak of resident memory: \d+ MiB/m);
    expect(lines).toMatch(/^hit rate: [\d.]+ %, Valkey [\d.]+ %/m);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benchmark of durable writes', () => {
  it('prints a row per server', async () => {
    expect((await quickOutput(durable)).match(/ \d+ +\d+\.\d\dx$/gm)).toHaveLength(4);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benchmark of the short failover', () => {
  it('prints a row per layout and way', async () => {
    expect((await quickOutput(shortFailover)).match(/ \d+ +\d+ +\d+\.\d{3}$/gm)).toHaveLength(5);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benchmark of TLS', () => {
  it('prints a row per transport and pipeline', async () => {
    expect((await quickOutput(tls)).match(/^(TLS|plain) +(1|16) .*x$/gm)).toHaveLength(4);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benchmark of a deployed shard', () => {
  it.each(['cache', 'streams', 'durable', 'tls', 'proxy'])(
    'runs %s on both servers',
    async (work) => {
      const lines = await quickOutput(deployed, [work]);
      expect(lines.match(new RegExp(`^${work} .*x$`, 'gm'))).toHaveLength(2);
    },
  );

  it.each([
    ['store', 6],
    ['cache', 5],
  ])('runs the preset %s through a failover', async (preset, rows) => {
    const lines = await quickOutput(presets, [preset]);
    expect(lines.match(new RegExp(`^${preset} .*x$`, 'gm'))).toHaveLength(rows);
  });
}, [VALKEY_9]);

describeIfInstalled(
  `the commit ${WITHOUT_RECEIPTS}`,
  hasRelease(WITHOUT_RECEIPTS),
  'the benchmark of receipts',
  () => {
    it('prints a row per way and cost', async () => {
      const lines = await quickOutput(receipts, ['store']);
      expect(lines.match(/^store +(proxy|direct) .*\dx$/gm)).toHaveLength(8);
    });
  },
  'by a clone with the whole history',
);

describeWithNewerServers('the headline benchmark', () => {
  it('prints a row per measurement', async () => {
    const lines = await quickOutput(headline, ['steady', 'files']);
    expect(lines.match(/^(us of CPU|seconds to|resident bytes).*x$/gm)).toHaveLength(7);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benches of the node', () => {
  it('io-threads prints the CPU time of the main thread and of all', async () => {
    expect((await quickOutput(ioThreads)).match(/^(us of|GETs per).*x$/gm)).toHaveLength(3);
  });

  it('scaling prints a row per cost', async () => {
    const lines = await quickOutput(scaling, ['keys', 'clients']);
    expect(lines.match(/^(keys|clients): .*x$/gm)).toHaveLength(7);
  });

  it('redis-benchmark prints a row per command, with each pipeline', async () => {
    const lines = await quickOutput(redisBenchmark, ['GET', 'XREADGROUP']);
    expect(lines.match(/^(GET|XREADGROUP COUNT 1)( *[\d.]+ \S+x \S+x){3}$/gm)).toHaveLength(2);
  });

  it('evalsha prints a row per script', async () => {
    const lines = await quickOutput(evalsha);
    expect(lines.match(/^(bullmq|fib|count).*( +\d+\.\d\d){3}x$/gm)).toHaveLength(5);
  });

  it('json prints a row per command and per document', async () => {
    expect(
      (await quickOutput(json)).match(/^(us of CPU|bytes of memory).*\d\.\d\dx?$/gm),
    ).toHaveLength(13);
  });

  it('users prints a row per command', async () => {
    expect((await quickOutput(users)).match(/^(GET|SET|MSET|EVAL).*x$/gm)).toHaveLength(4);
  });

  it('memory prints what a key and a connection cost', async () => {
    const lines = await quickOutput(memory);
    expect(lines.match(/^(bytes per|GET requests).* +-?\d+ +-?\d+ +\S+x$/gm)).toHaveLength(3);
    expect(lines).toMatch(/^a stream of .* -?[\d.]+ \/ -?[\d.]+, \S+x$/m);
  });

  it('latency prints a row per server', async () => {
    const lines = await quickOutput(latency);
    expect(lines.match(/^(slotmesh-node|Valkey 9)( +\d+\.\d\d){4}$/gm)).toHaveLength(2);
  });

  it('pause prints its phases', async () => {
    const lines = await quickOutput(pause);
    expect(lines.match(/^(the first|while the|until half).*( +\d+\.\d+){3}$/gm)).toHaveLength(3);
  });

  it('large collections prints the pauses and the memory of each type, from its creation to its end', async () => {
    const lines = await quickOutput(largeCollections);
    const row = /^(is|a fifth|moves|arrives|expires).*( +\d+\.\d+){3} +\+\d+$/gm;
    expect(lines.match(row)).toHaveLength(5 * 10);
  });

  it('a large cluster prints what it costs to agree, and then to go on', async () => {
    const lines = await quickOutput(hundredNodes);
    expect(lines).toMatch(/^until all agree( +\d+(\.\d+)?){7}$/m);
    expect(lines).toMatch(/^steady( +\d+(\.\d+)?){7}$/m);
    expect(lines).toMatch(/^memory: -?[\d.]+ MB per node/m);
  });

  it('migration prints how long slots take in each way', async () => {
    const lines = await quickOutput(migration);
    const row = /^(Valkey|slotmesh-node), (one by one|as a whole)( +\d+\.\d\dx?){4}$/gm;
    expect(lines.match(row)).toHaveLength(3);
  });

  it('Bloom filters print a row per command, kind of filter and pipeline', async () => {
    expect((await quickOutput(bloom)).match(/^BF\.\w+ .* \d+\.\d\d/gm)).toHaveLength(12);
  });

  it('idle prints what nodes cost that have nothing to do', async () => {
    const lines = await quickOutput(idle);
    const row = /^(three ranges|single slots) +(slotmesh-node|Valkey 9)( +\d+(\.\d+)?){4}$/gm;
    expect(lines.match(row)).toHaveLength(2 * PAIR.length);
  });

  it('full synchronisation prints what it takes', async () => {
    const lines = await quickOutput(fullSync);
    const row = /^(slotmesh-node|Valkey 9)( +-?[\d.]+){9}$/gm;
    expect(lines.match(row)).toHaveLength(PAIR.length);
  });
}, [VALKEY_9]);
