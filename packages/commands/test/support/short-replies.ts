// For commands that no installed server has, so that their tests spell the replies out.

import { expect } from 'vitest';
import type { TestClient } from './test-node.ts';

/** The values of a reply, without its structure. */
export const short = (reply: string): string =>
  reply
    .replace(/^[*$]-1/gm, 'nil')
    .replace(/^([*$]\d+\r\n|[:+])/gm, '')
    .replaceAll('\r\n', ' ')
    .trim();

/** Runs lines of the form `command; command => short reply of the last`. */
export function expectReplies(client: TestClient, lines: string): void {
  for (const line of lines.trim().split(/\s*\n\s*/)) {
    const [commands, expected] = line.split(' => ');
    const replies = commands.split('; ').map((command) => client.run(...command.split(' ')));
    expect(short(replies.at(-1)!), commands).toBe(expected);
  }
}
