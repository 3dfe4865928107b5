/** `BAD_MANIFEST`: `position` is a line, counted from 1. `BAD_FORMAT`: it is a byte of the file, counted from 0. */
export type AofErrorCode = 'BAD_MANIFEST' | 'BAD_FORMAT';

/** A file does not have the format of a manifest, or of an append-only file. */
export class AofError extends Error {
  override readonly name = 'AofError';
  readonly code: AofErrorCode;
  readonly position: number;

  constructor(code: AofErrorCode, message: string, position: number) {
    super(message);
    this.code = code;
    this.position = position;
  }
}
