// A plugin for rolldown that loads modules of Node.js when one of their functions is first called. A module that is loaded costs some hundred
// kilobytes in each process, also if nothing uses it.

const PREFIX = '\0lazy:';

/**
 * @param {Record<string, string[]>} modules the functions that the program uses, by module. Any other import from these fails the build.
 * @returns {import('rolldown').Plugin}
 */
export function lazyModules(modules) {
  return {
    name: 'lazy-modules',
    resolveId: (id) => (Object.hasOwn(modules, id) ? PREFIX + id : null),
    load(path) {
      if (!path.startsWith(PREFIX)) return null;
      const id = path.slice(PREFIX.length);
      const module = `process.getBuiltinModule('${id}')`;
      return modules[id]
        .map((name) => `export const ${name} = (...args) => ${module}.${name}(...args);`)
        .join('\n');
    },
  };
}
