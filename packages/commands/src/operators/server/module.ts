// MODULE. Clients see extensions as modules. They are trusted code, so only the configuration loads them.

import { versionedName } from '@slotmesh/rdb/internal';
import { latin1Of } from '../../bytes/bytes.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import { writeModules } from '../../generic/connection/modules.ts';
import type { InfoFields, InfoSource } from './info-sections.ts';

export const moduleListCommand: CommandHandler = ({ server }, _args, reply) => {
  writeModules(reply, server.extensions);
};

/** MODULE LOAD and MODULE LOADEX. */
export const moduleLoadCommand: CommandHandler = (context) => {
  context.error('ERR this server cannot load modules');
};

export const moduleUnloadCommand: CommandHandler = (context, args) => {
  const isLoaded = context.server.extensions.some(({ name }) => name === latin1Of(args, 2));
  const reason = isLoaded ? 'only a restart removes an extension' : 'no such module with that name';
  context.error(`ERR Error unloading module: ${reason}`);
};

export function modulesSection({ server }: InfoSource): InfoFields {
  return server.extensions.map(({ name, version = 1, types = [] }) => {
    const line = `name=${name},ver=${version},api=1,filters=0,usedby=[],using=[],options=[]`;
    const names = types.flatMap((type) => {
      const layout = server.types.named(type.name)?.declared?.version;
      return layout ? versionedName(type.name, layout) : [];
    });
    return ['module', names.length === 0 ? line : `${line},types=[${names.join('|')}]`];
  });
}
