// One connection of the cluster bus, with its number and the beginning of a message that has not arrived completely.

import { BusDecoder, type BusMessage, encodeBusMessage } from '@slotmesh/cluster-bus';
import { ShortEncoder } from '@slotmesh/cluster-bus/internal';
import type { LinkId } from '@slotmesh/topology';
import type { BusConnection, BusHandler, BusOutput, Timer } from './bus-host.ts';
import type { PublishLane } from './publish-lane.ts';

/** Messages to bytes and back. The simulator saves the work in most of its runs. */
export interface BusCodec {
  /** Whether the messages of one turn may leave in one piece. */
  readonly joinsMessages: boolean;
  encode(message: BusMessage): Uint8Array;
  decoder(): Pick<BusDecoder, 'push' | 'next'> & { readonly frameBytes?: number };
  /** Makes the encoder of one link's short frames. Default: no short frames are sent. @internal */
  shortEncoder?(): Pick<ShortEncoder, 'encode'>;
}

/** The wire format of Redis. */
export const BUS_CODEC: BusCodec = {
  joinsMessages: true,
  encode: encodeBusMessage,
  decoder: () => new BusDecoder(),
  shortEncoder: () => new ShortEncoder(),
};

/** What a link reports to the bus. */
export interface LinkListener {
  opened(link: BusLink): void;
  received(link: BusLink, chunk: Uint8Array): void;
  closed(link: BusLink): void;
}

export class BusLink implements BusHandler {
  readonly id: LinkId;
  readonly decoder: ReturnType<BusCodec['decoder']>;
  /** By the cluster's clock. */
  readonly createdMs: number;
  isOpen = false;
  isDestroyed = false;
  /** The peer has refused the connection. */
  isRefused = false;
  /** The last header from the peer has said so. */
  readsShortFrames = false;
  shortEncoder: Pick<ShortEncoder, 'encode'> | undefined = undefined;
  /** Null until a published message is sent. */
  lane: PublishLane | null = null;
  /** Ends an attempt to connect that takes too long. */
  timer: Timer | null = null;
  readonly #listener: LinkListener;
  #connection: BusConnection | null = null;
  #output: BusOutput | null = null;

  constructor(
    listener: LinkListener,
    id: LinkId,
    createdMs: number,
    decoder: ReturnType<BusCodec['decoder']>,
  ) {
    this.#listener = listener;
    this.id = id;
    this.createdMs = createdMs;
    this.decoder = decoder;
  }

  attach(connection: BusConnection, output: BusOutput): void {
    this.#connection = connection;
    this.#output = output;
  }

  get connection(): BusConnection {
    return this.#connection as BusConnection;
  }

  get waitingBytes(): number {
    return (this.#output?.waitingBytes ?? 0) + (this.lane?.waitingBytes ?? 0);
  }

  send(bytes: Uint8Array): void {
    this.#output?.push(bytes);
  }

  /** Sends what there is, then closes the connection. */
  end(): void {
    this.lane?.release();
    this.#output?.end();
  }

  destroy(): void {
    this.isDestroyed = true;
    this.#connection?.destroy();
  }

  onOpened(): void {
    this.#listener.opened(this);
  }
  onData(chunk: Uint8Array): void {
    this.#listener.received(this, chunk);
  }
  onDrained(): void {
    this.#output?.flush();
  }
  onClosed(reason?: { readonly kind: string; readonly code?: string }): void {
    this.isRefused = reason?.code === 'ECONNREFUSED';
    this.#listener.closed(this);
  }
}
