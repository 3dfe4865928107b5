// What a script costs above the commands that it runs: in the process, from its bytes to its reply.

import { encodeCommand } from '@slotmesh/resp';
import { interleave, printTimes } from '../../../scripts/bench-kit.ts';
import { TestNode } from '../test/support/test-node.ts';
import { execute, session } from './support/client.ts';

const PIPELINE = 16;

const SCRIPTS: Readonly<Record<string, { readonly code: string; readonly args: string[] }>> = {
  'return 1': { code: 'return 1', args: ['0'] },
  'one GET': { code: "return redis.call('get', KEYS[1])", args: ['1', 'key'] },
  'one SET': { code: "return redis.call('set', KEYS[1], ARGV[1])", args: ['1', 'key', 'value'] },
  'ten INCR': {
    code: "for i = 1, 10 do redis.call('incr', KEYS[1]) end",
    args: ['1', 'number'],
  },
};

function chunksOf(count: number, command: readonly string[]): Uint8Array[] {
  const chunk = Buffer.concat(Array.from({ length: PIPELINE }, () => encodeCommand(command)));
  return Array.from({ length: Math.ceil(count / PIPELINE) }, () => chunk);
}

export async function run(options: { quick: boolean }): Promise<void> {
  const count = options.quick ? PIPELINE : 48_000;
  const node = new TestNode();
  const client = session();
  node.connect().run('SET', 'key', 'value');
  const commands = Object.entries(SCRIPTS).map(([name, { code, args }]) => {
    const sha = node.connect().run('SCRIPT', 'LOAD', code).slice(5, 45);
    return { name, command: ['EVALSHA', sha, ...args] };
  });
  const measured = await interleave({
    rounds: options.quick ? 1 : 9,
    cases: [{ name: 'GET without a script', command: ['GET', 'key'] }, ...commands].map(
      ({ name, command }) => {
        const input = chunksOf(count, command);
        const run = () => execute(node.processor, client, input);
        return { name, run, operations: count };
      },
    ),
  });
  printTimes('script', measured);
}
