import { NodeFlag } from './message.ts';

/**
 * The names of the bits in `flags`: `flagNames(17)` is `['primary', 'myself']`. For a header's `messageFlags`, pass `MessageFlag`
 * as the `table`. A bit without a name is shown in hexadecimal.
 */
export function flagNames(
  flags: number,
  table: Readonly<Record<string, number>> = NodeFlag,
): string[] {
  const names = new Map(Object.entries(table).map(([name, bit]) => [bit, name]));
  return Array.from({ length: 16 }, (_, i) => 1 << i)
    .filter((bit) => (flags & bit) !== 0)
    .map((bit) => names.get(bit) ?? `0x${bit.toString(16)}`);
}
