// What RediSearch and valkey-search replicate about their indexes. The documents are ordinary keys, so an import skips these commands.

import type { Arguments } from '@slotmesh/resp';
import { printedOf } from '../../../bytes/bytes.ts';
import { wrongPosition } from './errors.ts';

const DEFINITION =
  /^_?ft\._?(create|alter|restore|drop|dropindex|alias(?:add|del|update)|syn(?:add|update)|dict(?:add|del)|internal_update)(?:ifn?x)?$/;
const WORD_BYTES_MAX = 32;

/** Whether the command changes no key. @throws ImportRefusal if it deletes documents, which only a new snapshot shows */
export function isIndexDefinition(args: Arguments): boolean {
  const word = (i: number) =>
    i < args.count ? printedOf(args, i, WORD_BYTES_MAX).toLowerCase() : '';
  const action = DEFINITION.exec(word(0))?.[1];
  const option = word(2);
  if (
    action === 'drop' ? !option.endsWith('keepdocs') : action === 'dropindex' && option === 'dd'
  ) {
    throw wrongPosition('the source has dropped a search index with its documents');
  }
  return action !== undefined;
}
