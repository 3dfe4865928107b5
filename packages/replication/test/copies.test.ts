// The order of copies, as docs/internals/specification.md states it.

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { givenUpFor } from '../src/copies/given-up.ts';
import { orderCopies, stampedId, unnamedId } from '../src/copies/order.ts';
import {
  compareCopies,
  formatPosition,
  hasWritesBeyond,
  lineAfter,
  parsePosition,
  positionAt,
} from '../src/copies/position.ts';
import { stepStanding, yieldsToCopy } from '../src/copies/standing.ts';
import { StreamLog } from '../src/stream-log.ts';

const SHARD = '5'.repeat(40);
/** A and B are of epoch 1, and C of epoch 2. X is of another shard, R of Redis, and U is unnamed. */
const IDS: Record<string, string> = {
  A: stampedId('a'.repeat(40), SHARD, 1),
  B: stampedId('b'.repeat(40), SHARD, 1),
  C: stampedId('c'.repeat(40), SHARD, 2),
  X: stampedId('d'.repeat(40), '6'.repeat(40), 9),
  R: 'e'.repeat(40),
  U: unnamedId('f'.repeat(40)),
};

/** 'A50 B90 w70': history A up to 50, then B up to 90, with the last write at 70. */
function copy(text: string) {
  const [write, present, ...earlier] = text.split(' ').reverse();
  return {
    id: IDS[present[0]],
    offset: Number(present.slice(1)),
    lastWrite: Number(write.slice(1)),
    line: earlier.map((word) => `${IDS[word[0]]}-${word.slice(1)}-3`).join('_'),
  };
}

describe('the comparison', () => {
  it.each([
    ['keepalives', 'A90 w50', 'A60 w50', 'same', 60, 0],
    ['keepalives on both branches', 'A90 w50', 'A60 C200 w50', 'same', 60, 0],
    ['a further write', 'A61 w61', 'A60 w50', 'ahead', 60, 1],
    ['a write against a greater offset', 'A70 w70', 'A60 C200 w50', 'ahead', 60, 1],
    ['a backup from two histories ago', 'A30 w30', 'A60 B70 C80 w80', 'behind', 30, -1],
    ['a replica that has not reached the fork', 'A60 C40 w40', 'A50 w50', 'behind', 40, -1],
    ['a former primary', 'A900 w900', 'A60 C70 w70', 'diverged', 60, -1],
    ['the same offset by other writes', 'A70 w70', 'A60 B70 w70', 'diverged', 60, 0],
    ['a later epoch without a write', 'A70 C90 w70', 'A60 B70 w70', 'diverged', 60, 0],
    ['two empty copies', 'A14 w-1', 'B0 w-1', 'same', undefined, 0],
    ['an empty copy', 'A70 w70', 'C0 w-1', 'ahead', undefined, 1],
    ['another shard and an empty copy', 'X70 w70', 'C0 w-1', 'ahead', undefined, null],
    ['another shard that began with the same file', 'R5 X70 w70', 'R5 A9 w5', 'ahead', 5, null],
    ['another shard', 'X70 w70', 'A10 w10', 'diverged', undefined, null],
    ['a repaired file', 'U0 C0 w0', 'A70 w70', 'diverged', undefined, -1],
    ['a file of Redis that was continued', 'R50 w50', 'R50 A70 w70', 'behind', 50, -1],
    ['an unrelated file of Redis', 'R50 w50', 'A70 w70', 'diverged', undefined, null],
  ])('%s: %s against %s is %s', (_, first, second, relation, forkOffset, order) => {
    const [a, b] = [copy(first), copy(second)];
    const found = compareCopies(a, b);
    expect([found.relation, found.fork?.offset]).toEqual([relation, forkOffset]);
    expect(orderCopies(a, b, SHARD)).toBe(order);
    expect(orderCopies(b, a, SHARD)).toBe(order && -order);
  });

  it('finds every missing write, and no other while the lines are whole', () => {
    const step = fc.tuple(fc.constantFrom('write', 'ping', 'fork', 'copy'), fc.nat(2), fc.nat(2));
    fc.assert(
      fc.property(fc.array(step, { maxLength: 150, size: 'max' }), (steps) => {
        let count = 0;
        const newId = () => String(++count).padStart(40, '0');
        const nodes = [0, 1, 2].map(() => ({
          ...positionAt(newId(), 0),
          lastWrite: -1,
          writes: [] as number[],
          leads: true,
          forks: 0,
        }));
        for (const [kind, i, j] of steps) {
          const node = nodes[i];
          if (kind === 'copy') nodes[i] = { ...nodes[j], leads: false };
          else if (kind === 'fork' || !node.leads) {
            nodes[i] = {
              ...node,
              id: newId(),
              line: lineAfter(node, 0),
              leads: true,
              forks: node.forks + 1,
            };
          } else if (kind === 'ping') node.offset++;
          else Object.assign(node, { lastWrite: ++node.offset, writes: [...node.writes, ++count] });
          const [a, b] = [nodes[i], nodes[j]];
          const hasMore = a.writes.some((write) => !b.writes.includes(write));
          if (hasMore || Math.max(a.forks, b.forks) <= 12)
            expect(hasWritesBeyond(a, b)).toBe(hasMore);
        }
      }),
    );
  });

  it('recognizes a copy after any number of restarts without a write', () => {
    let position = copy('A60 w50');
    for (let i = 0; i < 100; i++) {
      position = { ...position, id: String(i).padStart(40, '0'), line: lineAfter(position, 0) };
    }
    expect(parsePosition(formatPosition(position))).toEqual(position);
    expect(compareCopies(position, copy('A90 w50')).relation).toBe('same');
  });

  it('recognizes a replica of a recent history without writes, although the line is full', () => {
    let position = copy('A60 w50');
    let count = 0;
    const fork = (more) => {
      position = {
        ...position,
        id: String(count++).padStart(40, '0'),
        line: lineAfter(position, 0),
        ...more,
      };
    };
    for (let offset = 61; offset < 80; offset++) fork({ offset, lastWrite: offset });
    fork({ offset: 90 });
    // It takes the deletion of an expired key for a write.
    const replica = { ...position, lastWrite: 85 };
    for (let i = 0; i < 3; i++) fork({});
    expect(compareCopies(position, replica).relation).toBe('same');
  });

  it.each(['', 'x', `${IDS.A}/5/6/`, `${IDS.A}/9999999999999999/1/`, `${IDS.A}/5/5/${IDS.B}`])(
    'takes "%s" for no position',
    (text) => expect(parsePosition(text)).toBeNull(),
  );
});

