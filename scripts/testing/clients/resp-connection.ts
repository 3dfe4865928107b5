// A plain RESP2 connection to one node, decoded by redis-parser: a judge that shares no code with the node it talks to.

import { createRequire } from 'node:module';
import { RespClient } from './resp-client.ts';

export { ConnectionLostError } from './resp-client.ts';

export type Command = readonly (string | number)[];

/** A reply: simple and bulk strings as text, null for the null replies. */
export type Reply = string | number | null | Reply[];

interface ParserOptions {
  returnReply(reply: Reply): void;
  returnError(error: Error): void;
  returnFatalError(error: Error): void;
}
interface ReplyParser {
  execute(chunk: Buffer): void;
}
const Parser = createRequire(import.meta.url)('redis-parser') as new (
  options: ParserOptions,
) => ReplyParser;

function encode(args: Command): string {
  const parts = args.map((arg) => {
    const text = String(arg);
    return `$${Buffer.byteLength(text)}\r\n${text}\r\n`;
  });
  return `*${args.length}\r\n${parts.join('')}`;
}

/** Replies that no command waits for are dropped. */
export class RespConnection extends RespClient<Reply | Error> {
  readonly #parser = new Parser({
    returnReply: (reply) => this.isAwaited && this.deliver(reply),
    returnError: (error) => this.isAwaited && this.deliver(error),
    returnFatalError: (error) => this.fail(error),
  });

  /** Sends one command. Rejects with the server's error, its text being the message. */
  async call(...args: Command): Promise<Reply> {
    return succeeded(await this.write(encode(args)).next());
  }

  async text(...args: Command): Promise<string> {
    return String(await this.call(...args));
  }

  /**
   * Sends commands in one write, so that a server executes them one after the other. An error of the server is a value
   * among the replies, and so is a ConnectionLostError where a reply did not come.
   */
  callAll(commands: readonly Command[]): Promise<(Reply | Error)[]> {
    return this.exchange(commands.map(encode).join(''), commands.length);
  }

  /** The same for `count` commands that are encoded already. */
  exchange(commands: string | Uint8Array, count: number): Promise<(Reply | Error)[]> {
    this.write(commands);
    return Promise.all(
      Array.from({ length: count }, () => this.next().catch((error: Error) => error)),
    );
  }

  /** Like `callAll`, but rejects with the first error. */
  async pipeline(commands: readonly Command[]): Promise<Reply[]> {
    return (await this.callAll(commands)).map(succeeded);
  }

  protected decode(chunk: Buffer): void {
    this.#parser.execute(chunk);
  }
}

/** The reply of the server on a port to one command, as text. */
export function ask(port: number, ...args: Command): Promise<string> {
  return RespConnection.with(port, (connection) => connection.text(...args));
}

function succeeded(reply: Reply | Error): Reply {
  if (reply instanceof Error) throw reply;
  return reply;
}
