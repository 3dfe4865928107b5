// The directives that keep definitions equal. Any peer on the bus could create a user, so the bus has to be protected for as long as
// one of them is on.

import type { Config } from '../../config/config.ts';
import { StartError } from '../../runtime/start-error.ts';
import type { LinkSecurity } from '../../security/link-security.ts';

export const SYNC_DIRECTIVES = ['cluster-sync-users', 'cluster-sync-functions'] as const;

/** Checks them now, and at each later change. @throws StartError */
export function checkSyncSettings(config: Config, security: LinkSecurity): void {
  const nameInUse = (): string | undefined => SYNC_DIRECTIVES.find((name) => config.isOn(name));
  const refusal = (): string | null => {
    const name = nameInUse();
    if (name === undefined) return null;
    if (!config.isOn('cluster-enabled')) return `${name} needs cluster-enabled yes`;
    if (security.isBusProtected) return null;
    return `${name} needs a protected bus: set slotmesh-secret-file or tls-cluster`;
  };
  const problem = refusal();
  if (problem !== null) throw new StartError(`${problem}.`);
  config.onChange(SYNC_DIRECTIVES, refusal);
  security.demandBusProtection(() => (nameInUse() === undefined ? null : `${nameInUse()} is yes`));
}
