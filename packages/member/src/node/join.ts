// A member in a Node.js process: the pure core behind events and promises.

import { EventEmitter } from 'node:events';
import { keySlot, type SlotSet } from '@slotmesh/crc16-slots';
import { MemberError } from '../errors.ts';
import { MemberCore } from '../member-core.ts';
import { type MemberOptions, readOptions, type Settings } from '../options.ts';
import { infoOf, type MemberEvent, type MemberInfo } from '../view.ts';
import { type Folder, openFolder } from './folder.ts';
import type { Member, MemberEvents } from './member.ts';
import { listen, nodeHost } from './node-host.ts';

/** Heartbeats share the link with published messages. */
const MESSAGE_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Starts a member. Resolves when it listens, which is before its first event; it keeps trying to join from then on.
 * Rejects with a {@link MemberError}, or with a `code` such as `EADDRINUSE`, or `LOCKED` for a folder that is in use.
 */
export async function joinCluster(options: MemberOptions): Promise<Member> {
  const settings = readOptions(options);
  const folder = await openFolder(settings.dir);
  try {
    return new NodeMember(settings, folder);
  } catch (error) {
    folder.lock.release();
    throw error;
  }
}

class NodeMember extends EventEmitter<MemberEvents> implements Member {
  readonly self: MemberInfo;
  readonly #core: MemberCore;
  readonly #joined = deferred<boolean>();
  readonly #closed = deferred<MemberError | null>();
  #isClosed = false;

  constructor(settings: Settings, { path, saved, lock }: Folder) {
    super();
    const { seeds, store, meta, standbyFor } = settings;
    const host = nodeHost(settings, path);
    const listener = listen(settings, (connection) => this.#core.mesh.bus.accept(connection));
    const self = {
      ...{ id: saved.id, run: saved.run, host: settings.announceHost, port: listener.port },
      ...{ timeoutMs: settings.nodeTimeoutMs, meta, standbyFor, hasStore: store !== undefined },
    };
    this.self = infoOf(self);
    this.#core = new MemberCore({
      ...{ host, self, saved, seeds, store },
      emit: (event) => this.#emit(event),
      ready: () => this.#joined.resolve(true),
      closed: (error) => {
        this.#isClosed = true;
        listener.close();
        lock.release();
        this.#joined.resolve(false);
        this.#closed.resolve(error);
      },
    });
  }

  get members(): readonly MemberInfo[] {
    return this.#core.view.members;
  }

  get slots(): SlotSet {
    return this.#core.slots;
  }

  owns(key: string | Uint8Array): boolean {
    const slot = keySlot(textOrBytes('key', key));
    return this.#core.slots.has(slot);
  }

  epochOf(key: string | Uint8Array): number | undefined {
    return this.owns(key) ? this.#core.view.epochOf(keySlot(key)) : undefined;
  }

  ownerOf(key: string | Uint8Array): MemberInfo | undefined {
    return this.#core.view.ownerOf(keySlot(textOrBytes('key', key)));
  }

  publish(channel: string, data: string | Uint8Array, ...to: [MemberInfo?]): void {
    if (this.#isClosed) throw new MemberError('CLOSED', 'This member is closed');
    if (typeof channel !== 'string')
      throw new MemberError('BAD_ARGUMENT', 'The channel must be a string');
    // An owner that is not known yet must not turn the message into one for all.
    if (to.length > 0 && typeof to[0]?.id !== 'string')
      throw new MemberError('BAD_ARGUMENT', 'The receiver must be a member');
    if (
      Buffer.byteLength(channel) + Buffer.byteLength(textOrBytes('data', data)) >
      MESSAGE_BYTES_MAX
    ) {
      throw new MemberError('BAD_ARGUMENT', 'Channel and data must not exceed 16 MiB');
    }
    this.#core.publish(Buffer.from(channel), Buffer.from(data), to[0]?.id);
  }

  async ready(): Promise<void> {
    if (!(await this.#joined.promise))
      throw new MemberError('CLOSED', 'This member closed before it had joined');
  }

  async leave(): Promise<void> {
    this.#core.leave();
    const error = await this.#closed.promise;
    if (error !== null) throw error;
  }

  async close(): Promise<void> {
    this.#core.close(new MemberError('LEAVE_FAILED', 'This member was closed before it had left'));
    await this.#closed.promise;
  }

  #emit(event: MemberEvent): void {
    try {
      if (event.kind === 'message') {
        this.emit('message', {
          channel: bufferOf(event.channel).toString(),
          data: bufferOf(event.data),
          from: event.from,
        });
      } else if (event.kind === 'slots') this.emit('slots', event.value);
      else if (event.kind !== 'warning') this.emit(event.kind, event.value);
      else if (!this.emit('warning', event.value)) process.emitWarning(event.value);
    } catch (error) {
      // A listener's error is uncaught, as with any emitter, but must not interrupt the turn.
      process.nextTick(() => {
        throw error;
      });
    }
  }
}

function textOrBytes(name: string, value: string | Uint8Array): string | Uint8Array {
  if (typeof value === 'string' || (ArrayBuffer.isView(value) && value.BYTES_PER_ELEMENT === 1))
    return value;
  throw new MemberError(
    'BAD_ARGUMENT',
    `The ${name} must be a string or a Uint8Array, not ${typeof value}`,
  );
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

function deferred<T>(): { promise: Promise<T>; resolve: (value: T) => void } {
  let resolve: (value: T) => void = () => {};
  const promise = new Promise<T>((done) => {
    resolve = done;
  });
  return { promise, resolve };
}
