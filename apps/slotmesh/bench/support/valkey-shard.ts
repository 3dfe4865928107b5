// The peer of the recommended setups: a Valkey 9.1 with a password and two replicas.

import { until } from '../../../../scripts/testing/eventually.ts';
import { VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';
import { PASSWORD } from '../../test/support/recommended-setup.ts';

/** Adds the servers to `peers`, the primary first, so that the caller can end them after a failed start too. */
export async function startValkey(peers: ServerProcess[], hasFile: boolean): Promise<void> {
  const flags = [
    '--cluster-enabled',
    'no',
    '--repl-diskless-sync-delay',
    '0',
    '--masterauth',
    PASSWORD,
  ];
  if (hasFile) flags.push('--appendonly', 'yes', '--appendfsync', 'always');
  for (let i = 0; i < 3; i++) peers.push(await ServerProcess.start(VALKEY_9, flags));
  const [primary, ...replicas] = peers;
  await primary.call('CONFIG', 'SET', 'requirepass', PASSWORD);
  for (const replica of replicas) {
    await replica.call('REPLICAOF', '127.0.0.1', primary.port);
    await until('the replica follows', async () =>
      (await replica.text('INFO', 'replication')).includes('link_status:up'),
    );
  }
}
