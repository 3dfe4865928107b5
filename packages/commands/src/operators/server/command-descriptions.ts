// Rows of the table as COMMAND INFO and COMMAND DOCS print them.

import {
  type ArgumentSpec,
  type Command,
  type CommandFacts,
  categoriesOf,
  type KeySpec,
} from '@slotmesh/command-table';
import { ReplyWriter } from '@slotmesh/resp';

const words = (text: string | undefined): string[] => (text ? text.split(' ') : []);

type CommandWriter = (reply: ReplyWriter, command: Command) => void;

/** One entry of COMMAND: ten fields. */
export const writeCommandInfo: CommandWriter = encodedOnce(writeInfo);
/** The value of one entry of COMMAND DOCS. */
export const writeCommandDocs: CommandWriter = encodedOnce(writeDocs);

/** Many clients ask for all commands when they connect, and a row of a table never changes. */
function encodedOnce(write: CommandWriter): CommandWriter {
  const encoded = { 2: new WeakMap<Command, Uint8Array>(), 3: new WeakMap<Command, Uint8Array>() };
  return (reply, command) => {
    let bytes = encoded[reply.protocol].get(command);
    if (bytes === undefined) {
      const writer = new ReplyWriter(reply.protocol);
      write(writer, command);
      bytes = writer.read((written, start, end) => written.slice(start, end));
      encoded[reply.protocol].set(command, bytes);
    }
    reply.raw(bytes);
  };
}

function writeInfo(reply: ReplyWriter, command: Command): void {
  const { facts, keyRange } = command;
  const children = command.subcommands?.commands ?? [];
  reply.array(10);
  reply.text(command.fullName);
  reply.integer(facts.arity);
  writeStatusSet(reply, words(facts.flags));
  reply.integer(keyRange?.first ?? 0);
  reply.integer(keyRange?.last ?? 0);
  reply.integer(keyRange?.step ?? 0);
  writeStatusSet(
    reply,
    categoriesOf(facts).map((category) => `@${category}`),
  );
  writeTextSet(reply, words(facts.tips));
  reply.set(command.keys.length);
  for (const spec of command.keys) writeKeySpec(reply, spec);
  if (children.length === 0) reply.set(0);
  else reply.array(children.length);
  for (const child of children) writeInfo(reply, child);
}

function writeStatusSet(reply: ReplyWriter, values: readonly string[]): void {
  reply.set(values.length);
  for (const value of values) reply.simple(value);
}

function writeTextSet(reply: ReplyWriter, values: readonly string[]): void {
  reply.set(values.length);
  for (const value of values) reply.text(value);
}

function writeKeySpec(reply: ReplyWriter, spec: KeySpec): void {
  reply.map(spec.notes === undefined ? 3 : 4);
  if (spec.notes !== undefined) writeText(reply, 'notes', spec.notes);
  reply.text('flags');
  writeStatusSet(reply, spec.flags.split(' '));
  const [begin, find] = searchOf(spec);
  writeSearch(reply, 'begin_search', begin);
  writeSearch(reply, 'find_keys', find);
}

interface Search {
  readonly type: string;
  readonly spec: Readonly<Record<string, string | number>>;
}

/** A specification in the two steps that clients know: where the search begins, and which keys follow. */
function searchOf(spec: KeySpec): readonly [begin: Search, find: Search] {
  switch (spec.kind) {
    case 'range': {
      const { first, last, step } = spec;
      const begin = { type: 'index', spec: { index: first } };
      return [begin, rangeSearch(last < 0 ? last : last - first, step)];
    }
    case 'counted':
      return [
        { type: 'index', spec: { index: spec.countAt } },
        { type: 'keynum', spec: { keynumidx: 0, firstkey: 1, keystep: spec.step ?? 1 } },
      ];
    case 'afterWord':
      return [
        { type: 'keyword', spec: { keyword: spec.word, startfrom: spec.from } },
        spec.extent === 'one'
          ? rangeSearch(0)
          : rangeSearch(-1, 1, spec.extent === 'firstHalf' ? 2 : 0),
      ];
    case 'unspecified':
      return [UNKNOWN, UNKNOWN];
  }
}

const UNKNOWN: Search = { type: 'unknown', spec: {} };

