import { clearInterval, setInterval } from './globals.ts';

/** The longest time that a timer takes. */
export const TIMER_MS_MAX: number = 2 ** 31 - 1;

/** Keeps the process alive until the returned function is called, as an open socket does. */
export function keepAlive(): () => void {
  const timer = setInterval(() => undefined, TIMER_MS_MAX);
  return () => clearInterval(timer);
}
