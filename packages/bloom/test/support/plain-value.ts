import { CommandError, type WritableValue } from '@slotmesh/extension';

const BYTES_MAX = 1 << 20;
const CHUNK_BYTES = 50;

/** A value in one buffer, for tests that look at the stored bytes. */
export class PlainValue implements WritableValue {
  bytes: Buffer = Buffer.alloc(0);

  get length(): number {
    return this.bytes.length;
  }

  getUint8 = (at: number) => this.bytes.readUInt8(at);
  getUint32 = (at: number) => this.bytes.readUInt32LE(at);
  getFloat64 = (at: number) => this.bytes.readDoubleLE(at);
  setUint8 = (at: number, value: number) => this.bytes.writeUInt8(value, at);
  setUint32 = (at: number, value: number) => this.bytes.writeUInt32LE(value, at);
  setFloat64 = (at: number, value: number) => this.bytes.writeDoubleLE(value, at);
  slice = (start?: number, end?: number) => new Uint8Array(this.bytes.subarray(start, end));
  chunkAt = (at: number) => this.bytes.subarray(at, at + CHUNK_BYTES);

  splice(start: number, end: number, bytes: Uint8Array): void {
    this.bytes = Buffer.concat([this.bytes.subarray(0, start), bytes, this.bytes.subarray(end)]);
  }

  resize(length: number): void {
    if (length > BYTES_MAX) throw new CommandError('ERR too large');
    this.bytes = Buffer.concat([this.bytes], length);
  }
}