function rangeSearch(lastkey: number, keystep = 1, limit = 0): Search {
  return { type: 'range', spec: { lastkey, keystep, limit } };
}

function writeSearch(reply: ReplyWriter, name: string, { type, spec }: Search): void {
  reply.text(name);
  reply.map(2);
  writeText(reply, 'type', type);
  reply.text('spec');
  const fields = Object.entries(spec);
  reply.map(fields.length);
  for (const [field, value] of fields) {
    if (typeof value === 'string') writeText(reply, field, value);
    else writeNumber(reply, field, value);
  }
}

function writeText(reply: ReplyWriter, name: string, value: string): void {
  reply.text(name);
  reply.text(value);
}

function writeNumber(reply: ReplyWriter, name: string, value: number): void {
  reply.text(name);
  reply.integer(value);
}

function writeDocs(reply: ReplyWriter, command: Command): void {
  const { facts } = command;
  const fields = docFields(facts);
  const args = facts.arguments ?? [];
  const children = command.subcommands?.commands ?? [];
  const docFlags = words(facts.docFlags);
  reply.map(
    fields.length +
      (docFlags.length > 0 ? 1 : 0) +
      (args.length > 0 ? 1 : 0) +
      (children.length > 0 ? 1 : 0),
  );
  for (const [name, value] of fields) {
    // The flags stand before the fields that explain them.
    if (name === 'deprecated_since') writeDocFlags(reply, docFlags);
    writeText(reply, name, value);
  }
  if (facts.deprecatedSince === undefined && docFlags.length > 0) writeDocFlags(reply, docFlags);
  if (args.length > 0) {
    reply.text('arguments');
    writeArguments(reply, args);
  }
  if (children.length === 0) return;
  reply.text('subcommands');
  reply.map(children.length);
  for (const child of children) {
    reply.text(child.fullName);
    writeDocs(reply, child);
  }
}

function writeDocFlags(reply: ReplyWriter, flags: readonly string[]): void {
  reply.text('doc_flags');
  writeStatusSet(reply, flags);
}

function docFields(spec: CommandFacts): [name: string, value: string][] {
  const fields: [name: string, value: string][] = [
    ['summary', spec.summary ?? ''],
    ['since', spec.since],
    ['group', spec.module === undefined ? spec.group : 'module'],
    ['complexity', spec.complexity ?? ''],
  ];
  if (spec.module !== undefined) fields.push(['module', spec.module]);
  if (spec.deprecatedSince !== undefined) fields.push(['deprecated_since', spec.deprecatedSince]);
  if (spec.replacedBy !== undefined) fields.push(['replaced_by', spec.replacedBy]);
  return fields;
}

function writeArguments(reply: ReplyWriter, args: readonly ArgumentSpec[]): void {
  reply.array(args.length);
  for (const spec of args) writeArgument(reply, spec);
}

function writeArgument(reply: ReplyWriter, spec: ArgumentSpec): void {
  const flags = words(spec.flags);
  // Patterns may name keys as well.
  const keySpec = spec.keySpec ?? (spec.type === 'key' ? 0 : undefined);
  const displayText = spec.arguments === undefined ? spec.name : undefined;
  const optional = [
    displayText,
    keySpec,
    spec.token,
    spec.since,
    spec.deprecatedSince,
    spec.arguments,
  ];
  const count = optional.filter((field) => field !== undefined).length;
  reply.map(2 + count + (flags.length > 0 ? 1 : 0));
  writeText(reply, 'name', spec.name);
  writeText(reply, 'type', spec.type);
  if (displayText !== undefined) writeText(reply, 'display_text', displayText);
  if (keySpec !== undefined) writeNumber(reply, 'key_spec_index', keySpec);
  if (spec.token !== undefined) writeText(reply, 'token', spec.token);
  if (spec.since !== undefined) writeText(reply, 'since', spec.since);
  if (spec.deprecatedSince !== undefined) {
    writeText(reply, 'deprecated_since', spec.deprecatedSince);
  }
  if (flags.length > 0) {
    reply.text('flags');
    writeStatusSet(reply, flags);
  }
  if (spec.arguments !== undefined) {
    reply.text('arguments');
    writeArguments(reply, spec.arguments);
  }
}
