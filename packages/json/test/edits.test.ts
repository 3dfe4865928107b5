// Random edits of documents of all sizes, against a model of arrays and Maps.

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { connect } from './support/client.ts';

const range = (length, make) => Array.from({ length }, (_, i) => make(i));

function textOf(value) {
  if (Array.isArray(value)) return `[${value.map(textOf)}]`;
  if (!(value instanceof Map)) return JSON.stringify(value);
  return `{${[...value].map(([name, item]) => `${JSON.stringify(name)}:${textOf(item)}`)}}`;
}

function removeMember(map, name) {
  const members = [...map];
  const index = members.findIndex(([each]) => each === name);
  if (index < 0) return;
  members[index] = members.at(-1);
  map.clear();
  for (const [each, value] of members.slice(0, -1)) map.set(each, value);
}

function merged(target, patch) {
  if (!(patch instanceof Map)) return patch;
  const map = target instanceof Map ? target : new Map();
  for (const [name, value] of patch) {
    if (value === null) removeMember(map, name);
    else map.set(name, merged(map.get(name), value));
  }
  return map;
}

function play(seed) {
  let state = seed;
  const below = (n) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * n);
  };
  const pick = (...choices) => choices[below(choices.length)];
  const name = (n) => `${pick('', 'k', 'é"\\')}${below(n)}`;
  const value = (room) => {
    const count = Math.min(room, pick(0, 1, 3, 63, 64, 65, 129, room));
    const item = () => value(Math.floor(room / (count + 1)));
    const kind = room > 10 ? below(5) : below(9);
    if (kind < 2) return range(count, item);
    if (kind < 4) return new Map(range(count, () => [name(count), item()]));
    return kind === 4 ? 'é\n],"'.repeat(count) : pick(null, true, false, below(9), below(1e6));
  };
  const anyValue = () => value(pick(0, 0, 5, 200, 600));

  const { call, dump } = connect();
  const root = [value(pick(100, 4096, 4500)), anyValue()];
  expect(call('JSON.SET', 'k', '$', textOf(root))).toBe('+OK');

  for (let step = 0; step < 60; step++) {
    let [parent, key, node, path] = [null, null, root, '$'];
    while ((node instanceof Map || Array.isArray(node)) && (parent === null || below(3) === 0)) {
      const keys = [...node.keys()];
      if (keys.length === 0) break;
      [parent, key] = [node, pick(keys[0], keys.at(-1), keys[below(keys.length)])];
      node = parent instanceof Map ? parent.get(key) : parent[key];
      path += `[${JSON.stringify(key)}]`;
    }
    const put = (item) =>
      parent instanceof Map ? parent.set(key, item) : parent.splice(key, 1, item);
    const check = (reply, command, suffix, ...words) =>
      expect(call(`JSON.${command}`, 'k', path + suffix, ...words), command).toEqual(reply);
    const item = anyValue();
    const action = below(parent === root && below(4) > 0 ? 5 : 8);

    if (action === 7 && parent !== root) {
      check(1, 'DEL', '');
      if (parent instanceof Map) removeMember(parent, key);
      else parent.splice(key, 1);
    } else if (action > 4 || node === null) {
      check('+OK', 'SET', '', textOf(item));
      put(item);
    } else if (Array.isArray(node)) {
      const at = pick(0, Math.max(0, node.length - 1), below(node.length));
      if (action < 2) {
        const items = [item, ...range(pick(0, 0, 0, 70, 300), (i) => i)];
        node.splice(action === 0 ? at : node.length, 0, ...items);
        if (action === 0) check([node.length], 'ARRINSERT', '', at, ...items.map(textOf));
        else check([node.length], 'ARRAPPEND', '', ...items.map(textOf));
      } else if (action === 2) check([textOf(node.splice(at, 1)[0]) ?? null], 'ARRPOP', '', at);
      else if (action === 3) {
        const [from, to] = [below(at / 2), at + below(2 * node.length)];
        put(node.slice(from, to + 1));
        check(
          [parent instanceof Map ? parent.get(key).length : parent[key].length],
          'ARRTRIM',
          '',
          from,
          to,
        );
      } else {
        const stride = pick(1, 7);
        const kept = node.filter((_, i) => i < at || i >= at + 150 || (i - at) % stride > 0);
        check(node.length - kept.length, 'DEL', `[${at}:${at + 150}:${stride}]`);
        put(kept);
      }
    } else if (node instanceof Map && action < 2) {
      const added = name(100);
      check('+OK', 'SET', `[${JSON.stringify(added)}]`, textOf(item));
      check([node.set(added, item).size], 'OBJLEN', '');
    } else if (node instanceof Map) {
      const patch = new Map(range(pick(1, 40), () => [name(node.size + 1), pick(null, value(9))]));
      check('+OK', 'MERGE', '', textOf(patch));
      merged(node, patch);
    } else if (typeof node === 'string') {
      const added = '\u0001ü'.repeat(pick(0, 1, 200));
      check([Buffer.byteLength(node + added)], 'STRAPPEND', '', textOf(added));
      put(node + added);
    } else {
      if (typeof node === 'number') check(`[${node + 95}]`, 'NUMINCRBY', '', 95);
      else check([Number(!node)], 'TOGGLE', '');
      put(typeof node === 'number' ? node + 95 : !node);
    }
    if (step % 6 === 5) expect(call('JSON.GET', 'k')).toBe(textOf(root));
  }

  call('RESTORE', 'copy', 0, dump('k'));
  expect(call('JSON.GET', 'copy')).toBe(textOf(root));
  expect(call('JSON.DEBUG', 'MEMORY', 'copy')).toBeLessThanOrEqual(
    call('JSON.DEBUG', 'MEMORY', 'k'),
  );
  // Comparing a value with itself looks up every name in its index.
  expect(call('JSON.TYPE', 'k', '$[?@ == @]')).toHaveLength(2);
}

test('edits equal those of a model, and a restored copy is no larger', () => {
  fc.assert(fc.property(fc.noShrink(fc.noBias(fc.nat())), play), { numRuns: 25 });
});

test('an array gains and loses two levels of blocks at once', () => {
  const { call } = connect();
  const items = ['x'.repeat(3000), ...range(9000, (i) => i)];
  call('JSON.SET', 'k', '$', textOf(items.slice(0, 1)));
  expect(call('JSON.ARRAPPEND', 'k', '.', ...items.slice(1))).toBe(9001);
  expect(call('JSON.GET', 'k')).toBe(textOf(items));
  expect(call('JSON.ARRTRIM', 'k', '.', 5000, 5000)).toBe(1);
  expect(call('JSON.GET', 'k')).toBe('[4999]');
  expect(call('JSON.DEBUG', 'MEMORY', 'k')).toBe(17);
});
