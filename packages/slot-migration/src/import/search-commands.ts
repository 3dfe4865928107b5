// What RediSearch and valkey-search replicate about their indexes. The documents are ordinary keys, so an import skips these commands.

import { type Arguments, latin1 } from '@slotmesh/resp';

const DEFINITION =
  /^_?ft\._?(create|alter|restore|drop|dropindex|alias(?:add|del|update)|syn(?:add|update)|dict(?:add|del)|internal_update)(?:ifn?x)?$/;
const WORD_BYTES_MAX = 32;

/** A `definition` changes no key. A `deletion` also removes documents, which only a new snapshot shows. Null for other commands. */
export function indexChangeOf({
  count,
  buffer,
  starts,
  ends,
}: Arguments): 'definition' | 'deletion' | null {
  const word = (i: number) =>
    i < count
      ? latin1(buffer, starts[i], Math.min(ends[i], starts[i] + WORD_BYTES_MAX)).toLowerCase()
      : '';
  const action = DEFINITION.exec(word(0))?.[1];
  if (action === undefined) return null;
  const deletes =
    action === 'drop' ? !word(2).endsWith('keepdocs') : action === 'dropindex' && word(2) === 'dd';
  return deletes ? 'deletion' : 'definition';
}
