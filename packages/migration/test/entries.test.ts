import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

const PROGRAM = `
const all = async (...names) =>
  (await Promise.all(names.map((name) => load('@slotmesh/' + name)))).map(Object.entries);
(async () => {
  const homes = await all('slot-store', 'slot-migration', 'slot-migration/internal', 'operator', 'operator/internal');
  const real = new Map(homes.flat());
  const entries = await all('migration', 'migration/operator', 'migration/internal');
  const isSame = ([name, value]) => value !== undefined && real.get(name) === value;
  console.log(entries.map((entry) => entry.length > 0 && entry.every(isSame)).join());
})();`;

it.each(['import', 'require'])('%s of each built entry gives the same classes', (load) => {
  const args = ['-e', PROGRAM.replace('load', load)];
  const cwd = new URL('..', import.meta.url);
  expect(execFileSync(process.execPath, args, { cwd, encoding: 'utf8' })).toBe('true,true,true\n');
});
