// Where the surveyed nodes run, in the terms of the rule by which servers place their keepers.

import { crowdingOf, type Place } from '@slotmesh/topology/internal';
import type { LiveNode } from './survey.ts';

export function placeOf({ host, report: { info } }: LiveNode): Place {
  return {
    host,
    machine: info.get('machine_name') ?? '',
    zone: info.get('availability_zone') ?? '',
  };
}

/** How bad it is to put `node` beside `others`. 0 if it shares neither a machine nor a zone with them. */
export function crowdingBeside(node: LiveNode, others: readonly LiveNode[]): number {
  return crowdingOf(placeOf(node), others.map(placeOf));
}
