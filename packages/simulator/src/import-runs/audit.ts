// I1: compares the memory of the cluster with the source at its cut-over, and with what applications were told.

import { UNIX_START_MS } from '@slotmesh/memory-host';
import { firstFault, type Verdict } from '../invariants/invariant.ts';
import type { Story } from '../story.ts';
import type { Applications } from './applications.ts';
import { differenceOf, type Entry, type Image, imageOf, MOVED_PREFIX, marksIn } from './data.ts';
import { demand } from './rules.ts';
import { importStateOf, type Scene } from './scene.ts';
import type { Side } from './side.ts';

export const RECOVERY_MS_MAX = 40_000;

export function* auditImport(scene: Scene, { atSource, atTarget }: Applications): Story {
  const { source, target, images, world } = scene;
  const ask = (): Verdict =>
    target.unrest() ??
    firstFault(target.nodes, (node) => importStateOf(node).isActive && `${node.index} imports`);
  yield { rule: 'I7', withinMs: world.options.faultyMs + RECOVERY_MS_MAX, ask };
  const found = imageAt(target);
  const kept = source.mayHaveLost ? marksIn(imageAt(source)) : null;
  demand(
    'I1',
    miscount(atSource, found, (id) => kept?.has(id) === false),
  );
  demand(
    'I1',
    miscount(atTarget, imageAt(target, MOVED_PREFIX), () => false),
  );
  demand('I1', images.length === 0 && 'the tool has copied nothing');
  demand('I1', differenceOf(images[images.length - 1], found, UNIX_START_MS + world.nowMs + 1));
}

function imageAt(side: Side, prefix = ''): Image {
  return imageOf((slot) => side.primaryOf(slot).server, prefix);
}

function miscount(
  entries: readonly Entry[],
  image: Image,
  isLostBySource: (id: string) => boolean,
): Verdict {
  const counts = marksIn(image);
  return firstFault(entries, ({ keys, mark, outcome }) => {
    const found = keys.map((key) => counts.get(key + mark) ?? 0);
    const min = outcome === 'acknowledged' && !isLostBySource(keys[0] + mark) ? 1 : 0;
    const max = outcome === 'refused' ? 0 : 1;
    const isRight = found.every((count) => count === found[0] && count >= min && count <= max);
    return !isRight && `the cluster has the ${outcome} write ${mark} ${found} times in ${keys}`;
  });
}
