// A client of a run with append-only files. It sends a few operations at a time, follows redirections, and never repeats a write.

import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Commands, Line } from '../applications/line.ts';
import type { Dice } from '../random.ts';
import { type Book, idsIn } from './books.ts';
import type { DiskWorld, Story } from './disk-world.ts';
import type { Machine } from './machine.ts';
import type { Write } from './writes.ts';

const REDIRECTIONS_MAX = 3;
const PAUSE_AFTER_ERROR_MS = 150;
const WAITAOF_MS = 1200;

/** The last reply to some commands, and where it has come from. */
interface Answer {
  readonly machine: Machine;
  readonly line: Line;
  readonly reply: Reply;
}

export class DiskClient {
  isStopped = false;
  readonly #world: DiskWorld;
  readonly #dice: Dice;
  readonly #lines = new Map<Machine, Line>();
  readonly #owners = new Map<Book, Machine>();

  constructor(world: DiskWorld, dice: Dice) {
    this.#world = world;
    this.#dice = dice;
  }

  /** `thinkMs`: the mean time between two operations. */
  *work(thinkMs: number): Story {
    const dice = this.#dice;
    while (!this.isStopped) {
      const book = dice.pick(this.#world.books);
      // Further writes in the same turn make batches.
      while (dice.chance(0.2)) this.#world.play(this.#writeAside(dice.pick(this.#world.books)));
      const isServed = yield* dice.chance(0.25)
        ? this.#read(book)
        : this.write(book, dice.chance(0.06));
      yield dice.exponential(thinkMs) + (isServed ? 0 : PAUSE_AFTER_ERROR_MS);
    }
  }

  *#writeAside(book: Book): Story {
    yield* this.write(book, false);
  }

  /** Returns whether the write was acknowledged. */
  *write(book: Book, isConfirmed: boolean): Story<boolean> {
    const { watcher } = this.#world;
    const forms = ['command', 'transaction', 'script'] as const;
    const form = book.movement === 'keyByKey' ? 'command' : this.#dice.pick(forms);
    const write = watcher.newWrite(book, form);
    const answer = yield* this.#send(book, book.commandsOf(write.id, form));
    if (answer === null) return false;
    watcher.acknowledged(answer.machine, write);
    this.#world.note(answer.machine, 'acknowledged', `${write.id} ${book.name} ${form}`, false);
    if (isConfirmed) yield* this.#confirm(answer, write);
    return true;
  }

  *#confirm({ machine, line }: Answer, write: Write): Story {
    const replicas = this.#dice.below(2) * (this.#world.shardOf(machine).length - 1);
    const local = replicas === 0 ? 1 : this.#dice.below(2);
    const [reply] = yield* this.#ask(line, [
      ['WAITAOF', `${local}`, `${replicas}`, `${WAITAOF_MS}`],
    ]);
    if (!Array.isArray(reply)) return;
    this.#world.watcher.confirmed(machine, write, reply as number[]);
    this.#world.note(machine, 'confirmed', `${write.id}: ${reply}`, false);
  }

  *#read(book: Book): Story<boolean> {
    const answer = yield* this.#send(book, [['GET', book.logKey]]);
    if (answer === null) return false;
    const ids = idsIn((answer.reply as string | null) ?? '');
    this.#world.watcher.read(answer.machine, ids);
    this.#world.note(answer.machine, 'read', `${book.name} up to ${ids.at(-1)}`, false);
    return true;
  }

  /** Null after an error, or without a reply. */
  *#send(book: Book, commands: Commands): Story<Answer | null> {
    const { machines, isCluster } = this.#world;
    let machine = this.#owners.get(book) ?? this.#dice.pick(machines);
    let before: Commands = isCluster ? [] : [['SELECT', `${book.database}`]];
    this.#owners.delete(book);
    for (let redirections = 0; redirections <= REDIRECTIONS_MAX; redirections++) {
      const line = this.#lineTo(machine);
      const replies = yield* this.#ask(line, [...before, ...commands]);
      if (replies.length === 0) return null;
      const error = replies.find((reply) => reply instanceof ReplyError);
      if (error === undefined) {
        this.#owners.set(book, machine);
        return { machine, line, reply: replies[replies.length - 1] };
      }
      const [, kind, host] = /^(MOVED|ASK) \d+ ([\d.]+):/.exec(error.message) ?? [];
      const next = machines.find(({ place }) => place.host === host);
      if (next === undefined) return null;
      machine = next;
      before = kind === 'ASK' ? [['ASKING']] : [];
    }
    return null;
  }

  /** No replies if the connection has closed. */
  *#ask(line: Line, commands: Commands): Story<readonly Reply[]> {
    let answers: readonly Reply[] = [];
    yield (resume) =>
      this.#world.send(line, commands, (replies) => {
        answers = replies ?? [];
        resume();
      });
    return answers;
  }

  #lineTo(machine: Machine): Line {
    const known = this.#lines.get(machine);
    const line = known?.isOpen ? known : this.#world.connect(machine);
    this.#lines.set(machine, line);
    return line;
  }
}
