// The process, its connections, its log and its limits.

import { REDIS_VERSION } from '@slotmesh/commands';
import { SETTING_DEFAULTS as DEFAULTS } from '@slotmesh/commands/internal';
import { DEFAULT_WORK_MAX } from '@slotmesh/json/internal';
import { directive } from './directive.ts';
import {
  bool,
  choice,
  clamped,
  INT_MAX,
  integer,
  LONG_MAX,
  memory,
  memoryOrPercent,
  octal,
  only,
  text,
  textOrEmpty,
  UINT_MAX,
  wordList,
} from './kinds.ts';
import { bindAddresses, outputBufferLimits, shutdownFlags } from './special-kinds.ts';

const fixed = true;
const used = true;

/** Who may: nobody, everybody, or clients on this machine. */
const PERMISSION = choice('no', ['no', 'yes', 'local']);

/** Made of plain text and the variables that there are. */
function titleTemplate(value: string): string | null {
  const variables = /\{(title|listen-addr|server-mode|port|tls-port|unixsocket|config-file)\}/g;
  const rest = value.replaceAll(variables, '');
  if (value !== '' && !/[{}]/.test(rest)) return null;
  return 'template format is invalid or contains unknown variables';
}

/** Scripts see each part as one byte. Proxies and tools would expect other replies from a version before 7.2. */
function redisVersion(value: string): string | null {
  const parts = value.split('.').map((part) => Number(part) & 0xff);
  const [major, minor] = parts;
  const isValid = parts.length === 3 && parts.join('.') === value;
  if (isValid && (major > 7 || (major === 7 && minor >= 2))) return null;
  return 'argument must be a version from 7.2.0 on, with three numbers up to 255, such as 7.4.0';
}

const NO_MARKS = 'sockets cannot be marked: use bind-source-addr, or match the user of the process';

