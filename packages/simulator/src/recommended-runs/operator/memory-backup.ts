// A backup in memory, with the keys that some commands give.

import { SlotSet } from '@slotmesh/crc16-slots';
import { replayData } from '@slotmesh/memory-host/internal';
import type { BackupFolder } from '@slotmesh/operator';
import { encodeCommands } from '@slotmesh/resp';
import { bytesOf, type Commands } from '../../applications/line.ts';

/** Each command must create one key. */
export function backupOf(commands: Commands, takenAtMs: number): BackupFolder {
  const pieces: Uint8Array[] = [];
  replayData({ snapshot: null, commands: [[encodeCommands(commands)]], databases: 1 }, (bytes) => {
    pieces.push(bytes.slice());
  });
  const shard = {
    ...{ file: 'shard.rdb', node: '0'.repeat(40), address: 'elsewhere:6379', configEpoch: 1 },
    ...{ slots: SlotSet.ALL, keys: commands.length, takenAtMs },
  };
  const manifest = JSON.stringify({ format: 1, isComplete: true, shards: [shard] });
  const files = new Map([
    ['backup.json', [bytesOf(manifest)]],
    [shard.file, pieces],
  ]);
  const refuse = (): never => {
    throw new Error('a restore has written to its backup');
  };
  return {
    path: 'backup',
    list: () => [...files.keys()],
    read: (name) => files.get(name) ?? [],
    create: refuse,
    remove: refuse,
  };
}
