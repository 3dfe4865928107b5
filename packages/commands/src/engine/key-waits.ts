// Clients that wait for keys: served when a key has changed, and sent to another node when this one no longer serves the key.
// Who waits, and in which order, is known to services/blocking/waiting-clients.ts.

import { keySlot } from '@slotmesh/crc16-slots';
import type { AwaitedKey } from '../services/blocking/awaited-keys.ts';
import type { KeyServer } from '../services/blocking/waiting-clients.ts';
import type { WaitForKeys } from '../services/blocking/waits.ts';
import type { Session, Wait } from '../sessions/session.ts';
import type { Calls } from './call.ts';
import type { ServerState } from './server-state.ts';

export class KeyWaits implements KeyServer {
  readonly #server: ServerState;
  readonly #calls: Calls;

  constructor(server: ServerState, calls: Calls) {
    this.#server = server;
    this.#calls = calls;
  }

  /** To be called after the command, transaction or script that has changed a key. */
  serve(): void {
    this.#server.waiting.retry(this);
    this.#server.keyEvents.update();
  }

  /** Changes nothing: an expired key is not deleted. */
  kindOf({ database: number, key: bytes }: AwaitedKey): number {
    const { databases, keyspace, ports, nowMs } = this.#server;
    const database = databases[number];
    const slot = ports.cluster === null ? 0 : keySlot(bytes);
    const { expiredKeys } = keyspace;
    keyspace.expiredKeys = 'hide';
    database.touchOnFind = false;
    const exists = database.find(slot, bytes, 0, bytes.length, nowMs);
    database.touchOnFind = true;
    keyspace.expiredKeys = expiredKeys;
    if (exists) return database.foundKind;
    return ports.cluster?.topology.migratingSlots.has(slot) ? -1 : 0;
  }

  verdictOf(session: Session, wait: WaitForKeys, { key }: AwaitedKey): string | Wait | null {
    // The client may be answered without its command: for example, if its stream was deleted.
    const { filePositions } = this.#server;
    if (filePositions?.holdsReads) filePositions.awaitAll(session);
    const verdict = this.#calls.gate.woken(session, wait, key);
    if (verdict !== null || session.receipts === null) return verdict;
    return this.#server.receipts.verdictOnWake(session, session.receipts, wait.command);
  }

  run(session: Session, { command, args }: WaitForKeys): void {
    const { pushes, tracking, ports } = this.#server;
    // What has woken the client may have taken long, and the key may have expired meanwhile.
    this.#server.nowMs = ports.clock.wallMs();
    pushes.begin(session);
    try {
      this.#calls.callAgain(session, command, args);
      if (tracking.isActive) tracking.flush();
    } finally {
      pushes.end();
    }
  }

  /** Redirects the clients whose keys this node no longer serves. */
  redirect(): void {
    const { waiting, ports } = this.#server;
    if (ports.cluster === null) return;
    waiting.redirect((session, wait) => this.#calls.gate.lostKeys(session, wait));
  }
}
