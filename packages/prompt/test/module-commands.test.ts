import { MemoryServers } from '@slotmesh/memory-host';
import { listOf, textOf } from '@slotmesh/resp/internal';
import { expect, it } from 'vitest';
import { completionsOf, helpText, hintOf, wordsOf } from '../src/index.ts';
import { moduleCommands } from '../src/module-commands.ts';

it('lists the commands of the bundled extensions, and knows which ones write', () => {
  const servers = new MemoryServers(1);
  servers.nodes[0].start();
  servers.advance(100);
  const rows = listOf(servers.call(0, 'COMMAND')).map(listOf);
  const served = rows.flatMap(([name, , flags]) => {
    const access = listOf(flags).includes('write') ? 'write' : 'readonly';
    return listOf(flags).includes('module') ? `${textOf(name)} ${access}` : [];
  });
  expect(
    moduleCommands()
      .map(({ name, flags }) => `${name} ${flags}`)
      .sort(),
  ).toEqual(served.sort());
});

it('has their hints, completions and help', () => {
  expect(hintOf('json.set a')).toBe('path value [NX|XX]');
  expect(hintOf('json.mset')).toBe('key path value [key path value ...]');
  expect(completionsOf('BF.INSERT a CAPACITY 5 NO')).toEqual(['NOCREATE', 'NONSCALING']);
  expect(helpText(wordsOf('@bloom')!)?.split('\n')).toHaveLength(11);
});
