// Prints files of lost commands. `packages/server/src/lost-writes/command-file.ts` has their format.

import { AofReader } from '@slotmesh/aof';
import { FoundKeys, findKeys } from '@slotmesh/command-table';
import { commandOf } from '@slotmesh/prompt';
import { type Arguments, latin1 } from '@slotmesh/resp';
import type { Script } from './script.ts';

/** A replay of these would destroy all that was written since, on whichever node gets them. */
const SWEEPING = /^(FLUSHALL|FLUSHDB|SWAPDB|CLUSTER|FUNCTION (FLUSH|RESTORE))\b/;
/** A stream refuses an id below its last one. ARGV[1] is the place of the id among the others. */
const ADD_ENTRY =
  "local at = table.remove(ARGV, 1); local id = redis.pcall('XADD', KEYS[1], unpack(ARGV)); if type(id) ~= 'table' then return id end; ARGV[tonumber(at)] = '*'; return redis.call('XADD', KEYS[1], unpack(ARGV))";
/** Lua cannot pass many more. */
const SCRIPT_ARGUMENTS_MAX = 7000;
const NAME_BYTES_MAX = 32;

/** The writes of a history that end after `from`, and not after `to`. */
interface Span {
  readonly id: string;
  readonly from: number;
  readonly to: number;
}

/** Prints each write once, however many of the files have it. */
export class CommandPrinter {
  /** The commands that were printed as the text of an ECHO. */
  withheldCount = 0;
  readonly #script: Script;
  readonly #printed: Span[] = [];

  constructor(script: Script) {
    this.#script = script;
  }

  /** Returns the number of writes in the file, printed or not. @throws AofError */
  async print(chunks: AsyncIterable<Uint8Array>): Promise<number> {
    const reader = new AofReader();
    const spans: Span[] = [];
    let [database, count, openCount] = [0, 0, -1];
    let isRepeat = false;
    for await (const chunk of chunks) {
      reader.push(chunk);
      for (let kind = reader.next(); kind !== null; kind = reader.next()) {
        if (kind === 'comment') {
          isRepeat = this.#readComment(reader, spans);
          continue;
        }
        const name = wordAt(reader, 0);
        if (name === 'SELECT') database = Number(wordAt(reader, 1));
        else if (name === 'MULTI') openCount = 0;
        else if (name === 'EXEC' || name === 'DISCARD') {
          await this.#script.end(name);
          if (name === 'EXEC') count += openCount;
          openCount = -1;
        } else {
          if (!isRepeat) await this.#write(reader, database, openCount === 0);
          if (openCount < 0) count++;
          else openCount++;
        }
      }
    }
    this.#printed.push(...spans);
    return count;
  }

  /** Returns whether an earlier file had the commands that follow. */
  #readComment(reader: AofReader, spans: Span[]): boolean {
    const line = reader.bytes(reader.entryStart, reader.entryEnd);
    const [head, first, from, to] = latin1(line, 0, line.length).split(/[:\s]/);
    if (head === '#SPAN') spans.push({ id: first, from: Number(from), to: Number(to) });
    if (head !== '#AT') return false;
    const hasIt = (span: Span) => span.from < Number(first) && Number(first) <= span.to;
    const id = spans.find(hasIt)?.id;
    return this.#printed.some((span) => span.id === id && hasIt(span));
  }

  async #write(command: Arguments, database: number, beginsTransaction: boolean): Promise<void> {
    const script = this.#script;
    await script.select(database);
    if (beginsTransaction) await script.begin(firstKeyOf(command));
    const start = [0, 1, 2]
      .map((i) => wordAt(command, i))
      .join(' ')
      .trimEnd();
    if (start.startsWith('FUNCTION ')) await script.leadToShard();
    if (SWEEPING.test(start)) {
      this.withheldCount++;
      await script.line(['ECHO', `not replayed: ${start}`]);
    } else await script.line(start.startsWith('XADD ') ? addingEntry(command) : wordsOf(command));
  }
}

/** An XADD that takes a new id if the stream has later entries. */
function addingEntry(command: Arguments): Iterable<Uint8Array | string> {
  if (command.count > SCRIPT_ARGUMENTS_MAX) return wordsOf(command);
  const [, key, ...rest] = wordsOf(command);
  const isId = (i: number): boolean =>
    /^\d+-\d+$/.test(wordAt(command, i)) &&
    (i === 2 || !/^(MINID|=|~)$/.test(wordAt(command, i - 1)));
  const at = rest.findIndex((_, i) => isId(i + 2));
  return at < 0 ? wordsOf(command) : ['EVAL', ADD_ENTRY, '1', key, String(at + 1), ...rest];
}

function* wordsOf({ buffer, starts, ends, count }: Arguments): Generator<Uint8Array> {
  for (let i = 0; i < count; i++) yield buffer.subarray(starts[i], ends[i]);
}

/** The start of an argument, in capitals; '' if there is none. */
function wordAt({ buffer, starts, ends, count }: Arguments, i: number): string {
  if (i >= count) return '';
  return latin1(buffer, starts[i], Math.min(ends[i], starts[i] + NAME_BYTES_MAX)).toUpperCase();
}

/** The command of an extension is taken to begin with its key. */
function firstKeyOf(args: Arguments): Uint8Array | undefined {
  const [name, second] = wordsOf(args);
  const command = second && commandOf([name, second]);
  if (!command) return second;
  const found = new FoundKeys();
  if (!findKeys(command, args, found) || found.count === 0) return undefined;
  return args.buffer.subarray(args.starts[found.positions[0]], args.ends[found.positions[0]]);
}
