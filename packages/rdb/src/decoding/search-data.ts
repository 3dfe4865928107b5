// What search modules store beside the keys. The documents of an index are ordinary keys, so an import can do without it.

import { quote } from '../errors.ts';
import type { RdbModuleAux } from '../events.ts';
import { isEmptyModuleAux, moduleParts } from './decode-module.ts';

/** Names the data of a search module, for a message. Null if they are empty, or of another module. */
export function searchDataOf(data: RdbModuleAux): string | null {
  const { name, bytes } = data;
  if (isEmptyModuleAux(data)) return null;
  if (name === 'Vk-Search') return 'the search indexes of valkey-search';
  if (name === 'scdtype00') return 'the spelling dictionaries of the search module';
  if (name !== 'ft_index0') return null;
  // An index begins with its name and a NUL. Where the next one begins depends on the version of the module.
  const [count, first] = moduleParts({ bytes, start: 0, end: bytes.length });
  if (typeof count !== 'bigint' || typeof first !== 'object') return 'the search indexes';
  const index = quote(first.at(-1) === 0 ? first.subarray(0, -1) : first);
  return `the search index ${index}${count > 1n ? ` and ${count - 1n} more` : ''}`;
}
