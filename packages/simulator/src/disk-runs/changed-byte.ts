// P7: a server must refuse files in which a synced byte has changed, and must leave them as they are.

import { latin1 } from '@slotmesh/resp';
import type { SectorFile } from '../disk/sector-file.ts';
import { hashValue } from '../hash.ts';
import type { Dice } from '../random.ts';
import type { Story } from '../story.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { Scene } from './scene.ts';

const FOLDER = 'appendonlydir';
const WAIT_MS_MAX = 3000;

export function* changeByte(scene: Scene, node: SimulatedNode, dice: Dice): Story {
  if (node.server.state !== 'running' || !node.isServing) return;
  scene.isReserved = true;
  const { failureCount } = node.appendDisk;
  if (dice.chance(0.5)) node.shutDown(dice, false, 'nosave');
  else node.stop('killed', dice);
  if (yield* scene.until(() => !node.isUp, WAIT_MS_MAX)) {
    const isClean = node.hasStoppedCleanly && node.appendDisk.failureCount === failureCount;
    const wasOn = scene.auditor.of(node).offSinceMs > scene.world.nowMs;
    const ranges = syncedRanges(node, isClean && wasOn).filter(({ end }) => end > 0);
    if (ranges.length > 0) yield* startDamaged(scene, node, dice.pick(ranges), dice);
  }
  scene.isReserved = false;
  node.start();
}

/** The bytes of a file before `end` were synced. */
interface SyncedRange {
  readonly path: string;
  readonly file: SectorFile;
  readonly end: number;
}

/** Of the files that a start loads. A base that another server has written has no checksums. */
function syncedRanges({ appendDisk: disk }: SimulatedNode, isClean: boolean): SyncedRange[] {
  const textOf = (path: string): string => latin1(disk.read(path) ?? new Uint8Array(0));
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

function* startDamaged(scene: Scene, node: SimulatedNode, range: SyncedRange, dice: Dice): Story {
  const { path, file, end } = range;
  const dossier = scene.auditor.of(node);
  // Half of the changes are near the end, where they look most like a crash.
  const position = dice.chance(0.5) ? dice.below(end) : end - 1 - dice.below(Math.min(end, 300));
  if (isUnchecked(file, position)) return;
  const bit = dice.below(8);
  // What a crash has left of a replacement is deleted at any start.
  const digest = (): number =>
    hashValue([...node.appendDisk.image()].filter(([name]) => !name.includes('.tmp-')));
  scene.world.note('changed', `${path}, bit ${bit} of byte ${position} of ${file.sizeBytes}`, node);
  file.toggle(position, bit);
  const before = digest();
  dossier.isDamaged = true;
  node.start();
  const hasEnded = yield* scene.until(() => !node.isUp, WAIT_MS_MAX);
  if (!hasEnded) scene.auditor.breach('P7', node, `neither starts nor ends with a damaged ${path}`);
  if (digest() !== before)
    scene.auditor.breach('P7', node, `has changed files after it found damage in ${path}`);
  dossier.isDamaged = false;
  file.toggle(position, bit);
  scene.auditor.count('refused damage');
}

/** The seal with which a server opens a file covers nothing, so the timestamp before it has no checksum. */
function isUnchecked(file: SectorFile, position: number): boolean {
  const text = latin1(file.content(), 0, file.sizeBytes);
  const seals = [...text.matchAll(/#SEAL:.*\r\n/g)];
  const next = seals.find((seal) => seal.index + seal[0].length > position);
  return next !== undefined && next.index > position && next[0].includes(' m=open');
}
