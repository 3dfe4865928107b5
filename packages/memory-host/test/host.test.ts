import { seededRandom } from '@slotmesh/machine';
import type { FileFailure } from '@slotmesh/server';
import { expect, it } from 'vitest';
import { testHost } from '../../server/test/support/host-suite.ts';
import { MemoryFiles, MemoryHost, newDisk } from '../src/index.ts';
import { SERVER, TwoMachines } from './support/two-machines.ts';

testHost('MemoryHost', async () => {
  const { time, network, server } = new TwoMachines();
  network.listen(server, SERVER, []);
  const random = seededRandom(1);
  const host = new MemoryHost({
    process: server,
    network,
    address: SERVER,
    disk: newDisk(),
    random,
  });
  return {
    host,
    address: SERVER,
    port: 7000,
    directory: '/data',
    until: async (isTrue) => {
      if (!time.advanceUntil(isTrue, 60_000)) throw new Error('it never became true');
    },
    remove: async () => undefined,
  };
});

it('a test makes the operations of a disk hang and fail', () => {
  const { time, server } = new TwoMachines();
  const disk = newDisk();
  const { folders } = new MemoryFiles(disk, server);
  const held: ((failure?: FileFailure) => void)[] = [];
  disk.intercept = ({ step }, proceed) => (step === 'write' ? held.push(proceed) : proceed());
  const outcomes: (string | undefined)[] = [];
  folders.openAppend('/file', 0, (file) =>
    file?.write(0, Uint8Array.of(1), (failure) => {
      outcomes.push(failure?.code);
      file.write(0, Uint8Array.of(2, 3), (next) => outcomes.push(next?.code));
    }),
  );
  time.advanceUntil(() => false, 1000);
  expect([held.length, outcomes]).toEqual([1, []]);
  held[0]?.({ code: 'ENOSPC', step: 'write' });
  time.advanceUntil(() => held.length === 2, 1000);
  expect(disk.files.get('/file')).toHaveLength(0);
  held[1]?.();
  time.advanceUntil(() => outcomes.length === 2, 1000);
  expect([outcomes, disk.files.get('/file')]).toEqual([['ENOSPC', undefined], Uint8Array.of(2, 3)]);
});
