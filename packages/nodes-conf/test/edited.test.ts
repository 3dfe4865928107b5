import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  formatNodesConf,
  NodesConfError,
  parseEditedNodesConf,
  parseNodesConf,
  toTopology,
} from '../src/index.ts';
import { expectRefusal, id, plain } from './helpers.ts';

const THEIRS = [
  `${id('a')} 10.0.0.4:7000@17000,,shard-id=${id('1')} myself,master - 0 0 1 connected 0-99`,
  `${id('b')} 10.0.0.6:7000@17000,,shard-id=${id('2')} slave ${id('c')} 0 5 2 connected`,
  `${id('c')} 10.0.0.8:7000@17000,,shard-id=${id('2')} master - 0 5 2 connected 100-199`,
  'vars currentEpoch 12 lastVoteEpoch 10\n',
].join('\n');
const OURS = formatNodesConf(parseNodesConf(THEIRS));
const CLEAN = plain(parseNodesConf(OURS));

const read = (file: string | Uint8Array) => parseEditedNodesConf(Buffer.from(file));
const without = (letter: string) => OURS.replace(new RegExp(`^${id(letter)}.*\n`, 'm'), '');

it('reports that a file is as it was written', () => {
  expect([read(OURS).isEdited, read(THEIRS).isEdited]).toEqual([false, false]);
});

it.each([
  ['blank lines', `\n${OURS}\n \n`],
  ['CRLF', OURS.replaceAll('\n', '\r\n')],
  ['CR', OURS.replaceAll('\n', '\r')],
  ['tabs', OURS.replaceAll(' ', '\t')],
  ['a BOM', `\ufeff${OURS}`],
  ['UTF-16', Buffer.from(`\ufeff${OURS}`, 'utf16le')],
  ['a comment', `# mine\n${OURS}`],
  ['no last line feed', OURS.trimEnd()],
  ['no checksum', OURS.replace(/ crc64 .*/, '')],
  ['the vars line first', OURS.replace(/^(.*\n)(vars.*\n)$/s, '$2$1')],
])('reads a file with %s as the clean one', (_, file) => {
  const { conf, isEdited } = read(file);
  expect([plain(conf), isEdited]).toEqual([CLEAN, true]);
});

describe('takes an edit', () => {
  it('of an address, also by one bit', () => {
    for (const host of ['10.0.0.5', '192.168.1.1']) {
      expect(read(OURS.replace('10.0.0.4', host)).conf.nodes[0].host).toBe(host);
    }
  });

  it('of slots and epochs', () => {
    const file = OURS.replace('0-99', '0-49')
      .replace('100-', '50-')
      .replace('Epoch 12', 'Epoch 20');
    const { nodes, currentEpoch } = read(file).conf;
    expect([`${nodes[0].slots}`, `${nodes[2].slots}`, currentEpoch]).toEqual([
      '0-49',
      '50-199',
      20,
    ]);
  });

  it('that deletes a node', () => {
    expect(read(without('b')).conf.nodes.map((node) => node.id)).toEqual([id('a'), id('c')]);
  });

  it('that deletes the primary of a replica, which stays known without an address', () => {
    const { conf } = read(without('c'));
    expect(conf.nodes[2]).toMatchObject({ id: id('c'), host: '', hasNoAddress: true });
    expect(toTopology(conf, { nowMs: 1 }).size).toBe(3);
  });
});

describe('refuses', () => {
  it('every cut that loses more than the last line feed after a checksum', () => {
    for (const file of [THEIRS, OURS.trimEnd(), OURS.replaceAll('\n', '\r\n').trimEnd()]) {
      const bytes = Buffer.from(file);
      for (let length = 0; length < bytes.length; length++) {
        expect(() => read(bytes.subarray(0, length)), `${length}`).toThrow(NodesConfError);
        expect(() => read(Buffer.from(bytes).fill(0, length)), `${length}`).toThrow(NodesConfError);
      }
    }
  });

  it('every flipped bit that changes more than an address', () => {
    const withoutAddresses = (text: string) => text.replace(/^(\w{40}) \S+/gm, '$1');
    const bytes = Buffer.from(OURS);
    for (let bit = 0; bit < bytes.length * 8; bit++) {
      const flipped = Buffer.from(bytes);
      flipped[bit >> 3] ^= 1 << (bit & 7);
      try {
        const text = formatNodesConf(read(flipped).conf);
        expect(withoutAddresses(text).slice(0, -17)).toBe(withoutAddresses(OURS).slice(0, -17));
      } catch (error) {
        if (!(error instanceof NodesConfError)) throw error;
      }
    }
  });

  it('an edit of one bit with its line and the way out', () => {
    const file = OURS.replace('lastVoteEpoch 10', 'lastVoteEpoch 11');
    expectRefusal(() => read(file), 'CHECKSUM_MISMATCH', 4);
    expect(() => read(file)).toThrow('delete the pair crc64');
    expect(read(file.replace(/ crc64 .*/, '')).conf.lastVoteEpoch).toBe(11);
  });

  it('an edit that contradicts itself, with its line', () => {
    expectRefusal(() => read(`\r\n${OURS.replace('100-199', '50-199')}`), 'SLOT_TWICE', 4);
    expectRefusal(() => read(`${OURS}vars currentEpoch 1\n`), 'VARS_NOT_LAST', 5);
  });
});

it('gives a configuration that can be saved, or its own error, whatever the edit', () => {
  const insertion = fc.constantFrom(
    ...OURS.split(/(?=[ \n])/),
    '',
    '\r',
    '\0',
    '#',
    ` [5->-${id('x')}]`,
  );
  let readCount = 0;
  fc.assert(
    fc.property(fc.nat(OURS.length), fc.nat(60), insertion, (at, length, text) => {
      let conf: ReturnType<typeof parseNodesConf>;
      try {
        conf = read(OURS.slice(0, at) + text + OURS.slice(at + length)).conf;
      } catch (error) {
        expect(error).toBeInstanceOf(NodesConfError);
        return;
      }
      readCount++;
      expect(plain(parseNodesConf(formatNodesConf(conf)))).toEqual(plain(conf));
      expect(toTopology(conf, { nowMs: 1 }).size).toBe(conf.nodes.length);
    }),
    { seed: 1, numRuns: 1500 },
  );
  expect(readCount).toBeGreaterThan(10);
});
