// The names of all keys that change, from one connection to each primary with CLIENT TRACKING in BCAST mode.
//
// Every primary reports, so a slot that moves needs nothing. But a change can be missed whenever a primary has no working connection.
// So all keys count as changed when a connection begins or ends, and each second while one is missing or silent.

import { encodeCommand, ProtocolError } from '@slotmesh/resp';
import { type NodeAddress, RawReplies } from '@slotmesh/router';
import { OWN_ACCESS } from '../nodes/accesses.ts';
import type { Cluster } from '../nodes/cluster.ts';
import { addressOf } from '../nodes/members.ts';
import type { PrimariesWatcher } from '../nodes/primaries.ts';
import { SILENCE_MS } from '../nodes/silence-limits.ts';
import { eachElement, stringIn } from '../protocol/merge-replies.ts';
import { repeat } from '../runtime/alarm.ts';
import { concatBytes, utf8Text } from '../runtime/bytes.ts';
import type { Connection, Timer } from '../runtime/host.ts';
import { delay, type Task } from '../runtime/task.ts';

const CHECK_INTERVAL_MS = 1_000;
/** One shard that is down must not keep clients from connecting. */
const START_MS_MAX = 2_000;
const START_CHECK_MS = 5;
const TRACK: Uint8Array = encodeCommand(['CLIENT', 'TRACKING', 'ON', 'BCAST']);
const PING: Uint8Array = encodeCommand(['PING']);
const LASTING = /^(NOPERM|ERR unknown) /;
const [STAR, MINUS, GREATER] = [0x2a, 0x2d, 0x3e];

export interface ChangeListener {
  /** False when the feed can end. */
  readonly isInUse: boolean;
  /** The bytes are valid during the call. */
  keysChanged(keys: Iterable<Uint8Array>): void;
  /** Any key may have changed. */
  changesMissed(): void;
}

interface FeedLink {
  readonly address: string;
  readonly connection: Connection;
  /** The node reports changes when this is 0. */
  missingReplies: number;
  silentChecks: number;
}

export class ChangeFeed implements PrimariesWatcher {
  readonly needsAllPrimaries = true;
  readonly #cluster: Cluster;
  readonly #listener: ChangeListener;
  readonly #links: Map<string, FeedLink> = new Map();
  /** Null while the feed does not run. */
  #checks: Timer | null = null;
  #refusal: string | null = null;

  constructor(cluster: Cluster, listener: ChangeListener) {
    this.#cluster = cluster;
    this.#listener = listener;
  }

  start(): void {
    if (this.#checks !== null) return;
    this.#checks = repeat(this.#cluster.time, CHECK_INTERVAL_MS, () => this.#check());
    this.#cluster.primaries.watchers.add(this);
    this.primariesChanged();
  }

  /** Starts the feed, and waits a while for all primaries. Returns the error if one refuses it. */
  *untilComplete(): Task<string | null> {
    const { time } = this.#cluster;
    const endMs = time.monotonicMs() + START_MS_MAX;
    this.#refusal = null;
    while (!this.#isComplete && this.#refusal === null && time.monotonicMs() < endMs) {
      this.start();
      yield* delay(START_CHECK_MS);
    }
    return this.#refusal;
  }

  stop(): void {
    this.#checks?.cancel();
    this.#checks = null;
    this.#cluster.primaries.watchers.delete(this);
    for (const link of this.#links.values()) this.#close(link);
  }

  primariesChanged(): void {
    const { table, primaries } = this.#cluster;
    const nodes = [...Array.from(table.shards, ({ primary }) => primary), ...primaries.reachable];
    const wanted = new Set(nodes.map(addressOf));
    for (const link of this.#links.values()) if (!wanted.has(link.address)) this.#close(link);
    for (const node of nodes) if (!this.#links.has(addressOf(node))) this.#open(node);
  }

  get #isComplete(): boolean {
    const links = Array.from(this.#cluster.table.shards, ({ primary }) =>
      this.#links.get(addressOf(primary)),
    );
    return (
      links.length > 0 && links.every((link) => link?.missingReplies === 0 && link.silentChecks < 2)
    );
  }

  #check(): void {
    if (!this.#listener.isInUse) {
      this.stop();
      return;
    }
    for (const link of this.#links.values()) {
      if (++link.silentChecks * CHECK_INTERVAL_MS > SILENCE_MS.subscription) this.#close(link);
      else if (link.missingReplies === 0) link.connection.write(PING);
    }
    if (!this.#isComplete) this.#listener.changesMissed();
    this.primariesChanged();
  }

  #open(node: NodeAddress): void {
    const { accesses, network } = this.#cluster;
    const { greeting } = accesses.get({ ...OWN_ACCESS, protocol: 3 });
    const replies = new RawReplies();
    const connection = network.connect(node, {
      onOpened: () => connection.write(concatBytes([greeting.bytes, TRACK])),
      onData: (chunk) => {
        link.silentChecks = 0;
        replies.push(chunk);
        try {
          while (this.#links.get(link.address) === link && replies.next()) {
            this.#read(link, replies.bytes.subarray(replies.start, replies.end));
          }
        } catch (error) {
          if (!(error instanceof ProtocolError)) throw error;
          this.#close(link);
        }
      },
      onClosed: () => this.#close(link),
    });
    const link: FeedLink = {
      address: addressOf(node),
      connection,
      missingReplies: greeting.replyCount + 1,
      silentChecks: 0,
    };
    this.#links.set(link.address, link);
  }

  #read(link: FeedLink, reply: Uint8Array): void {
    if (reply[0] === GREATER) {
      const [, keys] = eachElement(reply);
      if (keys?.[0] === STAR) this.#listener.keysChanged(stringsIn(keys));
      // A node reports an emptied database and a moved slot alike.
      else this.#listener.changesMissed();
    } else if (link.missingReplies > 0 && reply[0] === MINUS) {
      const error = utf8Text(reply.subarray(1, -2));
      if (LASTING.test(error))
        this.#refusal = `ERR the --node-user of the proxy needs CLIENT TRACKING: ${error}`;
      this.#close(link);
    } else if (link.missingReplies > 0 && --link.missingReplies === 0)
      this.#listener.changesMissed();
  }

  #close(link: FeedLink): void {
    if (this.#links.get(link.address) !== link) return;
    this.#links.delete(link.address);
    link.connection.destroy();
    if (link.missingReplies === 0) this.#listener.changesMissed();
  }
}

function* stringsIn(array: Uint8Array): Generator<Uint8Array> {
  for (const element of eachElement(array)) yield stringIn(element);
}
