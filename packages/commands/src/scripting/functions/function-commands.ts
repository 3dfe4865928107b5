// FUNCTION: the libraries of functions.

import { functionPayload, parseFunctionPayload, RdbError } from '@slotmesh/rdb';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { copyOf, isWord, latin1, latin1Bytes, latin1Of, printedOf } from '../../bytes/bytes.ts';
import { patternAt } from '../../data/argument-readers.ts';
import { payloadErrorOf } from '../../dataset/payload-errors.ts';
import { hasPortableFooter } from '../../dataset/payloads.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import { LoadTime } from '../script-engine.ts';
import { SCRIPT_FLAG_NAMES } from '../script-flags.ts';
import { scriptsOf } from '../scripts.ts';
import type { Library, LibraryFunction } from './libraries.ts';
import { addLibraries, deleteLibrary, policyFor } from './library-changes.ts';

export const functionDeleteCommand: CommandHandler = (context, args, reply) => {
  if (deleteLibrary(context, latin1Of(args, 2))) reply.simple('OK');
};

export function functionDumpCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  const { scripts, settings } = context.server;
  const codes = Array.from(scripts.libraryCodes, latin1Bytes);
  reply.bulk(functionPayload(codes, { compression: settings.compressesDumps }));
}

export const functionFlushCommand: CommandHandler = (context, args, reply) => {
  if (args.count > 3) {
    context.subcommandError(printedOf(args, 1, 128));
  } else if (args.count === 3 && !isWord(args, 2, 'ASYNC') && !isWord(args, 2, 'SYNC')) {
    context.error('ERR FUNCTION FLUSH only supports SYNC|ASYNC option');
  } else if (addLibraries(context, [], 'FLUSH')) reply.simple('OK');
};

export const functionLoadCommand: CommandHandler = (context, args, reply) => {
  const last = args.count - 1;
  let replaces = false;
  for (let i = 2; i < last; i++) {
    if (isWord(args, i, 'REPLACE')) {
      replaces = true;
      continue;
    }
    context.error(`ERR Unknown option given: ${printedOf(args, i)}`);
    return;
  }
  const { libraries, engine } = scriptsOf(context.server);
  const code = latin1Of(args, last);
  const isRepeated = !replaces && policyFor(context, [code], 'APPEND') === 'REPLACE';
  const library = engine.loadLibrary(code, libraries, replaces || isRepeated, loadTimeMs(context));
  if (typeof library === 'string') {
    context.error(`ERR ${library}`);
    return;
  }
  if (!addLibraries(context, [library], 'REPLACE')) return;
  if (isRepeated) context.propagateStart(args, 2).word('REPLACE').argument(args, last);
  reply.latin1(library.name);
};

function loadTimeMs({ session }: CommandContext): number {
  return session.isPrimaryLink ? LoadTime.trustedMs : LoadTime.clientMs;
}

interface ListOptions {
  pattern: number;
  hasCode: boolean;
}

/** Returns why the options are wrong as a string. */
function listOptions(args: Arguments): ListOptions | string {
  const options: ListOptions = { pattern: 0, hasCode: false };
  for (let i = 2; i < args.count; i++) {
    if (!options.hasCode && isWord(args, i, 'WITHCODE')) options.hasCode = true;
    else if (options.pattern === 0 && isWord(args, i, 'LIBRARYNAME')) {
      if (i + 1 === args.count) return 'ERR library name argument was not given';
      options.pattern = ++i;
    } else return `ERR Unknown argument ${printedOf(args, i)}`;
  }
  return options;
}

export const functionListCommand: CommandHandler = (context, args, reply) => {
  const options = listOptions(args);
  if (typeof options === 'string') {
    context.error(options);
    return;
  }
  let libraries: Library[] = [...scriptsOf(context.server).libraries];
  if (options.pattern > 0) {
    const pattern = patternAt(context, args, options.pattern, { ignoreCase: true });
    if (pattern === null) return;
    libraries = libraries.filter(({ name }) => pattern.matches(latin1Bytes(name)));
  }
  reply.array(libraries.length);
  for (const library of libraries) writeLibrary(reply, library, options.hasCode);
};

function writeLibrary(reply: ReplyWriter, library: Library, hasCode: boolean): void {
  reply.map(hasCode ? 4 : 3);
  reply.text('library_name');
  reply.latin1(library.name);
  reply.text('engine');
  reply.text('LUA');
  reply.text('functions');
  reply.array(library.functions.size);
  for (const entry of library.functions.values()) writeFunction(reply, entry);
  if (!hasCode) return;
  reply.text('library_code');
  reply.latin1(library.code);
}

function writeFunction(reply: ReplyWriter, { name, description, flags }: LibraryFunction): void {
  reply.map(3);
  reply.text('name');
  reply.latin1(name);
  reply.text('description');
  if (description === null) reply.null();
  else reply.latin1(description);
  reply.text('flags');
  const words = SCRIPT_FLAG_NAMES.filter(([, flag]) => (flags & flag) !== 0);
  reply.set(words.length);
  for (const [word] of words) reply.simple(word);
}

const POLICIES = ['APPEND', 'REPLACE', 'FLUSH'] as const;

export const functionRestoreCommand: CommandHandler = (context, args, reply) => {
  if (args.count > 4) {
    context.subcommandError(printedOf(args, 1, 128));
    return;
  }
  const policy = args.count === 3 ? 'APPEND' : POLICIES.find((word) => isWord(args, 3, word));
  if (policy === undefined) {
    context.error(
      'ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.',
    );
    return;
  }
  const codes = codesOf(context, copyOf(args, 2));
  if (codes === null) return;
  const loaded = scriptsOf(context.server).loadLibraries(codes, loadTimeMs(context));
  if (typeof loaded === 'string') {
    context.error(`ERR ${loaded}`);
    return;
  }
  const used = policyFor(context, codes, policy);
  if (!addLibraries(context, loaded, used)) return;
  if (!hasPortableFooter(args.buffer, args.ends[2])) {
    // A replica of another make would refuse the version of the payload.
    const payload = functionPayload(codes.map(latin1Bytes));
    context.propagateStart(args, 2).bytes(payload, 0, payload.length).word(used);
  } else if (used !== policy) context.propagateStart(args, 3).word(used);
  reply.simple('OK');
};

/** The code of the libraries in a payload of FUNCTION DUMP, or null after an error reply. */
function codesOf(context: CommandContext, payload: Uint8Array): string[] | null {
  try {
    return parseFunctionPayload(payload).map((code) => latin1(code));
  } catch (error) {
    if (!(error instanceof RdbError)) throw error;
    const isOther = error.code === 'UNSUPPORTED_TYPE';
    const reason = isOther
      ? 'given type is not a function'
      : 'failed loading the given functions payload';
    context.error(payloadErrorOf(error, `ERR ${reason}`));
    return null;
  }
}
