/**
 * An extension is plain data: commands with their arguments and handlers, and the types of their values. The server parses the
 * arguments, stores the values, and replicates, saves and moves them.
 *
 * @packageDocumentation
 */

export { type Argument, type ArgumentValues, arg, type NamedArguments } from './arguments.ts';
export { type Call, type Command, defineCommand } from './command.ts';
export { defineExtension, type Extension } from './extension.ts';
export type { Key, WritableKey } from './key.ts';
export { CommandError, type Reply, reply, type TypedReply } from './reply.ts';
export type { StoredValue, Value, WritableStoredValue, WritableValue } from './value.ts';
export type { LongString, RdbFormat, RdbPart, ValueType } from './value-type.ts';
