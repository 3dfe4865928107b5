// What an attached process and the holder of a shared folder say to each other. The first byte of a connection names its kind.
// A stream then carries RESP. The one connection for calls carries a line of JSON for each message.
// Processes of different releases may meet here, so a message may only gain optional fields.

import type { Socket } from 'node:net';
import { CommandError } from '../../in-process/command-error.ts';
import { DatabaseError, type DatabaseErrorCode } from '../errors.ts';
import type { Directives, Wishes } from '../options.ts';
import type { ConnectionKind } from '../store.ts';

/** In lower case, the stream begins with a broken WATCH. Releases up to 0.5.0 close such a stream. */
export const FIRST_BYTES = { calls: 'C', trusted: 'T', port: 'P' } as const;

/** What the next holder needs to run the same database. */
export interface Settings {
  readonly directives: Directives;
  /** The ports that openers have chosen. */
  readonly ports: readonly number[];
  readonly closeMsMax: number;
}

export type Request =
  | { readonly type: 'join'; readonly extensionNames: readonly string[] }
  | { readonly type: 'adopt'; readonly wishes: Wishes }
  | { readonly type: 'listen'; readonly port: number }
  | { readonly type: 'close'; readonly connection: number }
  | {
      readonly type: 'call';
      /** Opened by its first call. */
      readonly connection: number;
      readonly kind: ConnectionKind;
      readonly method: 'call' | 'callBuffer';
      readonly command: unknown;
    }
  /** Only for a holder that has answered `join` with {@link SERVES_UPSTASH}. */
  | {
      readonly type: 'upstash';
      readonly connection: number;
      readonly kind: ConnectionKind;
      readonly commands: readonly (readonly string[])[];
    };

/** Holders up to 0.6.0 answer `join` with nothing. */
export const SERVES_UPSTASH = 'upstash';

/** Numbered from 1, in the order of sending. */
export type NumberedRequest = Request & { readonly id: number };

export type Notice =
  | { readonly type: 'reply' | 'error'; readonly id: number; readonly value: unknown }
  | { readonly type: 'settings'; readonly settings: Settings }
  /** The holder's last message. Unanswered requests after `uncertainUpTo` have not run. With `areStreamsAnswered`, nor have those of streams. */
  | {
      readonly type: 'left';
      readonly uncertainUpTo: number;
      readonly areStreamsAnswered?: boolean;
    };

/** A command, a reply or an error, as a value that JSON has. */
export function pack(value: unknown): unknown {
  if (typeof value === 'bigint') return { bigint: String(value) };
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(pack);
  if (ArrayBuffer.isView(value)) {
    return {
      bytes: Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('base64'),
    };
  }
  const { name, code, message } = value as CommandError;
  return { name, code, message };
}

export function unpack(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(unpack);
  const { bigint, bytes, name, code, message } = value as Record<string, string>;
  if (bigint !== undefined) return BigInt(bigint);
  if (bytes !== undefined) return Buffer.from(bytes, 'base64');
  if (name === 'CommandError') return new CommandError(code, message);
  if (name === 'DatabaseError') return new DatabaseError(code as DatabaseErrorCode, message);
  return Object.assign(new Error(message), { code });
}

/** Throws a RangeError for a message that is too long for a string. */
export function lineOf(message: NumberedRequest | Notice): string {
  return `${JSON.stringify(message)}\n`;
}

/** A line that `take` cannot use costs the connection. */
export function readMessages<Message>(socket: Socket, take: (message: Message) => void): void {
  let begun = '';
  socket.setEncoding('utf8').on('data', (text: string) => {
    try {
      const lines = text.split('\n');
      lines[0] = begun + lines[0];
      begun = lines.pop() as string;
      for (const line of lines) take(JSON.parse(line));
    } catch {
      socket.destroy();
    }
  });
}
