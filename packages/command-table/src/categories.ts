// ACL categories: those that follow from a command's flags, and those that its row names.

import type { CommandFacts } from './facts.ts';

/** In the order in which the wire lists them. */
export const ACL_CATEGORIES: readonly string[] = [
  'keyspace',
  'read',
  'write',
  'set',
  'sortedset',
  'list',
  'hash',
  'string',
  'bitmap',
  'hyperloglog',
  'geo',
  'stream',
  'pubsub',
  'admin',
  'fast',
  'slow',
  'blocking',
  'dangerous',
  'connection',
  'transaction',
  'scripting',
];

/** The categories of a command, in the order of {@link ACL_CATEGORIES}. Those of extensions come last. */
export function categoriesOf({ flags = '', categories = '' }: CommandFacts): string[] {
  const words = flags.split(' ');
  const found = new Set(categories.split(' '));
  if (words.includes('write')) found.add('write');
  // Scripts that only read are not in the category of commands that read.
  if (words.includes('readonly') && !found.has('scripting')) found.add('read');
  if (words.includes('pubsub')) found.add('pubsub');
  if (words.includes('blocking')) found.add('blocking');
  if (words.includes('admin')) found.add('admin').add('dangerous');
  found.add(words.includes('fast') ? 'fast' : 'slow');
  found.delete('');
  return [...ACL_CATEGORIES.filter((category) => found.delete(category)), ...found];
}
