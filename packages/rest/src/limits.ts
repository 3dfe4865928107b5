// The limits of a request. Upstash takes 10 MB, and its client sends up to 1,000 commands at once.

const MIB = 1024 * 1024;

export const BODY_BYTES_MAX: number = 16 * MIB;
export const COMMANDS_MAX = 100_000;
/** Of one command. */
export const ARGUMENTS_MAX = 1_000_000;
/** The replies to one request, in RESP. */
export const REPLY_BYTES_MAX: number = 64 * MIB;

const BUDGET_BYTES = 128 * MIB;
/** Small requests are served however many large ones are in flight. */
const FREE_BYTES = 64 * 1024;

/** A request fails as a whole, with this HTTP status. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export function busy(): Refusal {
  return new Refusal(503, 'ERR too many large requests are in flight. No command has run');
}

/** Bounds the memory of many holders together. */
export class Budget {
  #bytes = 0;

  /** Changes what one holder has. Returns false, and changes nothing, if that does not fit. */
  resize(fromBytes: number, toBytes: number): boolean {
    const added = Math.max(FREE_BYTES, toBytes) - Math.max(FREE_BYTES, fromBytes);
    if (this.#bytes + added > BUDGET_BYTES) return false;
    this.#bytes += added;
    return true;
  }
}
