// MONITOR for a client of the HTTP gateway: passes on the lines of all primaries, and follows them through a failover.

import { encodeCommand, ProtocolError } from '@slotmesh/resp';
import { type NodeAddress, RawReplies } from '@slotmesh/router';
import { needsNoPassword } from '../nodes/greeting.ts';
import { addressOf } from '../nodes/members.ts';
import type { PrimariesWatcher } from '../nodes/primaries.ts';
import { errorReply } from '../protocol/merge-replies.ts';
import { repeat } from '../runtime/alarm.ts';
import { concatBytes, utf8Bytes, utf8Text } from '../runtime/bytes.ts';
import type { Connection, Timer } from '../runtime/host.ts';
import { delay, type Task } from '../runtime/task.ts';
import type { Subscriber } from './subscriptions.ts';

const MINUS = 0x2d;
const MONITOR: Uint8Array = encodeCommand(['MONITOR']);
const RETRY_MS = 500;
const START_CHECK_MS = 10;
/** The proxy sends nothing on these connections, so only TCP notices a node that has lost its power. */
const KEEP_ALIVE_MS = 5_000;
const TEMPORARY = /^(BUSY|LOADING|ERR max) /;

interface MonitorLink {
  readonly connection: Connection;
  /** To the greeting and to MONITOR. */
  repliesMissing: number;
}

export class Monitor implements PrimariesWatcher {
  readonly needsAllPrimaries = true;
  /** Set it when the client has its reply. Earlier lines are dropped. */
  isPassing = false;
  readonly #client: Subscriber;
  /** By the address of the node. */
  readonly #links: Map<string, MonitorLink> = new Map();
  #retries: Timer | undefined;
  /** Why it has ended, or null. */
  #error: string | null = null;

  constructor(client: Subscriber) {
    this.#client = client;
  }

  /** Returns the reply, once all primaries that can be reached have agreed. */
  *start(timeoutMs: number): Task<Uint8Array> {
    const { time, primaries } = this.#client.proxy.cluster;
    const giveUpAtMs = time.monotonicMs() + timeoutMs;
    primaries.watchers.add(this);
    this.#retries = repeat(time, RETRY_MS, () => this.primariesChanged());
    this.primariesChanged();
    while (this.#error === null) {
      const links = primaries.reachable.map((node) => this.#links.get(addressOf(node)));
      if (links.length > 0 && links.every((link) => link?.repliesMissing === 0))
        return utf8Bytes('+OK\r\n');
      if (time.monotonicMs() < giveUpAtMs) yield* delay(START_CHECK_MS);
      else this.close('CLUSTERDOWN a primary does not answer MONITOR');
    }
    return errorReply(this.#error);
  }

  primariesChanged(): void {
    const { reachable } = this.#client.proxy.cluster.primaries;
    const wanted = reachable.map(addressOf);
    for (const address of this.#links.keys()) if (!wanted.includes(address)) this.#drop(address);
    for (const node of reachable) if (!this.#links.has(addressOf(node))) this.#connect(node);
  }

  close(error = 'ERR the monitor is closed'): void {
    this.#error ??= error;
    this.#retries?.cancel();
    this.#client.proxy.cluster.primaries.watchers.delete(this);
    for (const address of this.#links.keys()) this.#drop(address);
  }

  #drop(address: string): void {
    const link = this.#links.get(address);
    this.#links.delete(address);
    link?.connection.destroy();
  }

  #connect(node: NodeAddress): void {
    const { access, proxy } = this.#client;
    const { bytes, replyCount } = access.greeting;
    const address = addressOf(node);
    const replies = new RawReplies();
    const isCurrent = (): boolean => this.#links.get(address) === link;
    const drop = (): void => {
      if (isCurrent()) this.#drop(address);
    };
    const connection = proxy.cluster.network.connect(node, {
      onOpened() {
        connection.setKeepAlive(KEEP_ALIVE_MS);
        connection.write(concatBytes([bytes, MONITOR]));
      },
      onData: (chunk) => {
        replies.push(chunk);
        try {
          while (isCurrent() && replies.next()) this.#read(address, link, replies);
        } catch (error) {
          if (!(error instanceof ProtocolError)) throw error;
          drop();
        }
      },
      onFinished: drop,
      onClosed: drop,
    });
    const link: MonitorLink = { connection, repliesMissing: replyCount + 1 };
    this.#links.set(address, link);
  }

  #read(address: string, link: MonitorLink, { bytes, start, end }: RawReplies): void {
    const error = bytes[start] === MINUS ? utf8Text(bytes.subarray(start + 1, end - 2)) : null;
    if (error === null || needsNoPassword(error)) {
      if (link.repliesMissing > 0) link.repliesMissing--;
      else if (this.isPassing) this.#client.push(bytes, start, end);
    } else if (TEMPORARY.test(error)) this.#drop(address);
    else {
      this.close(error);
      // A stream that stayed open would hide the commands of this node.
      if (this.isPassing) this.#client.connection.destroy();
    }
  }
}
