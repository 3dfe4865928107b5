/** A request that cannot be answered. The page shows the message. */
export class DataError extends Error {
  override readonly name = 'DataError';
  /** Of HTTP. */
  readonly status: number;

  constructor(message: string, status = 422) {
    super(message);
    this.status = status;
  }
}
