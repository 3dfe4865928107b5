// The two tiers of tests. `npm test` runs the quick one, `npm run test:long` the long one. A test file is quick unless it is listed here.

/** A slash inside braces would make the search for files follow every link in node_modules, which takes seconds. */
const ALL = [
  'packages/*/{src,test}/**/*.test.ts',
  'apps/*/test/**/*.test.ts',
  'scripts/test/**/*.test.ts',
];

const LONG = [
  // Searches of the simulator
  'packages/simulator/test/{seeds,mutants,simulation}.test.ts',
  'packages/simulator/test/cli/program.test.ts',
  'packages/simulator/test/shrink/shrink.test.ts',
  'packages/simulator/test/script/scripts.test.ts',
  'packages/simulator/test/operators/operators.test.ts',
  'packages/simulator/test/faults/faults.test.ts',
  'packages/simulator/test/invariants/breaches.test.ts',
  'packages/simulator/test/disk/every-step.test.ts',
  // Large data
  'packages/server/test/migration/large-collections.test.ts',
  'packages/commands/test/sizes.test.ts',
  'packages/keyspace/test/memory.test.ts',
  // Benchmarks with tiny inputs
  '{packages,apps}/*/test/**/{bench,benches}.test.ts',
  // Packaging, other test runners and other runtimes
  'scripts/test/{installed,publish,released,summary,tiers}.test.ts',
  'apps/slotmesh/test/standalone.test.ts',
  'apps/slotmesh/test/testing/recipes.test.ts',
  '{packages,apps}/*/test/browser.test.ts',
  '{packages,apps}/*/test/browser/*.test.ts',
  // One start of a program after another
  'apps/node/test/process/{figures,run,start,supervision}.test.ts',
  'apps/node/test/persistence/{persistence,append-only-crash,append-only-peers}.test.ts',
  'apps/node/test/replication/{collections,other-makes,plain}.test.ts',
  'apps/node/test/interop/{cluster-sync-mixed,damaged-nodes-conf,mixed-cluster,newer-cluster-features,newer-servers,replicas,tls}.test.ts',
  'apps/cluster/test/{moving-slots,peers}.test.ts',
  'apps/slotmesh/test/embedded/programs.test.ts',
  'apps/slotmesh/test/aof/servers.test.ts',
  'apps/proxy/test/workers.test.ts',
  'apps/proxy/test/frameworks/frameworks.test.ts',
  // Real processes that wait for one node timeout after another
  'apps/node/test/replicas/{bullmq-soak,replica-cluster,soak,trials}.test.ts',
  'apps/node/test/interop/{crash,durable-mixed,mixed-failover,mixed-rules,resharding,tls-mixed}.test.ts',
  'apps/slotmesh/test/runbooks/runbooks.test.ts',
  'apps/proxy/test/{clients,failover,io-threads}.test.ts',
  'apps/proxy/test/applications/{applications,failover}.test.ts',
];

/** The files of each tier, as globs from the root. Each tier is a project of vitest. */
export const TIERS: Readonly<Record<'quick' | 'long', { include: string[]; exclude: string[] }>> = {
  quick: { include: ALL, exclude: LONG },
  long: { include: LONG, exclude: [] },
};
