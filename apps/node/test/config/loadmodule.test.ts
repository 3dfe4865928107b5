import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { quoteArgument } from '@slotmesh/conf-file';
import { expect, test } from 'vitest';
import { rewriteConfigFile } from '../../../../packages/server/src/config/rewrite.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { Config } from '../../src/config/config.ts';
import { loadConfigText } from '../../src/config/config-file.ts';

const directory = useFolder('slotmesh loadmodule-');

const extension = (name) =>
  `({ apiVersion: 1, name: ${name}, commands: [{ name: 'own.ping', args: {}, run: () => 1 }] })`;

function load(file, source, text) {
  writeFileSync(join(directory, file), source);
  const config = new Config();
  loadConfigText(config, `dir ${quoteArgument(directory)}\n${text}`);
  return config;
}

test.each([
  ['module.mjs', `\ufeff// Saved on Windows\r\nexport default ${extension("'own'")}\r\n`, ''],
  ['common.cjs', `module.exports = ${extension("'own'")}`, ''],
  ['factory.mjs', `export default (name) => ${extension('name')}`, 'own'],
])(
  '%s loads behind a user who names its command, and again after a rewrite',
  (file, source, args) => {
    const line = `loadmodule ./${file} ${args}`;
    const config = load(
      file,
      source,
      `user ada on +own.ping\n${line}\nrename-command own.ping other`,
    );
    const rewritten = Buffer.from(rewriteConfigFile(null, config)).toString();
    for (const one of [
      config,
      load(file, source, rewritten),
      load(file, source, rewritten + line),
    ]) {
      expect(one.extensions.added.map(({ name }) => name)).toEqual(['own']);
      expect(one.declaredUsers.lines().join()).toContain('+own.ping');
    }
  },
);

test.each([
  ['a.mjs', '', 'loadmodule missing.mjs', 'there is no file'],
  ['b.mjs', 'export const x = 1', 'loadmodule b.mjs', 'has no default export'],
  ['c.mjs', 'export default {', 'loadmodule c.mjs', 'SyntaxError'],
  ['i.mjs', '\n\nexport default (1;', 'loadmodule i.mjs', 'i.mjs:3)'],
  ['j.cjs', '\r\n\r\nconst a = (1;', 'loadmodule j.cjs', 'j.cjs:3)'],
  ['k.mjs', '\n\nexport default typo({});', 'loadmodule k.mjs', 'k.mjs:3)'],
  ['l.mjs', 'export default () =>\n\n null.a;', 'loadmodule l.mjs', 'l.mjs:3)'],
  ['m.ts', 'enum A { B }', 'loadmodule m.ts', 'compile it to JavaScript'],
  ['d.mjs', 'export default await 1', 'loadmodule d.mjs', 'await at the top level'],
  [
    'e.mjs',
    'export default () => { throw new Error("no") }',
    'loadmodule e.mjs',
    'failed to start: Error: no',
  ],
  ['f.mjs', `export default ${extension("'own'")}`, 'loadmodule f.mjs 1', 'takes no arguments'],
  [
    'g.mjs',
    `export default ${extension("'own'")}`,
    'rename-command get own.ping\nloadmodule g.mjs',
    'given the name',
  ],
  ['other.so', '', 'loadmodule other.so', 'are built in'],
  ['h.mjs', '', 'user ada +@bloom\nslotmesh-bloom no', 'Unknown command or category'],
])('%s is refused with the reason', (file, source, text, reason) => {
  expect(() => load(file, source, text)).toThrow(reason);
});

test('a TypeScript file loads where Node.js removes types, and gets advice elsewhere', () => {
  const source = `const name: string = 'own'; export default ${extension('name')}`;
  const loadTyped = () => load('typed.ts', source, 'loadmodule typed.ts');
  if (process.features.typescript) expect(loadTyped().extensions.added).toHaveLength(1);
  else expect(loadTyped).toThrow('use Node.js 22.22 or later, or compile it');
});
