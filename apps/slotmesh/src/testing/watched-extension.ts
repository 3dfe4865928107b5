// Wraps the handlers of an extension to see the mistakes that a server cannot afford to look for: a view that is kept or written to, and
// the clock or random numbers in a deterministic command.

import type { Argument, Call, Command, Extension, Reply } from '@slotmesh/extension';
import { LentViews, type ViewKind } from './lent-views.ts';

/** Methods of keys and values. */
const OPENS = /^(read|edit|create)$/;
const CHANGES = /^(set.*|splice|resize|create|delete)$/;
/** After these, replicas get the effects of a deterministic command. */
const ENDS_DETERMINISM = /^(nowMs|execute.*)$/;

export class WatchedExtension {
  readonly extension: Extension;
  /** The first one. Its stack trace leads to the line of the handler. */
  mistake: Error | null = null;
  /** What a handler has thrown last. */
  thrown: unknown;
  readonly #chunks: LentViews;
  readonly #arguments: LentViews;
  /** The server's keys and values by their wrappers, and the other way round. */
  readonly #originals = new WeakMap<object, object>();
  readonly #wrappers = new WeakMap<object, object>();
  /** The handler that runs. */
  #running: { readonly name: string; hasChanged: boolean; isRepeatable: boolean } | null = null;

  constructor(extension: Extension, kind: ViewKind) {
    const report = (mistake: string): void => {
      this.mistake ??= new Error(`${this.#running?.name ?? 'the extension'} ${mistake}`);
    };
    this.#chunks = new LentViews(kind, 'chunkAt', report);
    this.#arguments = new LentViews(kind, 'arg.bytes', report);
    const commands = extension.commands.map((command): Command => {
      const run: Command['run'] = (args, call) => this.#run(command, args, call);
      return Object.create(command, { run: { value: run } });
    });
    this.extension = Object.create(extension, { commands: { value: commands } });
  }

  #run(command: Command, args: unknown, call: Call): Reply {
    const outer = this.#running;
    const running = {
      name: command.name,
      hasChanged: false,
      isRepeatable: command.isDeterministic === true,
    };
    this.#running = running;
    const sources = running.isRepeatable ? watchSources(command.name) : null;
    try {
      const values = this.#argument({ kind: 'group', args: command.args }, args);
      return copyOf(command.run(values as Record<string, unknown>, this.#call(call))) as Reply;
    } catch (error) {
      this.thrown = error;
      throw error;
    } finally {
      const use = sources?.end() ?? null;
      if (running.isRepeatable && running.hasChanged) this.mistake ??= use;
      this.#chunks.end('the end of its call');
      if (outer === null) this.#arguments.end('the end of its call');
      this.#running = outer;
    }
  }

  #argument(declared: Argument | null, value: unknown): unknown {
    if (declared === null || value === undefined) return value;
    if (declared.kind === 'key') return this.#wrapped(value as object);
    if (declared.kind === 'bytes') return this.#arguments.lend(value as Uint8Array);
    if (declared.kind === 'many')
      return (value as unknown[]).map((one) => this.#argument(declared.of, one));
    if ('of' in declared) return this.#argument(declared.of, value);
    if (declared.kind !== 'group') return value;
    return Object.fromEntries(
      Object.entries(value as object).map(([name, one]) => [
        name,
        this.#argument(declared.args[name], one),
      ]),
    );
  }

  #call(call: Call): Call {
    return new Proxy(call, {
      get: (target, name) => {
        if (this.#running !== null && ENDS_DETERMINISM.test(String(name)))
          this.#running.isRepeatable = false;
        return this.#member(target, name);
      },
    });
  }

  /** A key or a value. */
  #wrapped(original: object): object {
    const wrapper =
      this.#wrappers.get(original) ??
      new Proxy(original, { get: (target, name) => this.#member(target, name) });
    this.#wrappers.set(original, wrapper);
    this.#originals.set(wrapper, original);
    return wrapper;
  }

  #member(target: object, key: string | symbol): unknown {
    const member = Reflect.get(target, key);
    if (typeof member !== 'function') return member;
    const name = String(key);
    return (...given: unknown[]) => {
      const words = given.map((one) => this.#originals.get(one as object) ?? copyOfBytes(one));
      if (name.startsWith('execute')) this.#chunks.end('a command');
      else if (CHANGES.test(name)) {
        this.#chunks.end('a change of a value');
        if (this.#running !== null) this.#running.hasChanged = true;
      }
      const result = Reflect.apply(member, target, words);
      if (name === 'chunkAt') return this.#chunks.lend(result as Uint8Array);
      return OPENS.test(name) && result !== null ? this.#wrapped(result as object) : result;
    };
  }
}

function copyOfBytes(value: unknown): unknown {
  const bytes = value as Uint8Array | null;
  if (bytes?.BYTES_PER_ELEMENT !== 1) return value;
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length).slice();
}

/** A reply may have views, and may produce its items later. */
function copyOf(reply: unknown): unknown {
  const kind = Object.prototype.toString.call(reply);
  if (Array.isArray(reply)) return reply.map(copyOf);
  if (kind === '[object Map]')
    return new Map(copyOf([...(reply as Map<Reply, Reply>)]) as [Reply, Reply][]);
  if (kind !== '[object Object]') return copyOfBytes(reply);
  const { kind: ownKind, items } = reply as { kind?: unknown; items?: Iterable<unknown> };
  if (ownKind === 'array' && items !== undefined)
    return { ...(reply as object), items: Array.from(items, copyOf) };
  return Object.fromEntries(
    Object.entries(reply as object).map(([name, one]) => [name, copyOf(one)]),
  );
}

/** Replaces the global clock and random numbers until `end`, which returns their first use as a mistake. */
function watchSources(command: string): { end(): Error | null } {
  const [date, random] = [globalThis.Date, Math.random];
  let use: Error | null = null;
  const note = (source: string, advice: string): void => {
    use ??= new Error(
      `${command} has isDeterministic, and has read ${source}. Replicas would get another result: ${advice}`,
    );
  };
  const noteClock = (): void => note('the clock', 'use call.nowMs');
  globalThis.Date = new Proxy(date, {
    get(target, name) {
      if (name === 'now') noteClock();
      return Reflect.get(target, name);
    },
    construct(target, args, newTarget) {
      if (args.length === 0) noteClock();
      return Reflect.construct(target, args, newTarget);
    },
  });
  Math.random = () => {
    note('a random number', 'remove isDeterministic');
    return random();
  };
  return {
    end() {
      globalThis.Date = date;
      Math.random = random;
      return use;
    },
  };
}
