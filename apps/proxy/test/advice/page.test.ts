import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

it('docs/clients.md shows the settings that the tests run, and no others', () => {
  const page = readFileSync(new URL('../../../../docs/clients.md', import.meta.url), 'utf8');
  const shown = [...page.matchAll(/^```(?:js|python)\n(.*?)^```/gms)].map(([, code]) => code);
  const folder = new URL('settings/', import.meta.url);
  const files = readdirSync(folder).map((name) => readFileSync(new URL(name, folder), 'utf8'));
  expect(shown.toSorted()).toEqual(files.toSorted());
});
