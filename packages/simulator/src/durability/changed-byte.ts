// P7: a server must refuse files in which a synced byte has changed, and must leave them as they are.

import { latin1 } from '@slotmesh/resp';
import type { SectorFile } from '../disk/sector-file.ts';
import { hashValue } from '../hash.ts';
import type { Dice } from '../random.ts';
import type { DiskWorld, Story } from './disk-world.ts';
import type { Machine } from './machine.ts';

const FOLDER = 'appendonlydir';
const WAIT_MS_MAX = 3000;

export function* changeByte(world: DiskWorld, machine: Machine, dice: Dice): Story {
  if (machine.server.state !== 'running' || machine.state !== 'running') return;
  machine.isReserved = true;
  machine.heal();
  const { failureCount } = machine;
  if (dice.chance(0.5)) machine.shutDown();
  else machine.stop('killed');
  if (yield* world.until(() => machine.state === 'down', WAIT_MS_MAX)) {
    const isClean = machine.ending === 'stopped' && machine.failureCount === failureCount;
    const wasOn = world.watcher.of(machine).offSinceMs > world.nowMs;
    const ranges = syncedRanges(machine, isClean && wasOn).filter(({ end }) => end > 0);
    if (ranges.length > 0) yield* startDamaged(world, machine, dice.pick(ranges), dice);
  }
  machine.isReserved = false;
}

/** The bytes of a file before `end` were synced. */
interface SyncedRange {
  readonly path: string;
  readonly file: SectorFile;
  readonly end: number;
}

/** Of the files that a start loads. A base that another server has written has no checksums. */
function syncedRanges({ disk }: Machine, isClean: boolean): SyncedRange[] {
  const textOf = (path: string): string => {
    const bytes = disk.read(path) ?? new Uint8Array(0);
    return latin1(bytes, 0, bytes.length);
  };
  const lines = textOf(`${FOLDER}/appendonly.aof.manifest`).matchAll(
    /^file (\S+\.\d+\.\S+) .* type [bi]$/gm,
  );
  return [...lines].map(([, name], i, all) => {
    const path = `${FOLDER}/${name}`;
    const [file, text] = [disk.open(path), textOf(path)];
    if (i < all.length - 1) return { path, file, end: text.length };
    // Nothing vouches for the last seal. After a crash, only the seals can say what was synced.
    if (isClean) return { path, file, end: text.lastIndexOf('#SEAL') };
    const reports = [...text.matchAll(/^#SEAL.* s=(\d+) .*\r\n/gm)];
    return { path, file, end: Math.max(0, ...reports.map(([, bytes]) => Number(bytes))) };
  });
}

function* startDamaged(world: DiskWorld, machine: Machine, range: SyncedRange, dice: Dice): Story {
  const { path, file, end } = range;
  const dossier = world.watcher.of(machine);
  // Half of the changes are near the end, where they look most like a crash.
  const position = dice.chance(0.5) ? dice.below(end) : end - 1 - dice.below(Math.min(end, 300));
  if (isUnchecked(file, position)) return;
  const mask = 1 << dice.below(8);
  // What a crash has left of a replacement is deleted at any start.
  const digest = (): number =>
    hashValue([...machine.disk.image()].filter(([name]) => !name.includes('.tmp-')));
  world.note(machine, 'changed', `${path} at byte ${position} of ${file.sizeBytes}, by ${mask}`);
  file.toggle(position, mask);
  const before = digest();
  dossier.isDamaged = true;
  machine.start();
  const hasEnded = yield* world.until(() => machine.state === 'down', WAIT_MS_MAX);
  if (!hasEnded) world.breach('P7', machine, `neither starts nor ends with a damaged ${path}`);
  if (digest() !== before)
    world.breach('P7', machine, `has changed files after it found damage in ${path}`);
  dossier.isDamaged = false;
  file.toggle(position, mask);
  world.watcher.count('refused damage');
}

/** The seal with which a server opens a file covers nothing, so the timestamp before it has no checksum. */
function isUnchecked(file: SectorFile, position: number): boolean {
  const text = latin1(file.content(), 0, file.sizeBytes);
  const seals = [...text.matchAll(/#SEAL:.*\r\n/g)];
  const next = seals.find((seal) => seal.index + seal[0].length > position);
  return next !== undefined && next.index > position && next[0].includes(' m=open');
}
