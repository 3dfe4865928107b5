/** The other workers of a proxy, as one of them sees them. The host carries the messages. */
export interface Peers {
  /** Calls `ProxyCore.run` in each of them. `done` gets their replies. */
  run(command: Uint8Array, done: (replies: readonly Uint8Array[]) => void): void;
  /** `done` gets the number of clients of all workers, including the one that asks. */
  countClients(done: (count: number) => void): void;
  /** Reports that this worker has one client less. */
  clientLeft(): void;
}
