// Which nodes can be lost together. Servers place keepers by this rule, and the cluster tool places replicas and checks both.

/** Where a node runs. An empty name is not known, and equals no other. */
export interface Place {
  /** Its IP address, which stands for the machine unless that has a name. */
  readonly host: string;
  readonly machine?: string;
  readonly zone: string;
}

/** A shared machine outweighs any number of shared zones. */
export const CROWDING = { machine: 1000, zone: 1 } as const;

/** Addresses decide unless both machines have names, so that naming the nodes one by one separates none. */
export function sharesMachine(a: Place, b: Place): boolean {
  return a.machine && b.machine ? a.machine === b.machine : a.host !== '' && a.host === b.host;
}

/** A node without a zone shares it with no other. */
export function sharesZone(a: Place, b: Place): boolean {
  return a.zone !== '' && a.zone === b.zone;
}

/** How bad it is to put a node at `place` beside `others`. 0 if it shares neither a machine nor a zone with them. */
export function crowdingOf(place: Place, others: readonly Place[]): number {
  let crowding = 0;
  for (const other of others) {
    if (sharesMachine(place, other)) crowding += CROWDING.machine;
    if (sharesZone(place, other)) crowding += CROWDING.zone;
  }
  return crowding;
}
