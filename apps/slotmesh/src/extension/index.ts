// `@slotmesh/extension` for projects that have installed only `slotmesh`. It loads no server.

export type {
  Key,
  LongString,
  RdbFormat,
  RdbPart,
  StoredValue,
  Value,
  ValueType,
  WritableKey,
  WritableStoredValue,
  WritableValue,
} from '@slotmesh/extension';
export {
  type Argument,
  type ArgumentValues,
  arg,
  type Call,
  type Command,
  CommandError,
  defineCommand,
  defineExtension,
  type Extension,
  type NamedArguments,
  type Reply,
  reply,
  type TypedReply,
} from '@slotmesh/extension';
