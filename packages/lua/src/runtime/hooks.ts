// What the state whose program is running decides.

export interface Hooks {
  /** The steps that were granted are over. It grants new ones, or throws. */
  readonly whenStepsEnd: () => void;
  /** The program has taken `bytes` more, and is about to take `neededBytes` in one piece. It throws if that is too much. */
  readonly whenMemoryTaken: (bytes: number, neededBytes: number) => void;
}

let current: Hooks = { whenStepsEnd: () => {}, whenMemoryTaken: () => {} };

/** Returns the hooks that counted so far. */
export function useHooks(hooks: Hooks): Hooks {
  const before = current;
  current = hooks;
  return before;
}

export function currentHooks(): Hooks {
  return current;
}
