// A loader compiles one script or library in a slice, and replaces the libraries only at the end of a good file.

import { expect, test } from 'vitest';
import { TestNode } from '../../test/support/test-node.ts';
import { DATA_TYPES } from '../types/index.ts';
import { DatasetLoader } from './loader.ts';
import { DatasetWriter } from './writer.ts';

const library = (name) =>
  `#!lua name=${name}\nredis.register_function('${name}', function() return 1 end)`;

function loading(functions, scripts) {
  const node = new TestNode();
  const client = node.connect();
  client.run('FUNCTION', 'LOAD', library('old'));
  const { databases, collections } = node.keyspace;
  const writer = new DatasetWriter(DATA_TYPES, databases, collections, { functions, scripts });
  while (writer.step(32));
  const code = node.processor.loadCode();
  const options = { bySlot: false, nowMs: node.nowMs, keepsExpired: true, code };
  return {
    node,
    client,
    file: writer.take(),
    loader: new DatasetLoader(DATA_TYPES, databases, collections, options),
  };
}

test('each piece of code ends a slice', () => {
  const { node, client, file, loader } = loading(['a', 'b', 'c'].map(library), [
    'return 1',
    'return 2',
  ]);
  let pauses = 0;
  for (loader.offer(file); loader.isPaused; loader.resume()) pauses++;
  expect(pauses).toBe(5);
  expect(node.processor.functionCodes).toEqual([library('old')]);
  loader.end();
  expect(node.processor.functionCodes).toEqual(['a', 'b', 'c'].map(library));
  expect(node.processor.scriptCodes).toEqual(['return 1', 'return 2']);
  expect(client.run('FCALL', 'c', '0')).toBe(':1\r\n');
});

test('a library that does not load leaves the old ones', () => {
  const { client, file, loader } = loading([library('a'), '#!lua name=b\n('], []);
  expect(() => loader.push(file)).toThrow('the libraries of functions cannot be loaded');
  expect(client.run('FCALL', 'old', '0')).toBe(':1\r\n');
  expect(client.run('FCALL', 'a', '0')).toContain('Function not found');
});
