// What the bus needs of the place where it runs. A host never calls a handler from inside one of these methods.

/** Opens connections of type `C`, and sets timers. */
export interface BusHost<C> {
  readonly network: {
    connect(target: { readonly host: string; readonly port: number }, handler: BusHandler): C;
  };
  readonly time: { after(delayMs: number, task: () => void): Timer };
}

export interface Timer {
  cancel(): void;
}

/** A connection, as far as the bus uses it. */
export interface BusConnection {
  /** '' if the peer has closed the connection already. */
  readonly remoteAddress: string;
  readonly localAddress: string;
  destroy(): void;
}

/** What a host calls when something happens to a connection. `chunk` is only read during the call. */
export interface BusHandler {
  onOpened(): void;
  onData(chunk: Uint8Array): void;
  onDrained(): void;
  /** The `code` is `ECONNREFUSED` if the peer has refused the connection. */
  onClosed(reason?: { readonly kind: string; readonly code?: string }): void;
}

/** Writes to a connection, at once or in batches. */
export interface BusOutput {
  /** Bytes that the kernel has not taken yet. */
  readonly waitingBytes: number;
  push(bytes: Uint8Array): void;
  /** The connection has room again. */
  flush(): void;
  /** Sends what is left, then closes the connection. */
  end(): void;
}
