// The process of a local cluster's proxy. The launcher starts it, and learns from it which port the proxy has.

import { endWithParent, errorCode, reportToParent } from '@slotmesh/io';
import { type ProxySettings, RedisProxy } from '@slotmesh/proxy';

/** What the launcher hands over, as JSON in the only argument. */
export interface ProxyOrder {
  readonly settings: Partial<ProxySettings>;
  /** The first and the last port that may be used. */
  readonly ports: readonly [number, number];
}

/** Not in the argument, which the process list shows. */
const TOKENS = {
  restToken: (process.env.SLOTMESH_REST_TOKEN ?? '').trim(),
  restReadonlyToken: (process.env.SLOTMESH_REST_READONLY_TOKEN ?? '').trim(),
};

async function start({ settings, ports: [first, last] }: ProxyOrder): Promise<RedisProxy> {
  for (let port = first; ; port++) {
    try {
      return await RedisProxy.start({
        ...settings,
        ...(settings.restPort !== undefined && TOKENS),
        [settings.tlsCertFile ? 'tlsPort' : 'port']: port,
      });
    } catch (error) {
      if (errorCode(error) !== 'EADDRINUSE' || port === last) throw error;
    }
  }
}

try {
  const proxy = await start(JSON.parse(process.argv[2]));
  const stop = async (): Promise<void> => {
    await proxy.stop();
    process.exit();
  };
  process.once('SIGTERM', stop);
  endWithParent(stop);
  await reportToParent({ kind: 'ready', port: proxy.port });
} catch (error) {
  await reportToParent({ kind: 'failed', reason: (error as Error).message });
  process.exit(1);
}
