// What a line of input asks for: a command for the server, or one that the program runs itself.

import { type Address, formatAddress, OptionError, parseEndpoint } from '@slotmesh/connect';
import { helpText, wordsOf } from '@slotmesh/prompt';
import { wordAt } from './client.ts';

export type Line =
  | { readonly kind: 'empty' | 'quit' | 'clear' }
  | { readonly kind: 'wrong'; readonly reason: string }
  | { readonly kind: 'help'; readonly topic: readonly Uint8Array[] }
  | { readonly kind: 'connect'; readonly address: Address }
  | {
      readonly kind: 'command';
      readonly words: readonly Uint8Array[];
      readonly repetitions: number;
    };

export const OWN_COMMANDS: readonly string[] = ['help', 'connect', 'clear', 'quit', 'exit'];

const OWN_HELP = `COUNT COMMAND      repeats a command: 3 incr visits
connect HOST PORT  changes the server, and keeps the login
clear              clears the screen
quit, exit         ends the program, as Ctrl-D does`;

export function parseLine(text: string | Uint8Array): Line {
  const words = wordsOf(text);
  if (words === null) return wrong('a quote is not closed, or no space follows it');
  if (words.length === 0) return { kind: 'empty' };
  const [name, rest] = [wordAt(words, 0), words.slice(1)];
  if (name === 'quit' || name === 'exit') return { kind: 'quit' };
  if (name === 'clear') return { kind: 'clear' };
  if (name === 'help' || name === '?') return { kind: 'help', topic: rest };
  if (name === 'connect') return parseConnect(rest.map((word) => Buffer.from(word).toString()));
  if (!/^\d+$/.test(name) || rest.length === 0) return { kind: 'command', words, repetitions: 1 };
  if (Number(name) === 0) return wrong('a count must be at least 1');
  return { kind: 'command', words: rest, repetitions: Number(name) };
}

/** A URL is refused, because its login and its TLS would be ignored. */
function parseConnect([host, port, ...rest]: readonly string[]): Line {
  const usage = wrong('connect needs a host and a port: connect 127.0.0.1 7000');
  if (host === undefined || host.includes('://') || rest.length > 0) return usage;
  try {
    const text = port === undefined ? host : formatAddress({ host, port: Number(port) });
    return { kind: 'connect', address: parseEndpoint(text).address };
  } catch (error) {
    if (error instanceof OptionError) return usage;
    throw error;
  }
}

function wrong(reason: string): Line {
  return { kind: 'wrong', reason };
}

/** Null for an unknown topic. */
export function helpOf(topic: readonly Uint8Array[]): string | null {
  const isOwn = topic.length === 0 || OWN_COMMANDS.includes(wordAt(topic, 0));
  return isOwn ? `${helpText([])}\n${OWN_HELP}` : helpText(topic);
}
