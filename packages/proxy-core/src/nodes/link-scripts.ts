// Hot path: per script and per transaction. Gives the node of one connection the scripts that requests name by digest.
//
// Waiting for NOSCRIPT would be too late: the rest of a transaction or pipeline has run by then. So the text travels ahead, in the way
// in which the user has sent it. That needs no other right, and the node can still evict a script of EVAL.
//
// - After EVAL, EVALSHA becomes EVAL until the script has run on this connection. In a transaction it always does.
// - After SCRIPT LOAD, that command is repeated before the first EVALSHA on this connection.

import { CommandFlag, isWord } from '@slotmesh/command-table';
import {
  type Arguments,
  CommandDecoder,
  type CommandLimits,
  DEFAULT_COMMAND_LIMITS,
  encodeCommand,
  latin1,
} from '@slotmesh/resp';
import type { RoutedRequest } from '@slotmesh/router';
import { withChanges } from '../protocol/arguments.ts';
import { ByteBuffer } from '../runtime/byte-buffer.ts';
import { latin1Bytes } from '../runtime/bytes.ts';
import type { SentScript, SentScripts } from './sent-scripts.ts';

const MINUS = 0x2d;
const DIGEST_LENGTH = 40;
/** With this much added text in flight, a long pipeline relies on the copies that precede it. */
const ADDED_BYTES_MAX = 4 * 1024 * 1024;
const ERROR_BYTES_READ = 512;
const LOAD_DENIED = /(NOPERM .*|unknown command )'script(\|load)?'/i;
const EVAL_DENIED = /(NOPERM .*|unknown command )'eval(_ro)?'/i;
/** Prefixes of keys can take a command past the limits for clients. */
const NO_LIMITS: CommandLimits = {
  ...DEFAULT_COMMAND_LIMITS,
  argumentsMax: 2 ** 31 - 1,
  bulkBytesMax: 2 ** 31 - 1,
  commandBytesMax: 2 ** 31 - 1,
};
const EVAL: Uint8Array = latin1Bytes('EVAL');
const EVAL_RO: Uint8Array = latin1Bytes('EVAL_RO');

/** A request in flight that has the texts of scripts. */
interface Carrier {
  readonly scripts: Set<SentScript>;
  /** The texts that replace digests, by the index of their command. */
  readonly added: Map<number, Uint8Array>;
}

export class LinkScripts {
  readonly #sent: SentScripts;
  readonly #user: string;
  readonly #sendFirst: (command: Uint8Array) => void;
  readonly #carriers: Map<RoutedRequest, Carrier> = new Map();
  /** The scripts that the node has, and those whose text was sent to it. */
  #known: WeakSet<SentScript> = new WeakSet();
  #offered: WeakSet<SentScript> = new WeakSet();
  /** The digests that were unknown when a request was held back. A later EVAL must not supply them. */
  readonly #unknown: WeakMap<RoutedRequest, Set<string>> = new WeakMap();
  #addedBytes = 0;
  #decoder: CommandDecoder | undefined;

  constructor(sent: SentScripts, user: string, sendFirst: (command: Uint8Array) => void) {
    this.#sent = sent;
    this.#user = user;
    this.#sendFirst = sendFirst;
  }

