/** Something that the kernel keeps for a lock's holder, and drops when the holder's process or thread ends. */
export interface Proof {
  /** Eight hexadecimal digits. The word of a lock file begins with them, so that others know what to ask the kernel. */
  readonly mark: string;
  /** Takes the proof for a new, empty lock file. Returns the function that ends it, or null where it does not work. */
  hold(path: string, word: string): (() => void) | null;
  /** Whether the holder of a lock file still has the proof. Null if this process has no way to ask. Throws if asking fails. */
  isHeld(path: string, word: string): boolean | null;
}
