// The value of `slotmesh-join`: hosts with optional ports, separated by commas or blanks.

export interface JoinEntry {
  readonly host: string;
  /** 0: this node's own. */
  readonly port: number;
}

const ENTRY = /^(?:\[([\da-f:.]+)\]|([\w.-]{1,253}))(?::([1-9]\d{0,4}))?$/;
const ENTRIES_MAX = 1000;

/** Returns the entries, or what is wrong with the text. */
export function parseJoinList(text: string): JoinEntry[] | string {
  const words = text.toLowerCase().match(/[^\s,]+/g) ?? [];
  if (words.length > ENTRIES_MAX) return `the list has more than ${ENTRIES_MAX} entries`;
  if (words.length === 0 && text !== '') return 'the list has no entry';
  const entries: JoinEntry[] = [];
  for (const [i, word] of words.entries()) {
    const [, ipv6, name, port = 0] = ENTRY.exec(word) ?? [];
    const host: string | undefined = ipv6 ?? name;
    if (host === undefined || host.startsWith('-') || Number(port) > 65_535) {
      return `entry ${i + 1} must be HOST or HOST:PORT, with an IPv6 address in brackets`;
    }
    entries.push({ host, port: Number(port) });
  }
  return entries;
}
