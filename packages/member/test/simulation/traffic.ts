// Messages and requests between the members, and what must hold for them.

import { MemberError } from '../../src/errors.ts';
import type { Handler } from '../../src/messaging/responder.ts';
import type { MemberEvent } from '../../src/view.ts';
import type { Machine, World } from './world.ts';

const COUNTED = Buffer.from('counted');
const REQUEST_MS = 4000;

interface Call {
  readonly process: Machine['process'];
  runs: number;
  outcome: string | null;
}

export class Traffic {
  readonly #world: World;
  readonly #calls = new Map<string, Call>();
  /** By sending process, and by receiving stream: the number of the latest message. */
  readonly #numbers = new WeakMap<object, number>();

  constructor(world: World) {
    this.#world = world;
  }

  /** One member publishes to all, and asks the owner of a key. */
  send() {
    const { dice, running } = this.#world;
    const senders = running.filter(({ process, isLeaving }) => !process.isPaused && !isLeaving);
    if (senders.length === 0) return;
    const { core, process } = dice.pick(senders);
    const number = (this.#numbers.get(process) ?? 0) + 1;
    const name = `call ${this.#calls.size}`;
    const call: Call = { process, runs: 0, outcome: null };
    this.#numbers.set(process, number);
    this.#calls.set(name, call);
    process.run(() => {
      core.publish(COUNTED, Buffer.from(String(number)));
      if (core.view.members.length === 0) this.#calls.delete(name);
      else
        core.request(Buffer.from(name), Buffer.from(name), REQUEST_MS, (result) => {
          call.outcome = result instanceof MemberError ? result.code : 'answered';
          if (!(result instanceof MemberError) && String(Buffer.from(result)) !== name)
            throw new Error(`${name} got the answer to another request`);
        });
    });
  }

  handle({ core, process }: Machine, ...[{ slot, data }, done]: Parameters<Handler>) {
    const name = String(Buffer.from(data));
    const call = this.#calls.get(name);
    if (!core.slots.has(slot)) throw new Error(`${name} runs beside its owner`);
    if (call && ++call.runs > 1) throw new Error(`${name} ran twice`);
    if (this.#world.dice.chance(0.5)) done(data);
    else process.after(this.#world.dice.below(100), () => done(data));
  }

  /** While two sessions last, no message between them is missing, repeated or late. */
  checkMessage({ core }: Machine, event: Extract<MemberEvent, { kind: 'message' }>) {
    const contact = core.post.contactOf(event.from.id);
    if (contact?.info !== event.from || !COUNTED.equals(event.channel)) return;
    const number = Number(String(Buffer.from(event.data)));
    const last = this.#numbers.get(contact) ?? number - 1;
    if (number !== last + 1) throw new Error(`message ${number} follows ${last}`);
    this.#numbers.set(contact, number);
  }

  /** Waits for the open requests, and returns the outcomes that occurred. */
  finish() {
    const calls = [...this.#calls.values()];
    const isOpen = ({ outcome, process }: Call) => outcome === null && !process.isOver;
    this.#world.time.advanceUntil(() => !calls.some(isOpen), 2 * REQUEST_MS);
    if (calls.some(isOpen)) throw new Error('a request never ends');
    for (const { outcome, runs } of calls) {
      if (outcome === null || outcome === 'OUTCOME_UNKNOWN') continue;
      if (runs !== Number(outcome === 'answered'))
        throw new Error(`a request has run ${runs} times, but its outcome is ${outcome}`);
    }
    return [...new Set(calls.flatMap(({ outcome }) => outcome ?? []))];
  }
}
