// A plugin for rolldown that keeps a function, with all that only it needs, out of the chunk that several entries share. One entry loads
// the function, and hands it to the shared code. The other entries start faster, and must never call it.

const SLOT = '\0one-entry-only';

/**
 * @param {object} options
 * @param {string} options.module the absolute path of a module with one export
 * @param {string} options.name that export, a function
 * @param {string} options.entry the absolute path of the entry that needs it
 * @returns {import('rolldown').Plugin}
 */
export function oneEntryOnly({ module, name, entry }) {
  return {
    name: 'one-entry-only',
    resolveId: { filter: { id: /^\0one-entry-only$/ }, handler: (id) => id },
    load(id) {
      if (id === SLOT) return 'export const slot = {};';
      if (id === `${module}?whole`) return this.fs.readFile(module, { encoding: 'utf8' });
      if (id !== module) return null;
      return `import { slot } from ${JSON.stringify(SLOT)};
        export const ${name} = (...args) => slot.${name}(...args);`;
    },
    transform(code, id) {
      if (id !== entry) return null;
      return `${code}
        import { slot } from ${JSON.stringify(SLOT)};
        import { ${name} } from ${JSON.stringify(`${module}?whole`)};
        slot.${name} = ${name};`;
    },
  };
}