  /** Call this before a request joins the queue of the connection. */
  prepare(request: RoutedRequest): void {
    if (!mayHaveScripts(request)) return;
    const args = this.#decode(request);
    for (let i = 0; args.next(); i++) {
      if (args.count < 2) continue;
      const digest = digestOf(args);
      if (digest !== null) {
        if (!this.#unknown.get(request)?.has(digest)) this.#supply(request, digest, i);
      } else if (hasText(args)) {
        const script = this.#sent.evaluated.add(this.#user, bytesAt(args, 1));
        if (script !== undefined && !this.#known.has(script)) this.#carry(request, script);
      } else if (isWord(args, 0, 'SCRIPT')) this.#noteScriptCommand(request, args);
    }
    args.keep();
    args.shrink();
  }

  /** Call this when a request is held back. Its client's next EVALSHA may go to another node first. */
  remember(request: RoutedRequest): void {
    if (!mayHaveScripts(request)) return;
    const args = this.#decode(request);
    const { evaluated, loaded } = this.#sent;
    while (args.next()) {
      if (hasText(args)) evaluated.add(this.#user, bytesAt(args, 1));
      const digest = digestOf(args);
      if (digest === null || loaded.find(this.#user, digest) || evaluated.find(this.#user, digest))
        continue;
      this.#unknown.set(request, (this.#unknown.get(request) ?? new Set<string>()).add(digest));
    }
    args.keep();
    args.shrink();
  }

  /** The bytes to write in the place of the request's own, or null. */
  rewritten(request: RoutedRequest): Uint8Array | null {
    const added = this.#carriers.size === 0 ? undefined : this.#carriers.get(request)?.added;
    if (!added?.size) return null;
    const bytes = new ByteBuffer();
    const args = this.#decode(request);
    for (let i = 0; args.next(); i++) {
      const text = added.get(i);
      bytes.addCommand(text === undefined ? args : asEval(args, text));
    }
    args.keep();
    args.shrink();
    return bytes.view();
  }

  /** The request has the reply `bytes[start, end)`. */
  answered(request: RoutedRequest, bytes: Uint8Array, start: number, end: number): void {
    const carrier = this.#carriers.size === 0 ? undefined : this.#carriers.get(request);
    if (carrier === undefined) return;
    this.#carriers.delete(request);
    for (const { length } of carrier.added.values()) this.#addedBytes -= length;
    if (bytes[start] !== MINUS) {
      if (request.replyCount === 1) for (const script of carrier.scripts) this.#known.add(script);
      return;
    }
    const error = latin1(bytes, start, Math.min(end, start + ERROR_BYTES_READ));
    for (const script of carrier.scripts) {
      this.#offered.delete(script);
      if (EVAL_DENIED.test(error)) this.#sent.evaluated.delete(script);
      if (LOAD_DENIED.test(error)) this.#sent.loaded.delete(script);
    }
  }

  /** The node may have refused or lost scripts. */
  doubt(): void {
    this.#known = new WeakSet();
    this.#offered = new WeakSet();
  }

  #supply(request: RoutedRequest, digest: string, index: number): void {
    const loaded = this.#sent.loaded.find(this.#user, digest);
    if (loaded !== undefined) {
      if (this.#known.has(loaded)) return;
      this.#known.add(loaded);
      this.#sendFirst(encodeCommand(['SCRIPT', 'LOAD', loaded.text]));
    }
    const script = this.#sent.evaluated.find(this.#user, digest);
    if (script === undefined || (request.replyCount === 1 && this.#known.has(script))) return;
    if (this.#carriers.get(request)?.scripts.has(script)) return;
    if (this.#addedBytes > ADDED_BYTES_MAX && this.#offered.has(script)) return;
    this.#carry(request, script).added.set(index, script.text);
    this.#addedBytes += script.text.length;
  }

  #noteScriptCommand(request: RoutedRequest, args: Arguments): void {
    if (isWord(args, 1, 'FLUSH')) this.#sent.clear();
    if (args.count !== 3 || !isWord(args, 1, 'LOAD')) return;
    const script = this.#sent.loaded.add(this.#user, bytesAt(args, 2));
    if (script !== undefined) this.#carry(request, script);
  }

  #carry(request: RoutedRequest, script: SentScript): Carrier {
    const carrier: Carrier = this.#carriers.get(request) ?? {
      scripts: new Set(),
      added: new Map(),
    };
    this.#carriers.set(request, carrier);
    carrier.scripts.add(script);
    this.#offered.add(script);
    return carrier;
  }

  #decode({ bytes, start, end }: RoutedRequest): CommandDecoder {
    this.#decoder ??= new CommandDecoder(NO_LIMITS);
    this.#decoder.push(bytes.subarray(start, end));
    return this.#decoder;
  }
}

function mayHaveScripts({ command, replyCount }: RoutedRequest): boolean {
  if (command === null) return replyCount > 1;
  if (command.parent !== null) return command.fullName === 'script|load';
  return (command.flags & CommandFlag.script) !== 0;
}

function hasText(args: Arguments): boolean {
  return args.count >= 2 && (isWord(args, 0, 'EVAL') || isWord(args, 0, 'EVAL_RO'));
}

/** Null unless the command runs a script by its digest. */
function digestOf(args: Arguments): string | null {
  const { buffer, starts, ends, count } = args;
  if (count < 2 || ends[1] - starts[1] !== DIGEST_LENGTH) return null;
  const isByDigest = isWord(args, 0, 'EVALSHA') || isWord(args, 0, 'EVALSHA_RO');
  return isByDigest ? latin1(buffer, starts[1], ends[1]).toLowerCase() : null;
}

function bytesAt({ buffer, starts, ends }: Arguments, i: number): Uint8Array {
  return buffer.subarray(starts[i], ends[i]);
}

function asEval(args: Arguments, text: Uint8Array): Arguments {
  const name = isWord(args, 0, 'EVALSHA') ? EVAL : EVAL_RO;
  return withChanges(args, new Map([name, text].entries()));
}

export function runsScript({ command }: RoutedRequest): boolean {
  return command !== null && (command.flags & CommandFlag.script) !== 0;
}
