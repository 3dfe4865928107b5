import type { KeyProbe } from '@slotmesh/arena';

/** The current member of a set or a sorted set. */
export interface MemberSource {
  readonly memberBytes: Uint8Array;
  readonly memberStart: number;
  readonly memberEnd: number;
  /** Null unless the member is read from a tree that is ordered by hashes. */
  readonly memberHash: number | null;
}

export function hashOf(source: MemberSource, probe: KeyProbe): number {
  const { memberHash } = source;
  if (memberHash !== null) return memberHash;
  probe.read(source.memberBytes, source.memberStart, source.memberEnd);
  return probe.hash;
}
