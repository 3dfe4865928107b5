// The files of a source that has ended, as the tool reads them.

import type { ImportFile, OpenFiles } from '@slotmesh/operator/internal';
import { latin1 } from '@slotmesh/resp';
import { DATA_FILE } from '../world/node-host.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';

const FOLDER = 'appendonlydir';

/** Its append-only files if it has any, or else its RDB file. */
export function filesOf({ appendDisk, dataDisk }: SimulatedNode, chunkBytes: number): ImportFile {
  const list = appendDisk.read(`${FOLDER}/appendonly.aof.manifest`);
  const isSingle = list === null;
  const path = isSingle ? DATA_FILE : FOLDER;
  const names = isSingle ? [DATA_FILE] : (latin1(list).match(/\S+(?= seq \d+ type [bi])/g) ?? []);
  const [base, ...incrementals] = names.map((name) => ({
    name,
    sequence: Number(/\d+/.exec(name) ?? 1),
  }));
  const bytesOf = (name: string) =>
    (isSingle ? dataDisk.read(name) : appendDisk.read(`${FOLDER}/${name}`)) as Uint8Array;
  const files: OpenFiles = {
    ...{ name: path, isSingle, manifest: { base, incrementals, history: [] } },
    sizeOf: (name) => bytesOf(name).length,
    *read(name, start, end) {
      const bytes = bytesOf(name).subarray(0, end);
      for (let at = start; at < end; at += chunkBytes) yield bytes.slice(at, at + chunkBytes);
    },
    requireUnchanged: () => undefined,
    close: () => undefined,
  };
  return { path, open: () => files };
}
