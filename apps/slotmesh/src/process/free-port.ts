// A server whose user has not chosen a port starts also if the usual one is taken.

import { readFileSync } from 'node:fs';
import { nextFreePort } from '../ports.ts';

/** `-` reads more options from standard input. With `--join`, other nodes rely on the port. */
const MAY_CHOOSE_PORT = /^--(port|include|(slotmesh-)?join)([\s=]|$)|^-$/i;
const STARTS_NOTHING = /^(-h|--help|--version|--print-config)$/;

/** The arguments of a server, with the next free port if its own is taken and the user has not chosen one. */
export async function withFreePort(
  args: readonly string[],
  usual: number,
): Promise<readonly string[]> {
  if (isPortChosen(args) || args.some((arg) => STARTS_NOTHING.test(arg))) return args;
  const port = await nextFreePort(usual);
  if (port === usual) return args;
  process.stderr.write(
    `Port ${usual} is taken, so this server uses ${port}: redis-cli -p ${port}\n`,
  );
  return [...args, '--port', String(port)];
}

/** Whether the options or the configuration file have a port, or may have one in a place that is not looked at. */
function isPortChosen(args: readonly string[]): boolean {
  if (args.some((arg) => MAY_CHOOSE_PORT.test(arg))) return true;
  const [file = '-'] = args;
  return !file.startsWith('-') && /^\s*(port|include|slotmesh-join)\s/im.test(readText(file));
}

/** '' if the file cannot be read: the server says why. */
function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
