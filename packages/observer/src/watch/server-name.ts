// Which server a node runs, from its INFO.

import type { Info } from '@slotmesh/resp/internal';

export type Product = 'slotmesh' | 'Valkey' | 'Redis';

/** The others have `redis_version` too. */
export function productOf(info: Info): Product {
  return info.has('slotmesh_version')
    ? 'slotmesh'
    : info.has('valkey_version')
      ? 'Valkey'
      : 'Redis';
}

/** Such as `Valkey 9.1.0`. */
export function serverNameOf(info: Info): string {
  const product = productOf(info);
  return `${product} ${info.get(`${product.toLowerCase()}_version`) ?? ''}`.trim();
}
