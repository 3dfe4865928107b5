// When a run may set each directive of the server's table. A test fails for a directive that is neither drawn nor in test/never-drawn.ts.
// The options of a run set further ones: see world/directives.ts.

import { Config, type Directive, DirectiveError, findDirective } from '@slotmesh/server';

/** The values to choose from, by the name of the directive. */
export type Choices = ReadonlyMap<string, readonly string[]>;

/** Tiny limits, and a text that a file has to quote. */
const CANDIDATES = ['0', '1', '2', '7', '100', 'a "b" \\ #c\n'];

/** The candidates that a directive accepts. Its refusals name more of them: its bounds, or its choices. */
function valuesOf({ kind, standard }: Directive): string[] {
  const values = new Set(['-7', ...CANDIDATES]);
  const accepted = [standard];
  for (const value of values) {
    try {
      accepted.push(kind.parse([value], standard, null));
    } catch (error) {
      if (!(error instanceof DirectiveError)) throw error;
      for (const word of error.message.match(/[\w-]+/g) ?? []) values.add(word);
    }
  }
  return [...new Set(accepted)];
}

/** `name=a|b` has these values, with a comma for a space. A bare name has those of {@link valuesOf}. */
function choices(rows: string): Choices {
  return new Map(
    rows.split(/\s+/).map((row) => {
      const [name, values] = row.replaceAll(',', ' ').split('=');
      return [name, values?.split('|') ?? valuesOf(findDirective(name) as Directive)];
    }),
  );
}

const WITHOUT_EFFECT = [...new Config().entries()].flatMap(([name]) => {
  const directive = findDirective(name);
  return directive?.name === name && !directive.used && !directive.kind.refusal ? name : [];
});

/** Replies depend on these, so all nodes and the model of the clients have the same values throughout. */
export const SHARED: Choices = choices(`hash-max-listpack-entries hash-max-listpack-value
  zset-max-listpack-entries zset-max-listpack-value set-max-intset-entries set-max-listpack-entries set-max-listpack-value
  list-max-listpack-size hll-sparse-max-bytes stream-node-max-bytes stream-node-max-entries`);

/** Drawn at the start. Unless they are immutable, CONFIG SET changes them at single nodes during the faults. */
export const ANY_TIME: Choices = choices(`tcp-backlog tcp-keepalive loglevel always-show-logo
  slotmesh-announced-version=7.4.0|8.0.0
  databases=1|16 enable-protected-configs enable-debug-command acllog-max-len acl-pubsub-default hash-seed
  client-query-buffer-limit proto-max-bulk-len maxmemory-clients=0|64mb maxmemory=0|1gb|1gb maxmemory-samples lfu-log-factor
  lfu-decay-time lazyfree-lazy-eviction lazyfree-lazy-expire lazyfree-lazy-server-del tracking-table-max-keys
  notify-keyspace-events=|KEA|Exm slowlog-log-slower-than slowlog-max-len slowlog-entry-max-argc slowlog-entry-max-string-len
  commandlog-request-larger-than commandlog-large-request-max-len commandlog-reply-larger-than commandlog-large-reply-max-len
  latency-monitor-threshold latency-tracking latency-tracking-info-percentiles=|0,99.99 availability-zone=|east|west
  cluster-announce-hostname=|node.example cluster-announce-human-nodename=|node cluster-announce-machine=|m1|m2 cluster-slot-stats-enabled
  cluster-slot-migration-log-max-len cluster-link-sendbuf-limit=0|1mb cluster-message-gossip-perc=10|50|100 slotmesh-short-messages
  slotmesh-slot-migration-rate=0|100000 replica-priority replica-announced repl-diskless-sync-max-replicas
  propagation-error-behavior rdbcompression rdbchecksum auto-aof-rewrite-percentage auto-aof-rewrite-min-size=2000|20000
  aof-use-rdb-preamble aof-timestamp-enabled slotmesh-aof-history-seconds=0|1 shutdown-on-sigint shutdown-on-sigterm
  ${WITHOUT_EFFECT.join(' ')} oom-score-adj-values=1,2,3`);

/** These refuse clients, give up data, or change times that the judges rely on. So they are set only before the last restart. */
export const AT_THE_END: Choices = choices(`requirepass masteruser masterauth timeout
  maxclients=100|5000 maxmemory-policy import-mode replica-read-only replica-ignore-maxmemory replica-serve-stale-data
  replica-ignore-disk-write-errors min-replicas-max-lag stop-writes-on-bgsave-error no-appendfsync-on-rewrite aof-load-truncated
  aof-load-corrupt-tail-max-size aof-disable-auto-gc rdb-key-save-delay=0|100 cluster-replica-no-failover
  cluster-allow-reads-when-down cluster-allow-pubsubshard-when-down cluster-preferred-endpoint-type cluster-ping-interval=0|100
  slotmesh-rejoin-delay-min-ms=500|700 slotmesh-rejoin-delay-max-ms=5000|7000 slotmesh-recovery-silence
  cluster-announce-client-ipv4=192.0.2.1 cluster-announce-client-ipv6=2001:db8::1 cluster-announce-client-port
  cluster-announce-client-tls-port replica-announce-ip=192.0.2.1 replica-announce-port slotmesh-replica-modules=bf`);
