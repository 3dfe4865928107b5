import type { Connection } from '../../src/runtime/host.ts';

/** A connection that keeps what is written. The test says what the system has not taken yet. */
export class StubConnection implements Connection {
  readonly remoteAddress = '10.0.0.1';
  readonly remotePort = 1;
  readonly localAddress = '10.0.0.2';
  readonly localPort = 2;
  unsentBytes = 0;
  readonly written: string[] = [];
  state: 'open' | 'ended' | 'destroyed' = 'open';

  write(bytes: Uint8Array): void {
    this.written.push(new TextDecoder().decode(bytes));
  }
  pause(): void {}
  resume(): void {}
  setKeepAlive(): void {}
  end(): void {
    this.state = 'ended';
  }
  destroy(): void {
    this.state = 'destroyed';
  }
}
