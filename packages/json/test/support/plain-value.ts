import { json } from '../../src/index.ts';

export const { rdb } = json.types[0];

/** A value in one buffer. It shows small chunks, counts the bytes that pass, and spoils its views when they become invalid. */
export class PlainValue {
  bytes = Buffer.alloc(0);
  traffic = 0;
  #views = [];

  get length() {
    return this.bytes.length;
  }

  slice(start, end) {
    if (end > this.length) throw new RangeError(`${end} is outside`);
    this.traffic += end - start;
    return new Uint8Array(this.bytes.subarray(start, end));
  }

  chunkAt(at) {
    this.bytes.readUint8(at);
    this.#views.push(this.slice(at, Math.min(this.length, at - (at % 997) + 997)));
    return this.#views.at(-1);
  }

  getUint8(at) {
    this.traffic++;
    return this.bytes.readUint8(at);
  }

  getUint32(at) {
    this.traffic += 4;
    return this.bytes.readUint32LE(at);
  }

  setUint8(at, value) {
    this.spoilViews();
    this.bytes.writeUint8(value, at);
  }

  setUint32(at, value) {
    this.spoilViews();
    this.bytes.writeUint32LE(value, at);
  }

  splice(start, end, bytes) {
    this.spoilViews();
    this.traffic += end - start + bytes.length;
    this.bytes = Buffer.concat([this.bytes.subarray(0, start), bytes, this.bytes.subarray(end)]);
  }

  spoilViews() {
    for (const view of this.#views.splice(0)) view.fill(0xff);
  }
}

export function load(parts, version = 3) {
  const value = new PlainValue();
  for (const piece of rdb.load(parts, value, version)) {
    if (piece !== null) value.splice(value.length, value.length, piece);
  }
  return value;
}

export const stored = (text) => load([Buffer.from(text)]);

export function savedText(value) {
  const chunks = [];
  for (const part of rdb.save(value)) {
    value.spoilViews();
    if (part === null) continue;
    for (const chunk of part.chunks ?? [part]) {
      chunks.push(Buffer.from(chunk));
      value.spoilViews();
    }
    if (Buffer.concat(chunks).length !== part.length) throw new Error('wrong length');
  }
  return Buffer.concat(chunks).toString();
}

/** Runs a handler on the value, without a server. The value stays if the handler replaces or deletes the key. */
export function runOn(value, name, args, isReplayed = false) {
  const bytesOf = (word) => (Array.isArray(word) ? word.map(bytesOf) : Buffer.from(word));
  const key = {
    type: 'ReJSON-RL',
    read: () => value,
    edit: () => value,
    create: () => stored('0'),
    delete: () => true,
  };
  const named = Object.fromEntries(Object.entries(args).map(([id, word]) => [id, bytesOf(word)]));
  return json.commands
    .find((each) => each.name === name)
    .run({ key, ...named }, { protocol: 2, isReplayed });
}
