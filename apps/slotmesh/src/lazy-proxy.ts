// `RedisProxy` without its code, which the first start loads. A program that only opens a database would otherwise spend most of
// its import on the proxy.

import type * as proxy from '@slotmesh/proxy';

let loaded: typeof proxy.RedisProxy | null = null;

// biome-ignore lint/complexity/noStaticOnlyClass: it stands for a class, also in `instanceof`.
const LazyProxy = class RedisProxy {
  static async start(settings: Partial<proxy.ProxySettings>): Promise<proxy.RedisProxy> {
    loaded ??= (await import('@slotmesh/proxy')).RedisProxy;
    return loaded.start(settings);
  }

  static [Symbol.hasInstance](value: unknown): boolean {
    return loaded !== null && value instanceof loaded;
  }
};

/** A running proxy. Several may run in one process. */
export type RedisProxy = proxy.RedisProxy;
/** Starts proxies: see `RedisProxy.start`. */
export const RedisProxy: typeof proxy.RedisProxy = LazyProxy as unknown as typeof proxy.RedisProxy;
