// The peers that have lately refused this node's secret. `check` reads them from INFO, because such a peer otherwise looks like one
// behind a firewall.

import type { ConnectionTarget, HostTime } from '../runtime/host.ts';

/** Links are tried again at least once a second, so a peer that still refuses stays in the list. */
const REMEMBERED_MS = 5000;
const PEERS_MAX = 16;

/** Whether a handshake with the secret has failed in TLS itself, and not in the network. */
export function isOtherSecret(code: string): boolean {
  return /^(ERR_SSL_\w*(HANDSHAKE_FAILURE|NO_SUITABLE_SIGNATURE|NO_SHARED_CIPHER)|NO_SECRET)/.test(
    code,
  );
}

export class SecretMismatches {
  readonly #time: HostTime;
  readonly #refusedMs = new Map<string, number>();

  constructor(time: HostTime) {
    this.#time = time;
  }

  add({ host, port }: ConnectionTarget): void {
    const address = `${host}:${port}`;
    if (this.#refusedMs.has(address) || this.addresses().length < PEERS_MAX)
      this.#refusedMs.set(address, this.#time.monotonicMs());
  }

  /** `host:port` of each peer, with the port of its bus or of its clients. */
  addresses(): string[] {
    const nowMs = this.#time.monotonicMs();
    for (const [address, atMs] of this.#refusedMs) {
      if (nowMs - atMs >= REMEMBERED_MS) this.#refusedMs.delete(address);
    }
    return [...this.#refusedMs.keys()];
  }
}
