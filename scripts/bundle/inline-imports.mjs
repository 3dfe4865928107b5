// A plugin for rolldown that keeps a package's own dynamic imports in the file of their importer. Their code still runs only on demand.
// An `import()` in a library would make the bundler of an application write a second file.

const OWN_IMPORT = /\bawait import\((['"]\.[^'"]+['"])\)/g;

/** @returns {import('rolldown').Plugin} */
export function inlineImports() {
  return {
    name: 'inline-imports',
    transform: {
      filter: { code: 'await import(' },
      handler: (code) => code.replace(OWN_IMPORT, 'require($1)'),
    },
  };
}
