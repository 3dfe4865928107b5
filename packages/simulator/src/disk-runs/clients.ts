// A client of a run with append-only files. It sends a few operations at a time, follows redirections, and never repeats a write.

import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Commands, Line } from '../applications/line.ts';
import { redirectionIn } from '../applications/line.ts';
import { PROXY } from '../applications/proxy.ts';
import type { Dice } from '../random.ts';
import { play, type Story } from '../story.ts';
import type { Place } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { type Book, idsIn } from './books.ts';
import type { Scene } from './scene.ts';
import type { Write } from './writes.ts';

const REDIRECTIONS_MAX = 3;
const PAUSE_AFTER_ERROR_MS = 150;
const WAITAOF_MS = 1200;

/** The last reply to some commands, and where it has come from. */
interface Answer {
  readonly node: SimulatedNode;
  readonly line: Line;
  readonly reply: Reply;
}

export class DiskClient {
  readonly #scene: Scene;
  readonly #dice: Dice;
  /** It only writes, one at a time: the proxy does not say which node has answered, and a reply could wait behind another. */
  readonly #isProxied: boolean;
  readonly #lines = new Map<Place, Line>();
  readonly #owners = new Map<Book, SimulatedNode>();

  constructor(scene: Scene, dice: Dice, isProxied: boolean) {
    this.#isProxied = isProxied;
    this.#scene = scene;
    this.#dice = dice;
  }

  /** `thinkMs`: the mean time between two operations. */
  *work(thinkMs: number): Story {
    const { world, auditor } = this.#scene;
    const dice = this.#dice;
    const also = (chance: number): boolean => !this.#isProxied && dice.chance(chance);
    while (!this.#scene.isHealed) {
      const book = dice.pick(auditor.books);
      // Further writes in the same turn make batches.
      while (also(0.2)) play(world, this.write(dice.pick(auditor.books), false));
      const isServed = yield* also(0.25) ? this.#read(book) : this.write(book, also(0.06));
      yield dice.exponential(thinkMs) + (isServed ? 0 : PAUSE_AFTER_ERROR_MS);
    }
  }

  /** Returns whether the write was acknowledged. */
  *write(book: Book, isConfirmed: boolean): Story<boolean> {
    const { auditor } = this.#scene;
    const forms = ['command', 'transaction', 'script'] as const;
    const form = book.movement === 'keyByKey' ? 'command' : this.#dice.pick(forms);
    const write = auditor.newWrite(book, form);
    const traced = this.#scene.world.custody.trace(book.logKey, write.id, book.database);
    const answer = yield* this.#send(book, book.commandsOf(write.id, form));
    if (answer === null) return false;
    traced.isAcknowledged = true;
    auditor.promised(write);
    if (this.#isProxied) auditor.count('acknowledged by the proxy');
    if (isConfirmed) yield* this.#confirm(answer, write);
    return true;
  }

  *#confirm({ node, line }: Answer, write: Write): Story {
    const replicas = this.#dice.below(2) * this.#scene.auditor.othersOf(node).length;
    const local = replicas === 0 ? 1 : this.#dice.below(2);
    const [reply] = yield* this.#scene.ask(line, [
      ['WAITAOF', `${local}`, `${replicas}`, `${WAITAOF_MS}`],
    ]);
    if (!Array.isArray(reply)) return;
    this.#scene.auditor.synced(node, write, reply as number[]);
  }

  *#read(book: Book): Story<boolean> {
    const answer = yield* this.#send(book, [['GET', book.logKey]]);
    if (answer === null) return false;
    const ids = idsIn((answer.reply as string | null) ?? '');
    this.#scene.auditor.shown(answer.node, ids);
    return true;
  }

  /** Null after an error, or without a reply. */
  *#send(book: Book, commands: Commands): Story<Answer | null> {
    const { nodes, options } = this.#scene.world;
    let node = this.#owners.get(book) ?? this.#dice.pick(nodes);
    let before: Commands = options.standalone ? [['SELECT', `${book.database}`]] : [];
    this.#owners.delete(book);
    for (let redirections = 0; redirections <= REDIRECTIONS_MAX; redirections++) {
      const line = this.#lineTo(this.#isProxied ? PROXY : node.place);
      const replies = yield* this.#scene.ask(line, [...before, ...commands]);
      if (replies.length === 0) return null;
      const error = replies.find((reply) => reply instanceof ReplyError);
      if (error === undefined) {
        this.#owners.set(book, node);
        return { node, line, reply: replies[replies.length - 1] };
      }
      const redirection = redirectionIn([error]);
      const next = nodes.find(({ place }) => place.host === redirection?.place.host);
      if (next === undefined) return null;
      node = next;
      before = redirection?.isAsk ? [['ASKING']] : [];
    }
    return null;
  }

  #lineTo(place: Place): Line {
    const known = this.#lines.get(place);
    const line = known?.isOpen ? known : this.#scene.connect(place);
    this.#lines.set(place, line);
    return line;
  }
}
