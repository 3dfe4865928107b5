/** A timer with a longer delay fires at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;

/** Settles as `work` does, or rejects after `timeoutMs`. */
export function within<T>(timeoutMs: number, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const expire = () => reject(new Error(`no reply within ${timeoutMs} ms`));
    const timer = setTimeout(expire, Math.min(timeoutMs, DELAY_MS_MAX));
    work.then(resolve, reject).then(() => clearTimeout(timer));
  });
}
