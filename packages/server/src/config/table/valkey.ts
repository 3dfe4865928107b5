// What Redis 7.2 and Valkey up to 9.1 added and Redis 7.0 does not know; none of it is written into a file unless it was
// there or differs from its standard value.

import { normalizeIp } from '@slotmesh/cluster-core';
import {
  SETTING_DEFAULTS as DEFAULTS,
  DEFAULT_COLLECTION_LIMITS as LIMITS,
} from '@slotmesh/commands/internal';
import { directive } from './directive.ts';
import {
  bool,
  choice,
  INT_MAX,
  integer,
  LONG_MAX,
  memory,
  only,
  text,
  textOrEmpty,
  UINT_MAX,
} from './kinds.ts';

const fixed = true;
const hidden = true;
const used = true;

const BYTE_ORDER = 'strings are compared by their bytes: only the locale C is possible';
const NO_GROUP = 'the socket gets the group of the process: start the node with that group';

/** Every PING has the zone. */
const ZONE_MAX = 255;

function zone(value: string): string | null {
  return value.length > ZONE_MAX ? `A zone must have at most ${ZONE_MAX} characters` : null;
}

function ipAddress(version: 4 | 6): (value: string) => string | null {
  return (value) => {
    const isValid = normalizeIp(value) !== null && value.includes(':') === (version === 6);
    return isValid || value === '' ? null : `Invalid IPv${version} address`;
  };
}

export const VALKEY_DIRECTIVES = [
  directive('availability-zone', textOrEmpty('', zone), { used }),
  directive('cluster-ping-interval', integer(0, 0, LONG_MAX), { hidden, used }),
  directive('cluster-message-gossip-perc', integer(10, 1, 100), { hidden, used }),
  directive('cluster-slot-stats-enabled', bool(DEFAULTS['cluster-slot-stats-enabled']), { used }),
  directive('cluster-manual-failover-timeout', integer(5_000, 1, INT_MAX), { used }),
  directive('cluster-announce-client-ipv4', text('', ipAddress(4)), { used }),
  directive('cluster-announce-client-ipv6', text('', ipAddress(6)), { used }),
  directive(
    'commandlog-request-larger-than',
    integer(DEFAULTS['commandlog-request-larger-than'], -1, LONG_MAX),
    { used },
  ),
  directive(
    'commandlog-large-request-max-len',
    integer(DEFAULTS['commandlog-large-request-max-len'], 0, LONG_MAX),
    { used },
  ),
  directive(
    'commandlog-reply-larger-than',
    integer(DEFAULTS['commandlog-reply-larger-than'], -1, LONG_MAX),
    { used },
  ),
  directive(
    'commandlog-large-reply-max-len',
    integer(DEFAULTS['commandlog-large-reply-max-len'], 0, LONG_MAX),
    { used },
  ),
  directive('active-defrag-cycle-us', integer(500, 0, 100_000)),
  directive('set-max-listpack-entries', integer(LIMITS.setMaxListpackEntries, 0, LONG_MAX), {
    used,
  }),
  directive('set-max-listpack-value', integer(LIMITS.setMaxListpackValue, 0, LONG_MAX), { used }),
  directive('max-new-connections-per-cycle', integer(10, 1, 1000)),
  directive('max-new-tls-connections-per-cycle', integer(1, 1, 1000), { used }),
  directive('prefetch-batch-max-size', integer(16, 0, 128)),
  directive('events-per-io-thread', integer(2, 0, INT_MAX), { hidden }),
  directive('io-threads-always-active', bool('no'), { hidden }),
  directive('min-io-threads-avoid-copy-reply', integer(7, 0, INT_MAX), { hidden }),
  directive('min-string-size-avoid-copy-reply', integer(16_384, 0, INT_MAX), { hidden }),
  directive('min-string-size-avoid-copy-reply-threaded', integer(65_536, 0, INT_MAX), { hidden }),
  directive('dual-channel-replication-enabled', bool('no')),
  directive('import-mode', bool(DEFAULTS['import-mode']), { used }),
  directive('rdb-version-check', choice('strict', ['strict', 'relaxed'])),
  directive('extended-redis-compatibility', bool('no')),
  directive('hide-user-data-from-log', bool('yes')),
  directive('log-format', choice('legacy', ['legacy', 'logfmt', 'json'])),
  directive('log-timestamp-format', choice('legacy', ['legacy', 'iso8601', 'milliseconds'])),
  directive(
    'locale-collate',
    only(textOrEmpty(''), BYTE_ORDER, ['C', 'POSIX', 'C.UTF-8', 'C.utf8']),
  ),
  directive('lua-enable-insecure-api', bool('no'), { alias: 'lua-enable-deprecated-api' }),
  directive('enable-debug-assert', bool('no'), { fixed, hidden, alias: 'debug-assert-enabled' }),
  directive('debug-context', text(), { hidden }),
  directive('unixsocketgroup', only(text(), NO_GROUP), { fixed }),
  directive(
    'client-default-resp',
    only(integer(2, 2, 3), 'connections start with RESP2: send HELLO 3'),
    { fixed, hidden },
  ),
  directive('req-res-logfile', text(), { fixed, hidden }),
  directive('rdma-port', only(integer(0, 0, 65_535), 'RDMA is not supported: use port'), { fixed }),
  directive('rdma-bind', text(), { fixed }),
  directive('rdma-rx-size', integer(1 << 20, 1 << 16, UINT_MAX), { fixed }),
  directive('cluster-announce-client-port', integer(0, 0, 65_535), { used }),
  directive('cluster-announce-client-tls-port', integer(0, 0, 65_535), { used }),
  directive('cluster-config-save-behavior', choice('sync', ['sync', 'best-effort'])),
  directive('cluster-databases', integer(1, 1, INT_MAX), { fixed, used }),
  directive(
    'cluster-slot-migration-log-max-len',
    integer(DEFAULTS['cluster-slot-migration-log-max-len'], 0, LONG_MAX),
    { used },
  ),
  directive('hash-seed', text(), { fixed, used }),
  directive('mptcp', bool('no'), { fixed }),
  directive('repl-mptcp', bool('no'), { fixed }),
  directive('slot-migration-max-failover-repl-bytes', memory(0, -1, LONG_MAX)),
  directive('tls-auth-clients-user', choice('off', ['CN', 'URI', 'off']), { used }),
  directive('tls-auto-reload-interval', integer(0, 0, INT_MAX), { used }),
  directive('rdma-completion-vector', integer(-1, -1, 1024), { fixed }),
];
