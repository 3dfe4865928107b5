// Servers, tools and writers for the tests of `slotmesh import`. They end with their test.

import { onTestFinished } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';
import { Fleet } from '../../../../scripts/testing/servers/fleet.ts';
import {
  PATIENT,
  type ServerKind,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { Ledger, STANDALONE, startImport, succeed, type Words } from './scene.ts';

export const CAUGHT_UP = 'has caught up';

export function newFleet(): Fleet {
  const fleet = new Fleet();
  onTestFinished(() => fleet.dispose());
  return fleet;
}

export async function cluster(
  fleet: Fleet,
  count: number,
  flags: string[],
  directives: string[] = [],
) {
  const args = [...PATIENT, '--enable-debug-command', 'yes', ...directives];
  const nodes = await fleet.start(Array(count).fill(slotmeshNode), args);
  await succeed('create', ...nodes.map(({ address }) => address), ...flags);
  return nodes;
}

export async function pair(kind: ServerKind, ...directives: string[]) {
  const fleet = newFleet();
  const [[source], [target]] = await Promise.all([
    fleet.start([kind], STANDALONE),
    cluster(fleet, 1, ['--single-shard'], directives),
  ]);
  return { fleet, source, target };
}

export function importing(target: ServerProcess, from: ServerProcess | string, ...flags: string[]) {
  const source = typeof from === 'string' ? from : from.address;
  // A busy machine must not make a cut-over give up.
  const isPatient = flags.includes('--cut-over') && /:\d+$/.test(source);
  return [
    'import',
    target.address,
    '--from',
    source,
    ...(isPatient ? ['--stop-limit', '60'] : []),
    ...flags,
  ];
}

export function follow(target: ServerProcess, from: ServerProcess | string, ...flags: string[]) {
  const process = startImport(target, typeof from === 'string' ? from : from.address, ...flags);
  onTestFinished(async () => void (await process.end('SIGKILL')));
  return process;
}

export function write(server: ServerProcess, slot: number, more?: (n: number) => Words[]): Ledger {
  const ledger = new Ledger(server, slot, more);
  ledger.pauseMs = 20;
  onTestFinished(() => ledger.stop().catch(() => undefined));
  return ledger;
}

export async function moreRounds(ledger: Ledger): Promise<void> {
  const { rounds } = ledger;
  const hasMore = async () => ledger.rounds > rounds + 5;
  await Promise.race([until('the source has more writes', hasMore), ledger.ended]);
}
