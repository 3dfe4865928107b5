// What `slotmesh aof restore --until` does, on a simulated disk.

import { formatManifest, parseManifest, planRestore } from '@slotmesh/aof';
import { concatBytes } from '@slotmesh/resp/internal';
import { InvariantError } from '../invariants/invariant.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';

const FOLDER = 'appendonlydir';
const STEM = 'appendonly.aof';

/** Replaces the append-only folder of a stopped node with the one of an earlier Unix time. */
export function rollBackFolder(
  { appendDisk, clockMs, index }: SimulatedNode,
  timeMs: number,
): void {
  const old = appendDisk.image();
  const read = (name: string): Uint8Array | undefined => old.get(`${FOLDER}/${name}`);
  const put = (name: string, bytes: Uint8Array): void => appendDisk.put(`${FOLDER}/${name}`, bytes);
  const files = {
    sizeOf: (name: string) => read(name)?.length ?? null,
    read: (name: string, start: number, end: number) => [
      (read(name) as Uint8Array).subarray(start, end),
    ],
  };
  const manifest = parseManifest(read(`${STEM}.manifest`) as Uint8Array);
  const plan = planRestore(manifest, files, {
    until: { timeMs },
    stem: STEM,
    nowMs: clockMs,
    seed: 1,
  });
  if (plan.kind !== 'plan')
    throw new InvariantError('S4', index, `the restore is refused: ${plan.kind}`);
  for (const path of old.keys()) if (path.startsWith(`${FOLDER}/`)) appendDisk.put(path, null);
  for (const { name, sizeBytes } of plan.copies)
    put(name, (read(name) as Uint8Array).slice(0, sizeBytes));
  put(plan.lastFile.name, concatBytes(plan.lastFile.pieces));
  put(`${STEM}.manifest`, formatManifest({ ...plan.manifest, isRollback: true }));
}
