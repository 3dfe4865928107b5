// Stands in for the views of the server's memory that a handler gets, and notices when it writes to one or uses one too late.
//
// No object does both of these: pass as a Uint8Array in native functions, and see each access by index. So there are two kinds of views,
// and a test runs with each.

export type ViewKind = 'proxy' | 'copy';

interface Loan {
  readonly original: Uint8Array;
  readonly copy: Uint8Array;
}

export class LentViews {
  readonly #kind: ViewKind;
  readonly #origin: string;
  readonly #report: (mistake: string) => void;
  readonly #loans: Loan[] = [];
  /** Shared by the views that end together. */
  #term: { endedBy: string | null } = { endedBy: null };

  /** `origin` is the function from which the handler has its views. */
  constructor(kind: ViewKind, origin: string, report: (mistake: string) => void) {
    this.#kind = kind;
    this.#origin = origin;
    this.#report = report;
  }

  lend(original: Uint8Array): Uint8Array {
    const copy = new Uint8Array(original);
    this.#loans.push({ original, copy });
    return this.#kind === 'copy' ? copy : this.#guarded(copy, this.#term);
  }

  /** To be called before the memory behind the views changes. */
  end(cause: string): void {
    if (this.#loans.length === 0) return;
    const late = this.#guarded(new Uint8Array(0), this.#term);
    this.#term.endedBy = cause;
    this.#term = { endedBy: null };
    for (const { original, copy } of this.#loans.splice(0)) {
      if (Buffer.compare(original, copy) !== 0) {
        this.#report(
          `has written to a view of ${this.#origin}. Replicas and files miss such a change: use edit and splice`,
        );
      }
      if (this.#kind === 'proxy') continue;
      // Detaching the buffer also ends a DataView or a Buffer over the same bytes. Jest's jsdom lacks this function.
      globalThis.structuredClone?.(copy.buffer, { transfer: [copy.buffer as ArrayBuffer] });
      Object.setPrototypeOf(copy, late);
    }
  }

  #guarded(view: Uint8Array, term: { readonly endedBy: string | null }): Uint8Array {
    const use = (): void => {
      if (term.endedBy === null) return;
      this.#report(
        `has kept a view of ${this.#origin} after ${term.endedBy}. Keep a copy from slice instead`,
      );
    };
    return new Proxy(view, {
      get: (target, name) => {
        use();
        if (name === 'subarray') {
          return (start?: number, end?: number) => this.#guarded(target.subarray(start, end), term);
        }
        const member = Reflect.get(target, name);
        return typeof member === 'function' && name !== 'constructor'
          ? member.bind(target)
          : member;
      },
      set: (target, name, value) => {
        use();
        return Reflect.set(target, name, value);
      },
    });
  }
}
