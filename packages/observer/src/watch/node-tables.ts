// Replies to CLUSTER NODES. A hundred nodes send ten thousand lines, of which only two hundred differ. To parse them all takes a third of a
// second, at every failure and promotion. So each line is parsed once, and a survey is not given it twice.

import { type ClusterView, clusterViewOf, type KnownNode } from '@slotmesh/slot-migration';

/** Every node lists every other, so the work grows with the square of this number. */
const NODES_MAX = 300;
const CACHED_LINES_MAX = 10 * NODES_MAX;
/** The fields of a line that change in a quiet cluster. */
const PING_TIMES = / \d+ \d+ (\d+) (?:dis)?connected/g;
/** In a mixed cluster, Valkey may print a line break inside an address. */
const LINE_END = /\r?\n(?=[0-9a-f]{40} )/;

export interface NodeTable {
  /** Without the times of PINGs. */
  readonly text: string;
  readonly ownLine: string;
  readonly otherLines: readonly string[];
  /** Its own entry is the first. */
  readonly view: ClusterView;
}

export class TableReader {
  readonly #entries = new Map<string, KnownNode>();

  /** Returns `last` if the table has not changed. @throws Error if it cannot be read, or is too large */
  read(reply: string, last: NodeTable | null): NodeTable {
    const text = reply.trimEnd().replace(PING_TIMES, ' 0 0 $1 connected');
    if (text === last?.text) return last;
    const lines = text.split(LINE_END);
    if (lines.length > NODES_MAX) {
      throw new Error(`it lists ${lines.length} nodes, and at most ${NODES_MAX} can be watched`);
    }
    if (this.#entries.size > CACHED_LINES_MAX) this.#entries.clear();
    const ownLine = lines.find((line) => line.includes(' myself,')) ?? lines[0];
    const otherLines = lines.filter((line) => line !== ownLine);
    const unknown = otherLines.filter((line) => !this.#entries.has(line));
    const parsed = clusterViewOf([ownLine, ...unknown].join('\n'));
    const [own, ...others] = parsed.nodes;
    for (const [i, line] of unknown.entries()) this.#entries.set(line, others[i]);
    const nodes = [own, ...otherLines.map((line) => this.#entries.get(line) as KnownNode)];
    return { text, ownLine, otherLines, view: { ...parsed, nodes } };
  }
}

/** The table without the lines in `seen`, to which its own are added. One other line stays, because a node without peers counts as reset. */
export function withoutRepeats({ ownLine, otherLines }: NodeTable, seen: Set<string>): string {
  const news = otherLines.filter((line, i) => i === 0 || !seen.has(line));
  for (const line of news) seen.add(line);
  return [ownLine, ...news].join('\n');
}
