// What carries a command out, and how a family of commands binds its names.

import type { Family } from '@slotmesh/command-table';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import type { DataHandlers } from '../data/context.ts';
import type { CommandContext } from './context.ts';

/** Carries a command out and writes exactly one reply (subscriptions: one per channel). */
export type CommandHandler = (context: CommandContext, args: Arguments, reply: ReplyWriter) => void;

/** As {@link DataHandlers}, for commands that reach the server. */
export type FamilyHandlers<Name extends Family> = DataHandlers<Name, CommandHandler>;
