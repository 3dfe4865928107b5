// npm run docs: writes the API reference of all packages to docs/api, from their types and doc comments.

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Failure, launch, root, run } from './lib/run.mjs';
import { install, packageDirectories } from './lib/workspace.mjs';

/** They have a folder of their own, because TypeDoc needs an older compiler than we do. */
const TOOLS = ['typedoc@0.28.20', 'typescript@6.0.3'];
/** Folders of `src` with an index for users. The entry `internal` is for our other packages. */
const PUBLIC_ENTRIES = ['.', 'testing', 'operator'];

await launch(async () => {
  const env = await install();
  const tools = join(root, 'node_modules', '.cache', 'slotmesh', 'typedoc');
  const typedoc = join(tools, 'node_modules', 'typedoc', 'bin', 'typedoc');
  if (!existsSync(typedoc)) {
    mkdirSync(tools, { recursive: true });
    const options = ['--no-audit', '--no-fund', '--no-package-lock', '--prefix', tools];
    const { code } = await run('npm', ['install', ...options, ...TOOLS], { env, quiet: true });
    if (code !== 0) throw new Failure('TypeDoc could not be installed: see above', code);
  }
  const entries = packageDirectories().flatMap((directory) =>
    PUBLIC_ENTRIES.map((entry) => join(root, directory, 'src', entry, 'index.ts')).filter((path) =>
      existsSync(path),
    ),
  );
  const config = join(tools, 'typedoc.json');
  const tsconfig = join(tools, 'tsconfig.json');
  const types = { types: ['node'], typeRoots: [join(root, 'node_modules/@types')] };
  writeFileSync(
    tsconfig,
    JSON.stringify({
      extends: join(root, 'tsconfig.test.json'),
      compilerOptions: { ...types, incremental: false, tsBuildInfoFile: null },
      include: entries,
    }),
  );
  writeFileSync(
    config,
    JSON.stringify({
      name: 'slotmesh',
      entryPoints: entries,
      tsconfig,
      out: join(root, 'docs', 'api'),
      readme: 'none',
      plugin: ['typedoc-names.mjs', 'typedoc-internals.mjs'].map((file) =>
        join(root, 'scripts', 'lib', file),
      ),
      excludeInternal: true,
      // An alias for lists of commands in `ExtensionTest`.
      intentionallyNotExported: ['Commands'],
      logLevel: 'Warn',
      treatWarningsAsErrors: true,
      // `Member` inherits a comment of Node.js with this link.
      externalSymbolLinkMappings: { '@types/node': { 'EventEmitter.defaultMaxListeners': '#' } },
    }),
  );
  const { code } = await run(process.execPath, [typedoc, '--options', config], { env });
  if (code === 0) console.log('slotmesh: the reference begins at docs/api/index.html');
  return code;
});
