// Commands of Redis 8.10 and 8.12, by their published descriptions.

import { expect, test } from 'vitest';
import { replicating } from './support/replicating.ts';
import { expectReplies, short } from './support/short-replies.ts';
import { TestNode } from './support/test-node.ts';

/** Also checks that a replica gets the same data from commands of Redis 7.0. */
function expectReplicated(lines: string): void {
  const [primary, replica] = [replicating(), replicating('replica')];
  expectReplies(primary.client, lines);
  for (const { words } of primary.replication.stream) {
    expect(words[0]).not.toMatch(/move/i);
    replica.fromPrimary(...words);
  }
  expect(replica.client.run('DEBUG', 'DIGEST')).toBe(primary.client.run('DEBUG', 'DIGEST'));
}

const ENDS = ['LEFT', 'RIGHT'];
const MOVES = ENDS.flatMap((from) =>
  ENDS.flatMap((to) => ['OBO', 'BULK'].map((order) => [from, to, order])),
);

test.each(MOVES)('LMOVEM %s %s %s does what it does to arrays', (from, to, order) => {
  const lines = [
    [4, 2],
    [4, 9],
    [3000, 2500],
  ].flatMap(([length, count]) =>
    [true, false].map((isSame) => {
      const key = `${isSame}${count}`;
      const other = isSame ? key : `${key}-other`;
      const source = Array.from({ length }, (_, i) => `e${i}`);
      const fill = `RPUSH ${key} ${source.join(' ')}; RPUSH ${key}-other x; EXPIRE ${other} 100`;
      const moved = source.splice(from === 'LEFT' ? 0 : -count, count);
      if (order === 'OBO' && from === to) moved.reverse();
      const target = isSame ? source : ['x'];
      target.splice(to === 'LEFT' ? 0 : target.length, 0, ...moved);
      return `${fill}; LMOVEM ${key} ${other} ${from} ${to} COUNT ${count} ${order} => ${moved.join(' ')}
        LRANGE ${other} 0 -1 => ${target.join(' ')}
        LLEN ${key} => ${source.length}
        TTL ${other} => 100`;
    }),
  );
  expectReplicated(lines.join('\n'));
});

test('LMOVEM moves nothing if it cannot do what is asked', () => {
  expectReplicated(`
    RPUSH l a b; LMOVEM l m LEFT LEFT EXACTLY 3 OBO => nil
    LMOVEM l m LEFT LEFT COUNT 1 => -ERR syntax error
    LMOVEM l m LEFT LEFT COUNT 0 OBO => -ERR count should be greater than 0
    SET s v; LMOVEM l s LEFT LEFT; LLEN l => 2
    MULTI; BLMOVEM m l LEFT LEFT 0; BLMOVEM l m RIGHT LEFT 0; EXEC => nil b
    EVAL return(redis.call('LMOVEM',KEYS[1],KEYS[2],'LEFT','LEFT')) 2 l m => a
    EXISTS l => 0`);
});

test('members move with their scores', () => {
  const many = Array.from({ length: 3000 }, (_, i) => `${i / 7} m${i}`).join(' ');
  expectReplicated(`
    ZADD z 1 a 2 b 3 c 4 d 5 e inf f; ZMOVE z y MIN => a 1
    ZADD y 9 e; ZMOVE z y MAX COUNT 2 => f inf e 5
    ZMOVE z y BYSCORE 4 1 => nil
    ZMOVE z y BYSCORE (2 +inf => c 3 d 4
    BZMOVE z z MIN 0 => nil
    BZMOVE none none MIN 0 => nil
    SET s v; ZMOVE z s MIN; ZCARD z => 1
    ZMOVEMEMBER y new XX MEMBERS 1 a => nil
    ZADD z 0 c; ZMOVEMEMBER y z NX MEMBERS 5 e c none a e => e 5 a 1
    ZMOVEMEMBER y z MEMBERS 2 d c XX => c 3
    ZRANGE z 0 -1 WITHSCORES => a 1 b 2 c 3 e 5
    ZMOVEMEMBER y z MEMBERS 3 d f => -ERR syntax error
    ZMOVE y z BYSCORE 1 => -ERR syntax error
    MULTI; BZMOVE none z MIN 0; ZMOVEMEMBER y z MEMBERS 2 f d; EXEC => nil f inf d 4
    EXISTS y new => 0
    ZADD big ${many}; ZMOVE big new MAX COUNT 2500; ZCARD new => 2500
    ZRANGE big -1 -1 => m499`);
});

test('a client that waits for more elements does not hold up the next one', () => {
  const node = new TestNode();
  const waiters = [
    'BLMOVEM l m LEFT RIGHT 0 EXACTLY 3 BULK',
    'BLMOVEM l m LEFT RIGHT 0',
    'BZMOVE y x MAX 0',
    'BZMOVE z y MIN 0 COUNT 5',
  ].map((line) => {
    const waiter = node.connect();
    waiter.run(...line.split(' '));
    return waiter;
  });
  expectReplies(node.connect(), 'RPUSH l a b; RPUSH l c; RPUSH l d e; ZADD z 1 a 2 b; LLEN l => 1');
  expect(waiters.map((waiter) => short(waiter.take()))).toEqual(['b c d', 'a', 'b 2', 'a 1 b 2']);
});

test('SUNIONCARD and SDIFFCARD count up to their limit', () => {
  expectReplies(
    new TestNode().connect(),
    `SADD s a b c d e f; SADD t a x; SUNIONCARD 3 s t none => 7
    SUNIONCARD 2 s t APPROX LIMIT 3 => 3
    SDIFFCARD 2 s t LIMIT 0 => 5
    SDIFFCARD 2 s t LIMIT 2 => 2
    SDIFFCARD 41 s ${'t '.repeat(40)}LIMIT 4 => 4
    SDIFFCARD 2 none s => 0
    SDIFFCARD 2 s t APPROX => -ERR syntax error`,
  );
});
