// The extensions of a configuration: the bundled ones, those of `loadmodule` lines, and those that a program adds. They decide which
// commands exist, so `user` and `rename-command` lines depend on them.

import { bloom } from '@slotmesh/bloom';
import { commandsWith, ExtensionError, type ServedCommands } from '@slotmesh/commands/internal';
import type { Extension } from '@slotmesh/extension';
import { json } from '@slotmesh/json';
import { jsonWithWorkLimit } from '@slotmesh/json/internal';
import { DirectiveError } from './table/directive.ts';
import type { DirectiveName } from './table/names.ts';

/** Loads the file of a `loadmodule` line. `directory` is the present `dir`. Throws a {@link DirectiveError}. */
export type ImportModule = (
  path: string,
  directory: string,
) => { readonly absolutePath: string; readonly exported: unknown };

/** By the directive that turns them on. */
export const BUNDLED_EXTENSIONS: ReadonlyMap<DirectiveName<'boolean'>, Extension> = new Map([
  ['slotmesh-json', json],
  ['slotmesh-bloom', bloom],
]);

const JSON_WORK = 'slotmesh-json-max-work';

/** Whether the served commands depend on this directive. */
export function changesExtensions(name: string): boolean {
  return name === JSON_WORK || BUNDLED_EXTENSIONS.has(name as DirectiveName<'boolean'>);
}

interface Settings {
  isOn(name: DirectiveName<'boolean'>): boolean;
  number(name: DirectiveName<'number'>): number;
}

export class Extensions {
  /** The arguments of each `loadmodule` line, by the absolute path of its file. */
  readonly files: Map<string, readonly string[]> = new Map();
  readonly #config: Settings;
  #added: readonly Extension[] = [];

  constructor(config: Settings) {
    this.#config = config;
  }

  get added(): readonly Extension[] {
    return this.#added;
  }

  /** Throws a {@link DirectiveError}. */
  get served(): ServedCommands {
    return this.#servedWith(this.#added);
  }

  /** Throws a {@link DirectiveError}, and changes nothing then. */
  add(extension: Extension): void {
    const added = [...this.#added, extension];
    this.#servedWith(added);
    this.#added = added;
  }

  /** An added extension replaces the bundled one of its name, so that a program can bring its own version. */
  #servedWith(added: readonly Extension[]): ServedCommands {
    const bundled = [...BUNDLED_EXTENSIONS].flatMap(([directive, one]) =>
      this.#config.isOn(directive) && !added.some((own) => own?.name === one.name) ? [one] : [],
    );
    const limitedJson = jsonWithWorkLimit(this.#config.number(JSON_WORK));
    try {
      return commandsWith([...bundled, ...added].map((one) => (one === json ? limitedJson : one)));
    } catch (error) {
      throw error instanceof ExtensionError ? new DirectiveError(error.message) : error;
    }
  }
}

/** A file exports its extension, or a function that makes it from the further words of the `loadmodule` line. */
export function extensionOf(exported: unknown, args: readonly string[]): Extension {
  if (typeof exported !== 'function') {
    if (args.length > 0) throw new DirectiveError('this extension takes no arguments');
    return exported as Extension;
  }
  try {
    return exported(...args);
  } catch (error) {
    throw new DirectiveError(`the extension has failed to start: ${error}`);
  }
}
