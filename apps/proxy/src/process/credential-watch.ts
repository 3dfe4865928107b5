// Gives a running proxy the passwords and certificates that its files have now. Its other settings wait for SIGHUP.

import { fileVersion } from '@slotmesh/io/internal';
import type { RedisProxy } from '../proxy.ts';
import { type ProxySettings, SettingsError } from '../settings/settings.ts';

const INTERVAL_MS = 1000;

function stateOf(settings: ProxySettings): string {
  const { password, nodePassword, tlsKeyFilePass } = settings;
  const { tlsCertFile, tlsKeyFile, tlsCaCertFile, tlsCaCertDir } = settings;
  const { nodeCert, nodeKey, nodeCacert, nodeCacertdir } = settings;
  const ofClients = [tlsCertFile, tlsKeyFile, tlsCaCertFile, tlsCaCertDir];
  const paths = [...ofClients, nodeCert, nodeKey, nodeCacert, nodeCacertdir];
  const versions = paths.map((path) => path && fileVersion(path));
  return JSON.stringify([password, nodePassword, tlsKeyFilePass, versions]);
}

/** `read` gives the settings that are in force, with what their password files have now. */
export function watchCredentials(proxy: RedisProxy, read: () => ProxySettings): void {
  let loaded = stateOf(proxy.settings);
  let warned = '';
  const look = (): void => {
    try {
      const settings = read();
      const state = stateOf(settings);
      if (state !== loaded) proxy.reload(settings);
      loaded = state;
      warned = '';
    } catch (error) {
      if (!(error instanceof SettingsError)) throw error;
      if (error.message !== warned)
        proxy.log.warning(`Passwords and certificates stay as they are: ${error.message}`);
      warned = error.message;
    }
  };
  setInterval(look, INTERVAL_MS).unref();
}
