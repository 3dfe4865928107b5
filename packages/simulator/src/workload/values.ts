// Values for the arguments of commands. The type of an argument gives a default, and its name refines that. Values come from small ranges, so
// that most commands find what they look for.

import type { ArgumentSpec, Command } from '@slotmesh/command-table';
import type { Reply } from '@slotmesh/resp';
import type { Dice } from '../random.ts';

const STREAM_ID = /^\d+-\d+$/;
const IDS_KEPT = 6;
const MEMBERS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j', 'k', 'l', '1', '2'];

export class Values {
  readonly dice: Dice;
  readonly #wallMs: () => number;
  /** The latest ids of stream entries that clients have seen. */
  readonly #ids: string[] = ['1-1'];
  #payload = '';
  #lastNumber = 0;

  constructor(dice: Dice, wallMs: () => number) {
    this.dice = dice;
    this.#wallMs = wallMs;
  }

  /** Keeps what only the server can make up: ids of entries, and payloads of DUMP. */
  learn(command: Command, reply: Reply): void {
    if (Array.isArray(reply)) for (const item of reply) this.learn(command, item);
    if (typeof reply !== 'string') return;
    if (command.fullName === 'dump') this.#payload = reply;
    else if (STREAM_ID.test(reply) && !this.#ids.includes(reply)) {
      this.#ids.unshift(reply);
      this.#ids.splice(IDS_KEPT);
    }
  }

  /** `before` are the words of the command up to this argument. */
  of(command: Command, spec: ArgumentSpec, before: readonly string[]): string {
    const time = this.#time(spec);
    if (time !== null) return `${time}`;
    if (spec.type === 'pattern') return this.dice.pick(['*', 'a*', '[a-f]']);
    if (spec.type === 'integer') return `${this.#integer(command, spec)}`;
    if (spec.type === 'double') return `${this.#double(spec)}`;
    if (command.facts.group === 'stream') return this.#ofStream(command, spec, before);
    return this.#text(command, spec);
  }

  /** Keys live long enough to move, and expire within the run. Some clients wait without a limit. */
  #time({ name, type, token }: ArgumentSpec): number | null {
    const { dice } = this;
    if (token === 'BLOCK') return dice.pick([0, 0, 50, 400, 2000]);
    if (name === 'timeout') return dice.pick([0, 0, 0.05, 0.4, 2]);
    if (name === 'seconds') return dice.pick([1, 2, 5, 600]);
    if (name === 'milliseconds' || name === 'ttl') return Math.round(dice.logarithmic(20, 30_000));
    if (name === 'min-idle-time') return dice.pick([0, 0, 100, 1000]);
    if (type !== 'unix-time') return null;
    const atMs = this.#wallMs() + dice.between(-300, 6000);
    return name.includes('milliseconds') ? atMs : Math.ceil(atMs / 1000);
  }

  #integer({ facts }: Command, { name }: ArgumentSpec): number {
    const { dice } = this;
    if (name === 'cursor') return 0;
    if (name === 'bit' || (name === 'value' && facts.name === 'setbit')) return dice.below(2);
    if (name === 'start' || name === 'index') return dice.between(-1, 2);
    if (name === 'stop' || name === 'end') return dice.pick([-1, -1, -2, 3, 12]);
    if (name === 'offset') return dice.below(facts.group === 'bitmap' ? 40 : 4);
    return dice.between(1, 5);
  }

  #double({ name }: ArgumentSpec): number {
    const { dice } = this;
    if (name === 'longitude' || name === 'latitude') return dice.between(1000, 1010) / 100;
    if (name === 'radius' || name === 'width' || name === 'height') return dice.between(1, 9000);
    if (name === 'min') return dice.between(-1, 4);
    return dice.between(name === 'max' ? 6 : 0, 20) / 2;
  }

  #text({ facts, fullName }: Command, { name }: ArgumentSpec): string {
    const { dice } = this;
    if (name === 'serialized-value') return this.#payload;
    if (name === 'operation') return dice.pick(['AND', 'OR', 'XOR', 'NOT']);
    if (name === 'encoding') return dice.pick(['u4', 'i8', 'u16']);
    if (facts.group === 'sorted-set' && ['min', 'max', 'start', 'stop'].includes(name)) {
      const isLower = name === 'min' || name === 'start';
      if (fullName.includes('lex')) return dice.pick(isLower ? ['-', '[b'] : ['+', '(h']);
      return dice.pick(isLower ? ['0', '1'] : ['3', '9']);
    }
    // A value that is new shows which write a reader has seen. Numbers let counters work on it.
    const isNew = name === 'value' || (name === 'element' && dice.chance(0.7));
    if (isNew) return `${dice.chance(0.8) ? '' : 'v'}${++this.#lastNumber}`;
    // The first members are the frequent ones.
    return MEMBERS[dice.below(dice.between(1, MEMBERS.length))];
  }

  #ofStream(command: Command, spec: ArgumentSpec, before: readonly string[]): string {
    const { dice } = this;
    const { name } = spec;
    const id = dice.pick(this.#ids);
    if (name.startsWith('group')) return dice.chance(0.8) ? 'g1' : 'g2';
    if (name.startsWith('consumer')) return dice.pick(['c1', 'c2']);
    if (name === 'threshold') return before.includes('MAXLEN') ? `${dice.between(1, 12)}` : id;
    if (name === 'start') return dice.pick(['-', '0', id]);
    if (name === 'end') return dice.pick(['+', '+', id]);
    if (!name.endsWith('id')) return this.#text(command, spec);
    if (command.fullName === 'xadd') return dice.pick(['*', `${this.#wallMs()}-*`]);
    if (command.fullName === 'xreadgroup') return dice.pick(['>', '>', '>', '0']);
    if (command.fullName === 'xread') return dice.pick(['$', '$', '$', '0', id]);
    return command.parent !== null && dice.chance(0.6) ? '0' : id;
  }
}
