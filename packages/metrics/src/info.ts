// The statistics of a server, as INFO and CLUSTER INFO list them.

/**
 * One line of INFO. A value such as `keys=1,expires=0` is a list of fields itself. `decimals` says how many INFO prints of a
 * fraction; metrics have the exact number.
 */
export type InfoField = readonly [
  name: string,
  value: number | string | readonly InfoField[],
  decimals?: number,
];

const HAS_PARTS = /^[\w.]+=/;

/**
 * Reads the reply of INFO or CLUSTER INFO, or several of them joined. Titles and malformed lines are skipped. Values stay text,
 * because an id may consist of digits.
 */
export function parseInfo(text: string): InfoField[] {
  const lines = text.split(/\r?\n/).filter((line) => !line.startsWith('#'));
  return pairs(lines, ':').map(([name, value]) => [
    name,
    HAS_PARTS.test(value) ? pairs(value.split(','), '=') : value,
  ]);
}

function pairs(texts: readonly string[], separator: string): [name: string, value: string][] {
  return texts.flatMap((text): [string, string][] => {
    const at = text.indexOf(separator);
    return at > 0 ? [[text.slice(0, at), text.slice(at + 1)]] : [];
  });
}
