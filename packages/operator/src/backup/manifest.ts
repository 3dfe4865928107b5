// A backup is a folder with an RDB file of each primary, and backup.json, which says which slots count in each file.

import { SlotSet } from '@slotmesh/crc16-slots';
import { concatBytes } from '@slotmesh/resp/internal';
import { AdminError } from '../admin/errors.ts';

/** The folder of a backup. Its errors pass through the tasks. */
export interface BackupFolder {
  /** For operators. */
  readonly path: string;
  /** The names of its files. Empty if the folder does not exist. */
  list(): string[];
  /** The bytes of a file. A chunk may change when the next one is read. */
  read(name: string): Iterable<Uint8Array>;
  /** Begins a file that replaces the one of this name at `commit`. Until then its name has a suffix. */
  create(name: string): BackupFile;
  remove(name: string): void;
}

/** A file that is being written. */
export interface BackupFile {
  write(bytes: Uint8Array): void;
  /** Returns when the file is on the disk under its name. */
  commit(): void;
  discard(): void;
}

/** The snapshot of one primary. */
export interface ShardBackup {
  readonly file: string;
  /** The id of the primary. */
  readonly node: string;
  readonly address: string;
  readonly configEpoch: number;
  /** The id of its shard. Missing if the server has none. */
  readonly shard?: string;
  /** The file may have keys of other slots, which were arriving or leaving. */
  readonly slots: SlotSet;
  /** The keys in these slots. */
  readonly keys: number;
  /** Those of them that are the tools' own, and so no data. Missing if there is none, and in a backup of 0.7.0. */
  readonly toolKeys?: number;
  /** Unix time by the primary's clock, shortly before the snapshot. */
  readonly takenAtMs: number;
  /** By how much the primary was above its `maxmemory`. Missing if it was not. */
  readonly excessBytes?: number;
}

/** Each is missing if the nodes did not list it. */
export interface Definitions {
  /** The rules of each user, with hashes of its passwords. */
  readonly users?: Readonly<Record<string, string>>;
  /** The shared directives that were changed. */
  readonly settings?: Readonly<Record<string, string>>;
}

export interface Manifest extends Definitions {
  /** Whether each slot is in exactly one shard. */
  readonly isComplete: boolean;
  readonly shards: readonly ShardBackup[];
}

/** A folder with this file is a backup. */
export const MANIFEST_FILE = 'backup.json';
const FORMAT = 1;

/** Tells a backup from all others, wherever its folder is. */
export function backupIdOf(shards: readonly ShardBackup[]): string {
  return shards.map(({ node, takenAtMs }) => `${node}@${takenAtMs}`).join();
}

export function writeManifest(folder: BackupFolder, manifest: Manifest): void {
  const file = folder.create(MANIFEST_FILE);
  const text = JSON.stringify({ format: FORMAT, ...manifest }, null, 2);
  file.write(new TextEncoder().encode(`${text}\n`));
  file.commit();
}

/** Null if the folder has none. @throws AdminError `BAD_BACKUP` */
export function readManifest(folder: BackupFolder): Manifest | null {
  if (!folder.list().includes(MANIFEST_FILE)) return null;
  const chunks = Array.from(folder.read(MANIFEST_FILE), (chunk) => new Uint8Array(chunk));
  try {
    const text = new TextDecoder().decode(concatBytes(chunks));
    const { format, isComplete, shards, users, settings } = JSON.parse(text);
    if (format !== FORMAT) throw new Error(`its format is ${format}, not ${FORMAT}`);
    if (!Array.isArray(shards)) throw new Error('it lists no shards');
    return {
      isComplete: isComplete === true,
      shards: shards.map(shardOf),
      ...textsOf('users', users),
      ...textsOf('settings', settings),
    };
  } catch (error) {
    const message = `${MANIFEST_FILE} in ${folder.path} cannot be read: ${(error as Error).message}`;
    throw new AdminError('BAD_BACKUP', message);
  }
}

function textsOf(name: keyof Definitions, stored: unknown): Definitions {
  if (stored === undefined) return {};
  const isValid =
    stored !== null &&
    typeof stored === 'object' &&
    Object.values(stored).every((text) => typeof text === 'string');
  if (!isValid) throw new Error(`its ${name} are not texts`);
  return { [name]: stored };
}

function shardOf(stored: Omit<ShardBackup, 'slots'> & { readonly slots: string }): ShardBackup {
  const isValid =
    /^\w[\w.-]*$/.test(stored?.file ?? '') &&
    typeof stored.slots === 'string' &&
    Number.isInteger(stored.keys);
  if (!isValid) throw new Error('a shard lacks its file name, its slots or its keys');
  return { ...stored, slots: SlotSet.parse(stored.slots) };
}
