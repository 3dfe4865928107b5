// Keeps the view, collects its changes, and sends them to the subscribers in batches.

import type { ObserverHost } from '../api.ts';
import { applyUpdate, EMPTY_VIEW, type Update } from './update.ts';
import type { History, Present, View } from './view.ts';

const UPDATE_INTERVAL_MS_MIN = 100;

export class ViewStore {
  readonly #time: ObserverHost['time'];
  readonly #listeners = new Set<(update: Update) => void>();
  #view: View = EMPTY_VIEW;
  /** The changes that the subscribers have not seen. */
  #replace: Partial<Present> = {};
  #append: Partial<History> = {};
  #timer: { cancel(): void } | null = null;
  #sentAtMs = Number.NEGATIVE_INFINITY;

  constructor(time: ObserverHost['time']) {
    this.#time = time;
  }

  /** With all changes. */
  get view(): View {
    return this.#view;
  }

  get hasSubscribers(): boolean {
    return this.#listeners.size > 0;
  }

  subscribe(listener: (update: Update) => void): () => void {
    this.#send();
    // The same function may subscribe twice.
    const entry = (update: Update) => listener(update);
    this.#listeners.add(entry);
    listener({ kind: 'whole', view: { ...this.#view, atMs: this.#time.wallMs() } });
    return () => this.#listeners.delete(entry);
  }

  /** Parts that are equal to the current ones are left out. */
  replace(parts: Partial<Present>): void {
    const changed = Object.entries(parts).filter(
      ([name, part]) => JSON.stringify(part) !== JSON.stringify(this.#view[name as keyof Present]),
    );
    if (changed.length === 0) return;
    const replace = Object.fromEntries(changed);
    this.#replace = { ...this.#replace, ...replace };
    this.#apply(replace, {});
  }

  append<Name extends keyof History>(name: Name, entries: History[Name]): void {
    if (entries.length === 0) return;
    this.#append = { ...this.#append, [name]: [...(this.#append[name] ?? []), ...entries] };
    this.#apply({}, { [name]: entries });
  }

  /** Sends an update even if nothing has changed, so that subscribers know that the observer runs. */
  touch(): void {
    this.#apply({}, {});
  }

  close(): void {
    this.#listeners.clear();
    this.#send();
  }

  #apply(replace: Partial<Present>, append: Partial<History>): void {
    const atMs = this.#time.wallMs();
    this.#view = applyUpdate(this.#view, { kind: 'change', atMs, replace, append });
    if (!this.hasSubscribers) {
      this.#replace = {};
      this.#append = {};
      return;
    }
    const delayMs = this.#sentAtMs + UPDATE_INTERVAL_MS_MIN - this.#time.monotonicMs();
    this.#timer ??= this.#time.after(Math.max(0, delayMs), () => this.#send());
  }

  #send(): void {
    if (this.#timer === null) return;
    const { atMs } = this.#view;
    const update: Update = { kind: 'change', atMs, replace: this.#replace, append: this.#append };
    this.#timer.cancel();
    this.#timer = null;
    this.#sentAtMs = this.#time.monotonicMs();
    this.#replace = {};
    this.#append = {};
    for (const listener of [...this.#listeners]) listener(update);
  }
}
