// An exact check of linearizability, from nothing but what clients have sent and received.
//
// It follows the history in time, and keeps every state that the object can be in, with the open operations that have taken effect in it
// (Lowe, "Testing for linearizability", 2017). That is exponential in the number of open operations, so clients keep that number small.

/** The states and replies that an operation can have in a state. States and replies are text. */
export type Transition = (state: string) => readonly (readonly [next: string, reply: string])[];

/** An operation that has taken effect, or may have. Times are ranks: no two are equal. */
export interface Call {
  readonly transition: Transition;
  readonly sentAt: number;
  /** When it was known to have taken effect. Infinity: it may take effect at any time, or never. */
  readonly endedAt: number;
  /** Null if the client has received none. */
  readonly reply: string | null;
}

/** The first call that no order of the calls explains, and the states in which it could have found the object. */
export interface Violation<C extends Call> {
  readonly call: C;
  readonly states: readonly string[];
}

/** A state, and the open calls that have taken effect, as bits. */
type Configuration = readonly [state: string, done: number];

const OPEN_MAX = 30;

/** Null if the history is linearizable. The first state is ''. */
export function findViolation<C extends Call>(calls: readonly C[]): Violation<C> | null {
  const events = calls
    .flatMap((call) => [call.sentAt, call.endedAt].map((at) => ({ at, call })))
    .filter(({ at }) => Number.isFinite(at))
    .sort((a, b) => a.at - b.at);
  /** By their bits. */
  const open: (Call | null)[] = [];
  let configurations: readonly Configuration[] = [['', 0]];
  for (const { at, call } of events) {
    if (at === call.sentAt) {
      const free = open.indexOf(null);
      open[free < 0 ? open.length : free] = call;
      if (open.length > OPEN_MAX) throw new RangeError(`more than ${OPEN_MAX} calls are open`);
      continue;
    }
    const index = open.indexOf(call);
    const next = withEffectOf(1 << index, open, configurations);
    if (next.length === 0)
      return { call, states: [...new Set(configurations.map(([one]) => one))] };
    configurations = next;
    open[index] = null;
  }
  return null;
}

/** Lets open calls take effect in every order, until the one with this bit has. The results no longer have the bit. */
function withEffectOf(
  bit: number,
  open: readonly (Call | null)[],
  configurations: readonly Configuration[],
): Configuration[] {
  const reached = new Map(configurations.map((one) => [one.join(' '), one]));
  const results: Configuration[] = [];
  for (const [state, done] of reached.values()) {
    if ((done & bit) !== 0) {
      results.push([state, done & ~bit]);
      continue;
    }
    for (const [index, call] of open.entries()) {
      if (call === null || (done & (1 << index)) !== 0) continue;
      for (const [next, reply] of call.transition(state)) {
        if (call.reply !== null && call.reply !== reply) continue;
        const configuration = [next, done | (1 << index)] as const;
        reached.set(configuration.join(' '), configuration);
      }
    }
  }
  return results;
}
