import type { CommandHandler } from '../../engine/command-handler.ts';
// MODULE of a server that loads no modules: modules are machine code for the C servers.

export const moduleListCommand: CommandHandler = (_context, _args, reply) => {
  reply.array(0);
};

/** MODULE LOAD and MODULE LOADEX. */
export const moduleLoadCommand: CommandHandler = (context) => {
  context.error('ERR this server cannot load modules');
};

export const moduleUnloadCommand: CommandHandler = (context) => {
  context.error('ERR Error unloading module: no such module with that name');
};