describe('the standing of a primary', () => {
  const EVENTS = [
    'synchronized',
    'written',
    'promoted',
    'overruled',
    'serving',
    'promised',
  ] as const;

  it.each([
    ['loaded', 'settled settled elected chosen loaded settled', true, true],
    ['elected', 'settled settled elected chosen elected settled', true, false],
    ['restored', 'settled settled elected chosen settled+write restored', true, true],
    ['chosen', 'settled settled chosen chosen settled+write chosen', false, false],
    ['settled', 'settled settled settled settled settled settled', false, false],
  ] as const)('%s', (standing, next, yieldsToAhead, yieldsToLater) => {
    const steps = EVENTS.map((event) => stepStanding(standing, event));
    expect(steps.map((one) => one.standing + (one.recordsChoice ? '+write' : '')).join(' ')).toBe(
      next,
    );
    const offers = ['A70 w70', 'A40 C45 w45', 'A90 w50', 'A40 w40', 'A40 B90 w90'];
    expect(offers.map((one) => yieldsToCopy(standing, copy('A60 w50'), copy(one), SHARD))).toEqual([
      yieldsToAhead,
      yieldsToLater,
      false,
      false,
      false,
    ]);
  });
});

describe('what a node gives up', () => {
  const log = new StreamLog(1024, 60);
  log.append(Buffer.from('0123456789'), 0, 10);
  const givenUp = (snapshot: string) => givenUpFor(copy(snapshot), copy('A70 w68'), log);

  it('is nothing if the snapshot has its last write', () => {
    expect(givenUp('A68 C99 w99')).toBeNull();
  });

  it('is the stream after the fork, in the database that was selected there', () => {
    const { stream, ...rest } = givenUp('A64 C99 w99')!;
    expect(rest).toEqual({ historyId: IDS.A, offset: 68, forkOffset: 64, earlier: [] });
    expect([stream!.database, String(Buffer.concat(stream!.chunks))]).toEqual([3, '456789']);
  });

  it('names the earlier histories, whose writes other nodes may save too', () => {
    const given = givenUpFor(copy('A62 w62'), copy('A64 B69 C70 w68'), log);
    expect(given).toMatchObject({ historyId: IDS.B, earlier: [{ id: IDS.A, endOffset: 64 }] });
  });

  it.each(['A59 C99 w99', 'C99 w99'])(
    'has no stream if the backlog does not reach back to %s',
    (snapshot) => {
      expect(givenUp(snapshot)!.stream).toBeNull();
    },
  );
});
