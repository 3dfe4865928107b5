// Which server a node is, and whose data it can read.

import type { Info } from './replies.ts';

/** The product and version of a node. */
export interface ServerKind {
  readonly product: 'slotmesh' | 'Valkey' | 'Redis';
  /** 100 times the major version, plus the minor version. */
  readonly version: number;
  /** `Redis 7.0.15` */
  readonly name: string;
}

/** Valkey reads no format of Redis after this one. */
const LAST_COMMON_FORMAT = 11;
const VALKEY_9_FORMAT = 80;

/** Reads the fields of INFO. */
export function serverKindOf(info: Info): ServerKind {
  const ours = info.get('slotmesh_version');
  const valkey = info.get('valkey_version');
  const product = ours !== undefined ? 'slotmesh' : valkey !== undefined ? 'Valkey' : 'Redis';
  const text = ours ?? valkey ?? info.get('redis_version') ?? '0.0';
  const [major, minor] = text.split('.').map(Number);
  return { product, version: 100 * major + minor, name: `${product} ${text}` };
}

/** Whether `target` can read the keys that `source` sends with MIGRATE. */
export function readsKeysOf(target: ServerKind, source: ServerKind): boolean {
  return reads(target, formatOf(source));
}

/** Whether `replica` can load a snapshot of `primary`. Valkey writes an older format for replicas that need it. */
export function canFollow(replica: ServerKind, primary: ServerKind): boolean {
  return reads(replica, primary.product === 'Valkey' ? LAST_COMMON_FORMAT : formatOf(primary));
}

function reads(reader: ServerKind, format: number): boolean {
  if (reader.product === 'slotmesh') return true;
  const own = formatOf(reader);
  return format === own || format <= Math.min(own, LAST_COMMON_FORMAT);
}

/** The RDB version that a server writes. Those of Redis from 7.4 on count as one: the target of MIGRATE knows better. */
export function formatOf({ product, version }: ServerKind): number {
  if (product === 'slotmesh') return 10;
  if (product === 'Valkey') return version >= 900 ? VALKEY_9_FORMAT : LAST_COMMON_FORMAT;
  return version >= 704 ? 12 : version >= 702 ? LAST_COMMON_FORMAT : version >= 700 ? 10 : 9;
}
