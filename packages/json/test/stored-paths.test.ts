// `@ in [2]` is the member `in` for release 0.4.0 and Redis 8.8, and an operator for later ones.

import { expect, test } from 'vitest';
import { bulk, follow, startWith } from '../../commands/test/support/extension-node.ts';
import { json } from '../src/index.ts';

const IDS = '[1,2,3,200]';

test.each([
  ['0.4.0', IDS, '$[?(@ > 100 || @ in [2])]', '[1,2,3]'],
  ['0.4.0', IDS, '$[?@ > 100 || @ nin [2,3]]', '[1,2,3]'],
  ['0.4.0', '["a",{"in":{"a":1}}]', '$[?@ in ["a"]]', '["a"]'],
  ['0.4.0', '[1,{"size":[7]}]', '$[?@ size [0] == 7]', '[1]'],
  ['0.4.0', '[1,{"anyof":[7]}]', '$[?@ anyof [*]]', '[1]'],
  ['0.4.0', '[{"in":[1],"a~":2}]', '$[?@ in [0]].a~', '[{"in":[1]}]'],
  ['0.5.0', IDS, '$[?@ in [2,3]]', '[1,200]'],
  ['0.5.0', IDS, '$[?@ > 1 && @ nin [2]]', '[1,2]'],
  ['0.5.0', IDS, '$[?@ > 1e2 || @ in [2]]', '[1,3]'],
])('a stored write of %s keeps its result: %s, %s', (_, before, path, after) => {
  const { node, client } = startWith(json);
  follow(node, [
    ['JSON.SET', 'k', '$', before],
    ['JSON.DEL', 'k', path],
  ]);
  expect(client.run('JSON.GET', 'k')).toBe(bulk(after));
});

test.each([
  ['JSON.DEL', [], '[1,3]'],
  ['JSON.CLEAR', [], '[1,0,3,0]'],
  ['JSON.MSET', ['7'], '[1,7,3,7]'],
  ['JSON.NUMINCRBY', ['1'], '[1,3,3,201]'],
])(
  '%s stores the effects of a path with two meanings, and nothing without a match',
  (name, rest, after) => {
    const [primary, replica] = [startWith(json), startWith(json)];
    primary.client.run('JSON.SET', 'k', '$', IDS);
    primary.client.run(name, 'k', '$[?@.in[2]]', ...rest);
    primary.client.run(name, 'k', '$[?@ > 100 || @ in [2]]', ...rest);
    expect(primary.fed.map(([word]) => word)).toEqual(['JSON.SET', 'SLOTMESH.PATCH']);
    follow(replica.node, primary.fed);
    for (const { client } of [primary, replica])
      expect(client.run('JSON.GET', 'k')).toBe(bulk(after));
  },
);
