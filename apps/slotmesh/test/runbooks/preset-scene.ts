// An operator moves a cluster to a preset, as docs/settings.md says. With the argument `outages`, a machine is down during each step,
// and returns with its old files. settings.test.ts runs this.

import assert from 'node:assert/strict';
import { until } from './hosts.ts';
import { Site, stepsOf } from './recommended-site.ts';

const PLAIN =
  'slotmesh --cluster-enabled yes --dir data --pass-file password --slotmesh-secret-file "$PWD/secret" --repl-diskless-sync-delay 0';
const hasOutages = process.argv[2] === 'outages';
const site = new Site();
const [[store], [appendOnly], [durable], [flags, check], [history]] = stepsOf(
  'Move an existing cluster to a preset',
);

/** `change` is the part of the step that the operator does on each machine. */
async function follow(line: string, change = () => {}): Promise<void> {
  const third = site.nodes[2];
  await site.untilPasses(check);
  if (hasOutages) await site.crash(third);
  const isDone = await site.attempt(line);
  if (hasOutages) await site.start(third);
  await site.untilPasses(check);
  if (!isDone) await site.must(line);
  change();
  await site.progress();
}

await site.play(async () => {
  await site.startNodes(PLAIN);
  await site.must('slotmesh create db1:6379 db2:6379 db3:6379 --replicas 2 --yes');
  await site.startClients();
  await follow(store);
  await site.must("slotmesh cli -h db1 ACL SETUSER shop on '>of-the-shop' '~*' +@all");
  await follow(appendOnly, () => {
    for (const host of site.nodes) site.lines.set(host, `${PLAIN} --appendonly yes`);
  });
  await until('the files are written', async () => {
    const info = await site.must('slotmesh call db1:6379 INFO persistence');
    return !/aof_rewrite_(in_progress|scheduled):1/.test(info);
  });
  await follow(`${durable} --yes`);
  for (const host of site.nodes) {
    await site.untilPasses(check);
    site.lines.set(host, `${PLAIN} ${flags}`);
    await site.restart(host);
  }
  await follow(history);
  await site.judge('preset');
  for (const host of site.nodes) assert(await site.admits(host, 'of-the-shop', 'shop'), host.name);
  const kept = await site.must('slotmesh call db1:6379 CONFIG GET slotmesh-aof-history-seconds');
  assert.equal(kept.match(/86400/g)?.length, 3, kept);
});
