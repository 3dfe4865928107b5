// Nodes that are named as the pods of a StatefulSet. That creates and removes pods by their numbers, whichever of them run.

import { refuse } from '../admin/errors.ts';
import { ownersOf, replicasOf, type SurveyedNode } from '../admin/survey.ts';
import type { Hello } from './census.ts';

const POD = /^([^.]+-)(0|[1-9]\d*)(\..*|)$/;
/** As many as the chart lists. */
const FOUNDERS_MAX = 3;

/** The names of the first pods in the set of `hostname`. Empty if that is no name of a pod. */
function firstPods(hostname: string, length: number): string[] {
  const match = POD.exec(hostname);
  return match === null ? [] : Array.from({ length }, (_, i) => match[1] + i + match[3]);
}

/**
 * Helm cuts the set to `size` pods when `scale` has ended. A gap in the numbers leaves pods beyond that size in the cluster.
 * Unless the cluster shrinks, those may have been spare nodes, so only a whole shard of them is refused.
 * @throws AdminError
 */
export function requireFirstPods(
  staying: readonly SurveyedNode[],
  size: number,
  isShrinking: boolean,
): void {
  const names = staying.map(({ hostname }) => hostname ?? '');
  const kept = firstPods(names[0] ?? '', size);
  if (!names.includes(kept[0]) || names.some((name) => firstPods(name, 1)[0] !== kept[0])) return;
  const isCut = ({ hostname }: SurveyedNode): boolean => !kept.includes(hostname as string);
  const cut = (isShrinking ? staying : ownersOf(staying)).find(
    (node) => isCut(node) && (isShrinking || replicasOf(staying, node).every(isCut)),
  );
  if (cut === undefined) return;
  const absent = kept.find((name) => !names.includes(name));
  refuse(
    `the cluster needs ${cut.hostname}, which a StatefulSet of size ${size} removes. ${absent ? `Start ${absent}, or choose` : 'Choose'} another shape. Outside of a StatefulSet, give --no-wait`,
  );
}

/**
 * DNS may show only some pods of a service, and each part could found a cluster. So a founding needs the first pods, as if they were listed.
 * Returns one that has not answered.
 */
export function absentFounder(
  own: Hello,
  contacts: readonly Hello[],
  size: number,
): string | undefined {
  const [, service, , zone] = own.hostname.split('.');
  if (zone !== 'svc' || own.list.some((entry) => entry.split(/[.:]/)[0] !== service)) return;
  return firstPods(own.hostname, Math.min(size, FOUNDERS_MAX)).find(
    (name) => !contacts.some(({ hostname }) => hostname === name),
  );
}
