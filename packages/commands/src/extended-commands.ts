// The commands and types of a server that has extensions.

import type { Extension } from '@slotmesh/extension';
import { versionedNames } from '@slotmesh/rdb/internal';
import { DataTypes, spareKind } from './data/registry/data-type.ts';
import type { ServedCommands } from './engine/processor.ts';
import { checkExtensions } from './extensions/check-extension.ts';
import { rowsOf } from './extensions/command-rows.ts';
import { registrationOf } from './extensions/extension-type.ts';
import { handlerOf } from './extensions/handler.ts';
import { declarationOf, featuresOf, layoutVersionOf } from './extensions/later-fields.ts';
import { PATCH_ROW, patchCommand } from './extensions/patch.ts';
import { SERVED_COMMANDS, servedCommands } from './served-commands.ts';
import { COLLECTION_TYPES, DATA_TYPES } from './types/index.ts';
import { STRING_TYPE } from './types/strings/string-type.ts';

/** Servers with the same extensions share their commands. A list of extensions is a path through this tree. */
interface Cached {
  served?: ServedCommands;
  readonly next: WeakMap<Extension, Cached>;
}

const CACHE: Cached = { served: SERVED_COMMANDS, next: new WeakMap() };

/** The same list always gives the same object. @throws ExtensionError */
export function commandsWith(extensions: readonly Extension[]): ServedCommands {
  let cached = CACHE;
  for (const extension of extensions) {
    const next = cached.next.get(extension) ?? { next: new WeakMap() };
    if (Object(extension) === extension) cached.next.set(extension, next);
    cached = next;
  }
  cached.served ??= build(extensions);
  return cached.served;
}

/** What a replica announces for an extension: its name, its features, and each version that its types read. */
export function announcedNames(extension: Extension): string[] {
  const { name, types = [] } = extension;
  return [
    name,
    ...featuresOf(extension),
    ...types.flatMap((type) => versionedNames(type.name, layoutVersionOf(type))),
  ];
}

function build(extensions: readonly Extension[]): ServedCommands {
  const kinds = ([0, 1, 2, 3, 4, 5, 6, 7] as const)
    .map(spareKind)
    .filter((kind) => !(kind in DATA_TYPES.names));
  checkExtensions(extensions, kinds.length);
  const added = extensions
    .flatMap(({ name, types = [] }) => types.map((type) => ({ name, type })))
    .map(({ name, type }, i) => registrationOf(declarationOf(type), name, kinds[i]));
  const handlers = extensions.flatMap(({ name, commands }) =>
    commands.map((one) => [one.name.toLowerCase().replace(' ', '|'), handlerOf(one, name)]),
  );
  const served = servedCommands(new DataTypes(STRING_TYPE, [...COLLECTION_TYPES, ...added]), {
    rows: [PATCH_ROW, ...extensions.flatMap(rowsOf)],
    commands: { [PATCH_ROW.name]: patchCommand, ...Object.fromEntries(handlers) },
  });
  return { ...served, extensions };
}
