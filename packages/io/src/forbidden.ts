/** Whether Deno has thrown this for lack of a permission. Its message names the flag. */
export function isForbidden(error: unknown): error is Error {
  return (error as Error | null)?.name === 'NotCapable';
}

/** Reads a fact that the program can do without. Returns `fallback` if Deno forbids that. */
export function unlessForbidden<T>(read: () => T, fallback: T): T {
  try {
    return read();
  } catch (error) {
    if (isForbidden(error)) return fallback;
    throw error;
  }
}