export const SERVER_DIRECTIVES = [
  directive('port', integer(6379, 0, 65_535), { used }),
  directive('bind', bindAddresses('* -::*'), { used }),
  directive('bind-source-addr', text(), { used }),
  directive('protected-mode', bool('yes'), { used }),
  directive('slotmesh-http-port', integer(0, 0, 65_535), { used }),
  directive('slotmesh-rest-port', integer(0, 0, 65_535), { fixed, used }),
  directive('slotmesh-rest-token', text(), { fixed, used }),
  directive('slotmesh-rest-readonly-token', text(), { fixed, used }),
  directive('slotmesh-rest-origins', text(), { fixed, used }),
  directive('slotmesh-rest-tls', bool('no'), { fixed, used }),
  directive('slotmesh-announced-version', text(REDIS_VERSION, redisVersion), { fixed, used }),
  directive('unixsocket', text(), { fixed, used }),
  directive('unixsocketperm', octal(0, 0o777n), { fixed, used }),
  directive('tcp-backlog', integer(511, 0, INT_MAX), { fixed, used }),
  directive('tcp-keepalive', integer(300, 0, INT_MAX), { used }),
  directive('timeout', integer(0, 0, INT_MAX), { used }),
  directive('socket-mark-id', only(integer(0, 0, UINT_MAX), NO_MARKS), { fixed }),
  directive('maxclients', integer(10_000, 1, UINT_MAX), { used }),
  directive(
    'client-output-buffer-limit',
    outputBufferLimits('normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60'),
    { used },
  ),
  directive(
    'client-query-buffer-limit',
    memory(DEFAULTS['client-query-buffer-limit'], 1 << 20, LONG_MAX),
    { used },
  ),
  directive('proto-max-bulk-len', memory(DEFAULTS['proto-max-bulk-len'], 1 << 20, LONG_MAX), {
    used,
  }),
  directive('maxmemory-clients', memoryOrPercent(DEFAULTS['maxmemory-clients']), { used }),

  directive('requirepass', text(), { used }),
  directive('slotmesh-password-file', text(), { fixed, used }),
  directive('slotmesh-password-env', text(), { fixed, used }),
  directive('aclfile', textOrEmpty(''), { fixed, used }),
  directive('slotmesh-requirepass-overrides-aclfile', bool('no'), { fixed, used }),
  directive('acllog-max-len', integer(DEFAULTS['acllog-max-len'], 0, LONG_MAX), { used }),
  directive('acl-pubsub-default', choice('resetchannels', ['allchannels', 'resetchannels']), {
    used,
  }),
  directive('enable-protected-configs', PERMISSION, { fixed, used }),
  directive('enable-debug-command', PERMISSION, { fixed, used }),
  directive('slotmesh-json', bool('yes'), { fixed, used }),
  directive('slotmesh-json-max-work', integer(DEFAULT_WORK_MAX, 0, LONG_MAX), { fixed, used }),
  directive('slotmesh-bloom', bool('yes'), { fixed, used }),
  directive('slotmesh-replica-modules', wordList(), { used }),
  directive('enable-module-command', PERMISSION, { fixed }),

  directive('daemonize', bool('no'), { fixed, used }),
  directive('supervised', choice('no', ['upstart', 'systemd', 'auto', 'no']), { fixed, used }),
  directive('pidfile', text(), { fixed, used }),
  directive('dir', textOrEmpty(''), { guarded: true, used, alwaysWritten: true }),
  directive('loglevel', choice('notice', ['debug', 'verbose', 'notice', 'warning']), { used }),
  directive('logfile', textOrEmpty(''), { fixed, used }),
  directive('syslog-enabled', bool('no'), { fixed }),
  directive('syslog-ident', textOrEmpty('redis'), { fixed }),
  directive(
    'syslog-facility',
    choice('local0', ['user', ...[0, 1, 2, 3, 4, 5, 6, 7].map((n) => `local${n}`)]),
    { fixed },
  ),
  directive('always-show-logo', bool('no'), { fixed, used }),
  directive('set-proc-title', bool('yes'), { fixed }),
  directive(
    'proc-title-template',
    textOrEmpty('{title} {listen-addr} {server-mode}', titleTemplate),
  ),
  directive('databases', integer(16, 1, INT_MAX), { fixed, used }),
  directive('hz', clamped(integer(10, 0, INT_MAX), 1, 500)),
  directive('dynamic-hz', bool('yes')),
  directive('shutdown-timeout', integer(10, 0, INT_MAX), { used }),
  directive('shutdown-on-sigint', shutdownFlags(), { used }),
  directive('shutdown-on-sigterm', shutdownFlags(), { used }),
  directive('crash-log-enabled', bool('yes')),
  directive('crash-memcheck-enabled', bool('yes')),
  directive('use-exit-on-panic', bool('no'), { hidden: true }),
  directive('watchdog-period', integer(0, 0, INT_MAX), { hidden: true }),
  directive('ignore-warnings', textOrEmpty('')),
  directive('disable-thp', bool('yes'), { fixed }),
  directive('jemalloc-bg-thread', bool('yes')),
  directive('io-threads', integer(1, 1, 256), { used }),
  directive('io-threads-do-reads', bool('no')),
  directive('server_cpulist', text(), { fixed, alias: 'server-cpulist' }),
  directive('bio_cpulist', text(), { fixed, alias: 'bio-cpulist' }),
  directive('aof_rewrite_cpulist', text(), { fixed, alias: 'aof-rewrite-cpulist' }),
  directive('bgsave_cpulist', text(), { fixed, alias: 'bgsave-cpulist' }),
  directive('slowlog-log-slower-than', integer(DEFAULTS['slowlog-log-slower-than'], -1, LONG_MAX), {
    used,
    alias: 'commandlog-execution-slower-than',
  }),
  directive('slowlog-max-len', integer(DEFAULTS['slowlog-max-len'], 0, LONG_MAX), {
    used,
    alias: 'commandlog-slow-execution-max-len',
  }),
  directive(
    'latency-monitor-threshold',
    integer(DEFAULTS['latency-monitor-threshold'], 0, LONG_MAX),
    { used },
  ),
  directive('latency-tracking', bool(DEFAULTS['latency-tracking']), { used }),
  directive('busy-reply-threshold', integer(DEFAULTS['busy-reply-threshold'], 0, LONG_MAX), {
    used,
    alias: 'lua-time-limit',
  }),
];
