// How SDIFF and ZDIFF find their result.

/** The members of a smaller set are always looked up, which keeps their order. */
const REMOVAL_COUNT_MIN = 128;
/** To copy or remove a member takes about as long as this many look-ups. */
const LOOKUPS_PER_CHANGE = 2;

/**
 * Whether to copy the first set and remove the members of all others. The alternative looks each of its `count` members up in all others,
 * which takes quadratic time if those are many and small.
 */
export function subtractsByRemoval(
  count: number,
  others: readonly { readonly count: number }[],
): boolean {
  if (count <= REMOVAL_COUNT_MIN) return false;
  const changes = others.reduce((sum, other) => sum + other.count, count);
  return count * others.length > changes * LOOKUPS_PER_CHANGE;
}
