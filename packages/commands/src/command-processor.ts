import { type CommandWatcher, watched } from './engine/command-watcher.ts';
import { Processor, type ServedCommands } from './engine/processor.ts';
import type { Ports } from './ports/ports.ts';
import { SERVED_COMMANDS } from './served-commands.ts';

/** Executes the commands of all sessions of a server. */
export class CommandProcessor extends Processor {
  constructor(ports: Ports, watcher?: CommandWatcher) {
    super(ports, watcher === undefined ? SERVED_COMMANDS : watchedCommands(watcher));
  }
}

function watchedCommands(watcher: CommandWatcher): ServedCommands {
  const { table, handlers } = SERVED_COMMANDS;
  return { table, handlers: handlers.map((handler) => handler && watched(handler, watcher)) };
}
