/** An error or a warning of a node on the bus. The README explains the codes, which are stable. */
export class BusNodeError extends Error {
  override readonly name = 'BusNodeError';
  readonly code: 'BAD_OPTION' | 'BAD_STATE_FILE' | 'JOIN_TIMEOUT' | 'NO_STANDBY' | 'KEYS_ABANDONED';

  constructor(code: BusNodeError['code'], message: string, options?: { readonly cause: unknown }) {
    super(message, options);
    this.code = code;
  }
}
