/** The error that `act` throws. Fails if it throws none, or one of another class. */
export function thrownBy<Thrown>(
  kind: new (...args: never[]) => Thrown,
  act: () => unknown,
): Thrown {
  try {
    act();
  } catch (error) {
    if (error instanceof kind) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
}
