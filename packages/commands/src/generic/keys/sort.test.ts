// SORT and SORT_RO against Valkey.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, test } from 'vitest';
import { describeOnReference } from '../../../../../scripts/testing/real-redis.ts';
import { testCluster } from '../../../test/support/cluster-node.ts';
import { lines, numbersFrom } from '../../../test/support/corpus.ts';
import { TestReplication } from '../../../test/support/test-replication.ts';
import { differing, type TestCommand } from '../../../test/support/transcript.ts';

const SETUP = `
  RPUSH l 3 1 2 10 -1 2.5 1
  RPUSH words pear apple Fig apple ''
  SADD s 5 3 9 1 20
  SADD letters b c a d
  ZADD z 5 5 4 7 3 1 2 12 1 9
  MSET w_1 30 w_2 10 w_3 20 w_10 x w_5 5 w_9 5 w_7 ' 6'
  MSET t_a z t_b y t_c x
  HSET h_1 name one weight 3
  HSET h_2 name two weight 2
  HSET h_3 name three weight 1 '' nothing
  SET str text
  XADD stream 1-1 a b`;

const LINES = `
  SORT l
  SORT l DESC
  SORT l ASC LIMIT 1 3
  SORT l LIMIT 0 0
  SORT l LIMIT -5 3
  SORT l LIMIT 2 -1
  SORT l LIMIT 100 10
  SORT l LIMIT 1
  SORT l LIMIT x 1
  SORT l LIMIT 1 x
  SORT l ALPHA
  SORT l ALPHA DESC
  SORT words
  SORT words ALPHA
  SORT words ALPHA DESC LIMIT 1 2
  SORT s
  SORT s DESC LIMIT 0 2
  SORT s ALPHA
  SORT z
  SORT z DESC
  SORT z BY nosort
  SORT z BY nosort DESC
  SORT z BY nosort LIMIT 1 2
  SORT z BY nosort DESC LIMIT 1 2
  SORT z BY nosort DESC LIMIT 4 10
  SORT l BY nosort
  SORT l BY nosort DESC
  SORT l BY nosort LIMIT 2 3
  SORT l BY nosort DESC LIMIT 2 3
  SORT s BY nosort
  SORT s BY nosort LIMIT 1 2
  SORT l BY w_*
  SORT z BY w_* DESC
  SORT s BY w_*
  SORT s BY missing_*
  SORT s BY missing_* DESC
  SORT letters ALPHA BY t_*
  SORT letters ALPHA BY t_* DESC
  SORT letters BY t_*
  SORT letters
  SORT s BY h_*->weight GET # GET h_*->name
  SORT s BY h_*->weight GET # GET h_*-> GET h_*->name GET w_* GET str GET str*
  SORT s GET # GET h_* GET h_*->missing GET stream* GET #x
  SORT s GET w_*->x GET *
  SORT l STORE d
  LRANGE d 0 -1
  TYPE d
  OBJECT ENCODING d
  SORT l BY w_missing* GET h_*->name STORE d
  LRANGE d 0 -1
  SORT letters BY nosort STORE d
  LRANGE d 0 -1
  SORT letters BY nosort GET # GET t_* STORE d
  LRANGE d 0 -1
  SORT l STORE l
  LRANGE l 0 -1
  SORT nothing STORE d
  EXISTS d
  SORT nothing STORE d
  SORT nothing
  SORT l LIMIT 0 0 STORE l
  EXISTS l
  SORT s STORE str
  TYPE str
  SORT stream
  SORT h_1
  SORT t_a
  SORT
  SORT s FOO
  SORT s BY
  SORT s GET
  SORT s STORE
  SORT s STORE d STORE e
  EXISTS d e
  SORT_RO s
  SORT_RO s DESC LIMIT 1 2
  SORT_RO s BY h_*->weight GET h_*->name
  SORT_RO s STORE d
  SORT_RO`;

/** A list, a set and a sorted set of many numbers, with weights for some. */
function manyNumbers(): TestCommand[] {
  const random = numbersFrom(7);
  const commands: TestCommand[] = [];
  for (let i = 0; i < 600; i++) {
    const number = `${random(2000) / 4}`;
    commands.push(['RPUSH', 'l', number], ['SADD', 's', number], ['ZADD', 'z', `${i}`, number]);
    if (i % 3 > 0) commands.push(['SET', `w_${number}`, `${random(50)}`]);
  }
  for (const key of ['l', 's', 'z']) {
    commands.push(['SORT', key], ['SORT', key, 'ALPHA', 'DESC'], ['SORT', key, 'BY', 'w_*']);
    commands.push([
      'SORT',
      key,
      'BY',
      'w_*',
      'DESC',
      'LIMIT',
      '50',
      '100',
      'GET',
      '#',
      'GET',
      'w_*',
    ]);
    commands.push(['SORT', key, 'BY', 'w_*', 'STORE', `d_${key}`], ['DUMP', `d_${key}`]);
  }
  return commands;
}

describeOnReference('SORT against Valkey', (server) => {
  const sameReplies = async (commands: readonly TestCommand[]): Promise<void> => {
    const all = [['FLUSHALL'], ...commands];
    expect(await differing(server.port, all)).toBe('');
  };

  test('every option', () => sameReplies(lines(SETUP + LINES)));
  test('many elements', () => sameReplies(manyNumbers()));
});

test('in a cluster, patterns stay in the slot of the key, and replicas get the stored list', () => {
  const replication = new TestReplication();
  const { node, topology, settle } = testCluster({ replication });
  topology.assignSlots(SlotSet.ALL, topology.self);
  settle(3000);
  settle(3000);
  const client = node.connect();
  const run = (line: string): string => client.run(...line.split(' '));
  run('SADD {s} 2 1');
  run('MSET {s}w1 9 {s}w2 8');
  for (const options of ['BY w*', 'BY {*}', 'GET {t}w*', 'GET {}{s}*', 'GET *{s}']) {
    expect(run(`SORT {s} ${options}`)).toMatch(/^-ERR (BY|GET) option of SORT denied in Cluster/);
  }
  expect(run('SCAN 0 MATCH {s}w[1]')).toBe('*2\r\n$1\r\n0\r\n*1\r\n$5\r\n{s}w1\r\n');
  expect(run('KEYS {s}w*')).toMatch(/^\*2/);
  replication.feed.isActive = true;
  expect(run('SORT {s} BY {s}w* GET # GET {s}w* STORE {s}to')).toBe(':4\r\n');
  expect(replication.take().slice(1, 3)).toEqual(['0 DEL {s}to', '0 RPUSH {s}to 2 8 1 9']);
});
