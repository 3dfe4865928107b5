// Hot path (per chunk). One end of the link between the main thread and an I/O thread. Bytes of connections travel through a ring in
// each direction. Everything else is rare, and travels as a message; a record in the ring keeps its place in the order.
//
// What is sent in one batch becomes visible together. The other end is woken only if it sleeps, so under load there are no wake-ups.

import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import { createRing, RingReader, RingWriter } from './ring.ts';

/** What an end needs. It can be sent to a thread, with its ports in the transfer list. */
export interface ChannelEnd {
  readonly input: SharedArrayBuffer;
  readonly output: SharedArrayBuffer;
  readonly wakeUps: MessagePort;
  readonly messages: MessagePort;
}

export interface ChannelReceiver<Message> {
  /** `bytes` are valid during the call only. */
  onBytes(id: number, bytes: Uint8Array): void;
  onMessage(message: Message): void;
}

const BYTES = 1;
const MESSAGE = 2;
const NOTHING = new Uint8Array(0);

export function createChannelEnds(): [ChannelEnd, ChannelEnd] {
  const [one, other] = [createRing(), createRing()];
  const [wakeUps, messages] = [new MessageChannel(), new MessageChannel()];
  return [
    { input: one, output: other, wakeUps: wakeUps.port1, messages: messages.port1 },
    { input: other, output: one, wakeUps: wakeUps.port2, messages: messages.port2 },
  ];
}

export class Channel<Sent, Received> {
  readonly #end: ChannelEnd;
  readonly #reader: RingReader;
  readonly #writer: RingWriter;
  readonly #receiver: ChannelReceiver<Received>;
  readonly #atEndOfBatch: (task: () => void) => void;
  /** Records for which the ring had no room. The windows of the connections limit them. */
  #overflow: (readonly [kind: number, id: number, bytes: Uint8Array])[] = [];
  #willFlush = false;
  #isReading = false;

  constructor(
    end: ChannelEnd,
    receiver: ChannelReceiver<Received>,
    atEndOfBatch: (task: () => void) => void,
  ) {
    this.#end = end;
    this.#reader = new RingReader(end.input);
    this.#writer = new RingWriter(end.output);
    this.#receiver = receiver;
    this.#atEndOfBatch = atEndOfBatch;
    end.wakeUps.on('message', () => {
      if (this.#overflow.length > 0) this.flush();
      if (!this.#isReading) this.#poll();
    });
  }

  /** Sends a copy of at most `RECORD_BYTES_MAX` bytes. */
  sendBytes(id: number, bytes: Uint8Array): void {
    this.#send(BYTES, id, bytes);
  }

  sendMessage(message: Sent): void {
    this.#end.messages.postMessage(message);
    this.#send(MESSAGE, 0, NOTHING);
  }

  #send(kind: number, id: number, bytes: Uint8Array): void {
    if (this.#overflow.length > 0 || !this.#writer.write(kind, id, bytes)) {
      this.#overflow.push([kind, id, new Uint8Array(bytes)]);
    }
    if (this.#willFlush) return;
    this.#willFlush = true;
    this.#atEndOfBatch(this.flush);
  }

  /** Ends the batch now. */
  readonly flush = (): void => {
    this.#willFlush = false;
    if (this.#overflow.length > 0) {
      const left = this.#overflow.findIndex((record) => !this.#writer.write(...record));
      this.#overflow = left < 0 ? [] : this.#overflow.slice(left);
    }
    if (this.#writer.publish()) this.#wakeOther();
  };

  /** Gives the receiver all that has arrived. Must not be called by the receiver. */
  read(): void {
    const reader = this.#reader;
    if (!reader.acquire()) return;
    while (reader.next()) {
      if (reader.kind === BYTES) this.#receiver.onBytes(reader.id, reader.bytes);
      else this.#receiveMessage();
    }
    if (reader.release()) this.#wakeOther();
  }

  close(): void {
    this.#end.wakeUps.close();
    this.#end.messages.close();
  }

  #receiveMessage(): void {
    const received = receiveMessageOnPort(this.#end.messages);
    if (received !== undefined) this.#receiver.onMessage(received.message);
  }

  /** Reads one batch in each turn of the event loop, so that timers and sockets are served too. Sleeps after a turn without any. */
  readonly #poll = (): void => {
    this.#isReading = this.#reader.acquire() || !this.#reader.sleep();
    if (!this.#isReading) return;
    try {
      this.read();
    } finally {
      setImmediate(this.#poll);
    }
  };

  #wakeOther(): void {
    this.#end.wakeUps.postMessage(null);
  }
}
