// Reads a nodes.conf that an operator may have edited. redis-server has no checksum, so runbooks change addresses and delete lines in
// this file. Such a file is accepted if it is complete and consistent.
//
// The checksum still separates edits from damage: if one flipped bit explains the difference, the file is refused. An address is exempt,
// because 10.0.0.4 and 10.0.0.5 differ by one bit too, and a wrong address cannot make a node vote twice or claim a slot.

import { decodeText, statementsOf } from '@slotmesh/conf-file';
import { checkNodes } from './check.ts';
import { crc64, findFlippedBit } from './crc64.ts';
import { NodesConfError } from './errors.ts';
import { parseNodeLine } from './node-line.ts';
import { emptyNode, type NodeDraft, type NodesConf } from './nodes-conf.ts';
import { CHECKSUM, CHECKSUM_LENGTH, checkIsText, parseNodesConf, readVars } from './parse.ts';

const LINE_FEED = 0x0a;

/** What {@link parseEditedNodesConf} has read. */
export interface EditedNodesConf {
  readonly conf: NodesConf;
  /** The file is not as a server has written it. */
  readonly isEdited: boolean;
}

/**
 * Like {@link parseNodesConf}, but accepts what an editor or an operator does to the file: another encoding, other line ends, blank
 * lines, comments, changed fields, and added or deleted nodes. A node that is referred to and has no line gets one without an address.
 * @throws NodesConfError if the file is empty, cut off, damaged or contradicts itself
 */
export function parseEditedNodesConf(input: string | Uint8Array): EditedNodesConf {
  try {
    return { conf: parseNodesConf(input), isEdited: false };
  } catch (error) {
    if (!(error instanceof NodesConfError) || error.code === 'TOO_LARGE') throw error;
  }
  const bytes = typeof input === 'string' ? new TextEncoder().encode(input) : input;
  refuseFlippedBit(bytes);
  return { conf: readEdited(decodeText(bytes)), isEdited: true };
}

function readEdited(text: string): NodesConf {
  const lines = [...statementsOf(text)];
  const last = lines.at(-1);
  if (last === undefined) throw new NodesConfError('EMPTY', 0, 'the file is empty');
  const hasLineEnd = /[\r\n]/.test(text.slice(text.lastIndexOf(last.text)));
  if (!hasLineEnd && !/\scrc64\s[0-9a-f]{16}$/.test(last.text)) {
    throw new NodesConfError('CUT_LINE', 0, 'the last line does not end: the file is cut');
  }
  const nodes: NodeDraft[] = [];
  const numbers: number[] = [];
  let vars: { fields: string[]; line: number } | null = null;
  for (const { number: line, text } of lines) {
    checkIsText(text, line);
    const fields = text.split(/[ \t]+/);
    if (fields[0] !== 'vars') {
      const node = parseNodeLine(fields, line);
      if (node !== null) numbers[nodes.push(node) - 1] = line;
    } else if (vars === null) {
      vars = { fields, line };
    } else {
      throw new NodesConfError('VARS_NOT_LAST', line, 'this is a second vars line');
    }
  }
  if (vars === null) {
    throw new NodesConfError('NO_VARS', 0, 'there is no vars line: the file is cut');
  }
  addMissingNodes(nodes);
  checkNodes(nodes, (index) => numbers[index] ?? 0);
  return { nodes, ...readVars(vars.fields, vars.line, nodes, 'edited') };
}

function addMissingNodes(nodes: NodeDraft[]): void {
  const known = new Set(nodes.map(({ id }) => id));
  for (const { primary, migrating, importing } of [...nodes]) {
    for (const id of [primary, ...[...migrating, ...importing].map(({ node }) => node)]) {
      if (id === null || known.has(id)) continue;
      known.add(id);
      nodes.push({ ...emptyNode(id), role: 'primary', hasNoAddress: true });
    }
  }
}

function refuseFlippedBit(bytes: Uint8Array): void {
  const found = CHECKSUM.exec(String.fromCharCode(...bytes.subarray(-CHECKSUM_LENGTH)));
  if (found === null) return;
  // The checksum is that of all bytes but its own digits.
  const content = Uint8Array.from(bytes.subarray(0, -found[1].length));
  content[content.length - 1] = LINE_FEED;
  const bit = findFlippedBit(content.length, crc64(content), found[1]);
  if (bit < 0) return;
  const at = bit >> 3;
  const lines = new TextDecoder().decode(content.subarray(0, at)).split('\n');
  const isInAddress = /^[0-9a-z]{40} \S*$/.test(lines[lines.length - 1]);
  const beforeAndAfter = String.fromCharCode(content[at] ^ (1 << (bit & 7)), content[at]);
  if (isInAddress && /^(\d\d|[a-z]{2})$/.test(beforeAndAfter)) return;
  throw new NodesConfError(
    'CHECKSUM_MISMATCH',
    lines.length,
    'one bit differs from what was saved. If that is an edit, delete the pair crc64 at the end of the file',
  );
}
