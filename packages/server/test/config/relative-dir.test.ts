// A relative --dir after a configuration file that names a folder too.

import { expect, it } from 'vitest';
import { Config } from '../../src/config/config.ts';
import { loadConfigText } from '../../src/config/load.ts';
import { DirectiveError } from '../../src/config/table/directive.ts';

function folderAfter(text: string, existing: string[]): string {
  const config = new Config({
    initial: '/home',
    find(path, current) {
      const full = path.startsWith('/') ? path : `${current}/${path}`;
      if (!existing.includes(full)) throw new DirectiveError('No such file or directory');
      return full;
    },
  });
  loadConfigText(config, text);
  return config.text('dir');
}

it('keeps its meaning after CONFIG REWRITE has written its full path', () => {
  expect(folderAfter('dir /home/data\ndir data', ['/home/data'])).toBe('/home/data');
});

it('starts at the folder of the file if it exists there, as in Valkey', () => {
  const existing = ['/home/data', '/home/data/data'];
  expect(folderAfter('dir /home/data\ndir data', existing)).toBe('/home/data/data');
});

it('is refused if the file names another folder', () => {
  expect(() => folderAfter('dir /srv\ndir data', ['/srv', '/home/data'])).toThrow(/No such file/);
});
