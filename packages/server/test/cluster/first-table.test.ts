// What a server does with the nodes.conf that it finds at its start.

import { expect, it } from 'vitest';
import { LoneServer } from '../support/lone-server.ts';

const PATH = '/nodes.conf';

/** Runs commands on a new node, changes its file, and starts another server on its disk. */
function restart(commands: string, edit: (text: string) => string) {
  const first = LoneServer.running({ isCluster: true });
  const id = first.run(`${commands}\r\nCLUSTER SAVECONFIG\r\nCLUSTER MYID`).trim().slice(-40);
  first.hostTime.soon(() => first.server.kill(() => undefined));
  first.settle();
  first.files.disk.files.set(PATH, Buffer.from(edit(first.files.text(PATH) ?? '')));
  const second = new LoneServer({ isCluster: true, after: first });
  let refusal = '';
  second.start((error) => {
    refusal = error?.message ?? '';
  });
  second.time.advance(1000);
  return { id, second, refusal, log: second.lines.join('\n') };
}

it('uses an edited file, and logs that', () => {
  const { id, second, log } = restart('CLUSTER ADDSLOTS 5', (text) =>
    text.replace(' 5\n', ' 7-9\r\n'),
  );
  expect(second.run('CLUSTER NODES')).toMatch(new RegExp(`${id} .* 7-9\n`));
  expect(log).toContain('nodes.conf has been edited');
});

it('takes an empty file for a new node, unless the previous file shows a cluster', () => {
  expect(restart('PING', () => '').log).toContain('No cluster configuration found');
  expect(restart('CLUSTER ADDSLOTS 5', () => '').refusal).toContain(
    'the file is empty. To continue, copy /nodes.conf.bak over it (one save older), or delete it to start as a new node.',
  );
});

it('refuses a file that is cut, and names the ways out', () => {
  expect(restart('PING', (text) => text.slice(0, -9)).refusal).toContain(
    'the file is cut. To continue, correct the file, or copy /nodes.conf.bak over it',
  );
});
