// What Redis 7.2 to 8.8 added and neither Redis 7.0 nor Valkey knows; none of it is written into a file unless it was there or differs
// from its standard value.

import { SETTING_DEFAULTS as DEFAULTS } from '@slotmesh/commands/internal';
import { directive } from './directive.ts';
import { bool, fraction, INT_MAX, integer, LONG_MAX, memory, only } from './kinds.ts';

const used = true;
const SAME_FILTERS =
  'BF.ADD must create the same filter on every node: give other settings to BF.RESERVE or BF.INSERT';

export const NEWER_REDIS_DIRECTIVES = [
  directive('slowlog-entry-max-argc', integer(DEFAULTS['slowlog-entry-max-argc'], 2, INT_MAX), {
    used,
  }),
  directive(
    'slowlog-entry-max-string-len',
    integer(DEFAULTS['slowlog-entry-max-string-len'], 1, LONG_MAX),
    { used },
  ),
  directive('aof-load-corrupt-tail-max-size', integer(0, 0, LONG_MAX), { used: true }),
  directive('array-slice-size', integer(4096, 256, 65_536)),
  directive('array-sparse-kmax', integer(10, 0, 256)),
  directive('array-sparse-kmin', integer(5, 0, 256)),
  directive('bf-error-rate', only(fraction(0.01), SAME_FILTERS)),
  directive('bf-expansion-factor', only(integer(2, 0, 32_768), SAME_FILTERS)),
  directive('bf-initial-size', only(integer(100, 1, 2 ** 30), SAME_FILTERS)),
  directive('cluster-compatibility-sample-ratio', integer(0, 0, 100)),
  directive('cluster-slot-migration-handoff-max-lag-bytes', memory(1 << 20, 0, LONG_MAX)),
  directive('cluster-slot-migration-write-pause-timeout', integer(10_000, 0, LONG_MAX)),
  directive('key-memory-histograms', bool('no')),
  directive('lookahead', integer(16, 1, INT_MAX)),
  directive('replica-full-sync-buffer-limit', memory(0, 0, LONG_MAX)),
  directive('stream-idmp-duration', integer(100, 1, 86_400)),
  directive('stream-idmp-maxsize', integer(100, 1, 10_000)),
  directive('vset-force-single-threaded-execution', bool('no')),
];
