// What the tests of this package share.

import { type Arguments, type CommandArgument, encodeCommand, type Reply } from '@slotmesh/resp';
import { bytesOf, textOf } from '../../../scripts/testing/bytes.ts';
import { askRaw } from '../../../scripts/testing/clients/raw-client.ts';
import { argumentsOf, repliesIn } from '../../../scripts/testing/resp.ts';

export { bytesOf, textOf };

/** The arguments of a command as a server decodes them. */
export const decoded = (...args: readonly CommandArgument[]): Arguments => argumentsOf(args);

/** The value of a complete reply. */
export const valueIn = (reply: string): Reply => repliesIn(bytesOf(reply))[0];

/** Sends a command. Returns its reply as text. */
export async function ask(port: number, ...args: readonly string[]): Promise<string> {
  return (await askRaw(port, encodeCommand(args)))[0];
}
