// A connection asks for Upstash's variants of commands by its name in HELLO. That needs no permission, and other servers accept it too.
// docs/internals/rest.md lists the variants.

/** The end of such a name. */
export const UPSTASH_NAME_ENDING = '-upstash';

/** Whether a connection of this name asks for the variants. */
export function isUpstashName(name: string): boolean {
  return name.startsWith('slotmesh-') && name.endsWith(UPSTASH_NAME_ENDING);
}
