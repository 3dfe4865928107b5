// Hot path: how much memory programs have taken. The count only grows, because JavaScript does not tell what is freed.

import { currentHooks } from './hooks.ts';
import { MEMORY, stack } from './stack.ts';

/** How many bytes a program takes between two looks at the limit. */
const STEP_BYTES = 4 * 1024 * 1024;

/** The limit is checked before an allocation of this size. */
const LARGE_BYTES = 1024 * 1024;

stack[MEMORY] = STEP_BYTES;
let takenBefore = 0;

/** Counts bytes that a program takes. Throws if that is too much, so call it before anything is changed. */
export function charge(bytes: number): void {
  const left = stack[MEMORY]! - bytes;
  stack[MEMORY] = left;
  if (left < 0) takeStep();
}

/** Throws unless there is room for bytes that are about to be allocated in one piece. It does not count them. */
export function requireRoom(bytes: number): void {
  if (bytes >= LARGE_BYTES) currentHooks().whenMemoryTaken(0, bytes);
}

function takeStep(): void {
  const taken = STEP_BYTES - stack[MEMORY]!;
  takenBefore += taken;
  stack[MEMORY] = STEP_BYTES;
  currentHooks().whenMemoryTaken(taken, 0);
}

/** All bytes that programs have taken so far. */
export function memoryTaken(): number {
  return takenBefore + STEP_BYTES - stack[MEMORY]!;
}
