// Decides what a node does with the keys of one slot. See "The keys of a slot" in docs/internals/specification.md.

/** `keep`: the keys stay as they are. `save`: they go to a file of lost writes, and that file then confirms the `copy`. */
export type KeyFate = 'serve' | 'hide' | 'keep' | 'save' | 'delete';

/** The present state of one slot at one node. */
export interface KeyFacts {
  readonly role: 'primary' | 'replica';
  /** By this node's table. */
  readonly owner: 'self' | 'other' | 'none';
  /** With durable writes. `keeps`: the shard has the slot or may get it, or this node does not lead and so cannot know. */
  readonly record: 'off' | 'keeps' | 'lacks';
  /** `arriving`, `inherited`: an atomic import that this node receives, or only knows of. `leaving`: the node has given the keys up. */
  readonly move: 'none' | 'keyByKey' | 'arriving' | 'inherited' | 'leaving';
  /** `released`: by DELSLOTS. `operator`: left by any other command. `formerShard`: an unfinished import of another shard. */
  readonly origin: 'shard' | 'released' | 'operator' | 'formerShard';
  /** Whether another node or a file has the keys. `asked`: an answer is due. */
  readonly copy: 'none' | 'asked' | 'confirmed';
}

const GIVEN_UP = { none: 'save', asked: 'keep', confirmed: 'delete' } as const;

/** The first line that applies decides. Keys are deleted only when a copy is confirmed. */
export function decideKeys({ role, owner, record, move, origin, copy }: KeyFacts): KeyFate {
  if (move === 'leaving') return GIVEN_UP[copy];
  if (move === 'arriving') return 'hide';
  // The stream or the record decides later. A replica's table may be behind.
  if (role === 'replica' || (record === 'keeps' && owner !== 'self'))
    return move === 'inherited' ? 'hide' : 'keep';
  if (owner === 'self')
    return origin === 'formerShard' && record !== 'keeps' ? GIVEN_UP[copy] : 'serve';
  if (origin === 'operator' || move === 'keyByKey') return 'keep';
  // As in Redis, tools can still fetch the keys of a released slot.
  if (origin === 'released' && record === 'off')
    return owner === 'other' && copy === 'none' ? 'save' : 'keep';
  return owner === 'other' || record === 'lacks' ? GIVEN_UP[copy] : 'keep';
}
