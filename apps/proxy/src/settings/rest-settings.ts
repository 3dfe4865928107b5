// The settings for Upstash's HTTP protocol.

import { numberOf, oneOf, type Row, SettingsError } from './row.ts';

/** The port for `@upstash/redis` and other clients of Upstash's HTTP protocol. */
export interface ProxyRestSettings {
  /** 0 takes any free one. Without it there is none. */
  readonly restPort?: number;
  /** Has the rights of `nodeUser`. */
  readonly restToken?: string;
  readonly restReadonlyToken?: string;
  /** The origins whose web pages are served. Default: none. */
  readonly restOrigins?: readonly string[];
  /** HTTPS, with the settings of `tlsPort`. */
  readonly restTls?: boolean;
  /** Whether a write is sent once more if the proxy cannot learn whether a failed node has run it. It may then run twice. Default: false. */
  readonly restRepeatWrites?: boolean;
}

export const REST_ROWS: readonly Row<ProxyRestSettings>[] = [
  {
    name: 'rest-port',
    value: 'N',
    help: "port for Upstash's HTTP protocol (none)",
    read: (text, name) => ({ restPort: numberOf(name, text, 0, 65_535) }),
  },
  {
    name: 'rest-token',
    value: 'TEXT',
    help: 'its token (SLOTMESH_REST_TOKEN)',
    read: (text) => ({ restToken: text }),
  },
  {
    name: 'rest-readonly-token',
    value: 'TEXT',
    help: 'its token for reads (SLOTMESH_REST_READONLY_TOKEN)',
    read: (text) => ({ restReadonlyToken: text }),
  },
  {
    name: 'rest-origins',
    value: 'URL,...',
    help: 'origins of the web pages that may use it (none)',
    read: (text) => ({ restOrigins: text.match(/[^\s,]+/g) ?? [] }),
  },
  {
    name: 'rest-tls',
    value: 'yes|no',
    help: 'HTTPS, with the settings of --tls-port (no)',
    read: (text, name) => ({ restTls: oneOf(name, text, ['yes', 'no']) === 'yes' }),
  },
  {
    name: 'rest-repeat-writes',
    value: 'yes|no',
    help: 'repeat a write whose node has failed, although it may have run (no)',
    read: (text, name) => ({ restRepeatWrites: oneOf(name, text, ['yes', 'no']) === 'yes' }),
  },
];

export function restTokensOf(environment: NodeJS.ProcessEnv): ProxyRestSettings {
  return {
    restToken: (environment.SLOTMESH_REST_TOKEN ?? '').trim(),
    restReadonlyToken: (environment.SLOTMESH_REST_READONLY_TOKEN ?? '').trim(),
  };
}

/** @throws SettingsError */
export function checkRestSettings(
  settings: ProxyRestSettings & { readonly tlsPort?: number; readonly reads: string },
): void {
  if (settings.restPort === undefined) {
    if (
      Object.entries(settings).some(
        ([name, value]) => name.startsWith('rest') && value !== undefined,
      )
    )
      throw new SettingsError('the other rest- settings need rest-port');
    return;
  }
  if (!settings.restToken)
    throw new SettingsError('rest-port needs rest-token, or the variable SLOTMESH_REST_TOKEN');
  if (settings.restTls && settings.tlsPort === undefined)
    throw new SettingsError('rest-tls needs tls-port');
  if (settings.reads !== 'primary')
    throw new SettingsError(
      'rest-port needs reads primary, because its clients expect to read their own writes',
    );
}
