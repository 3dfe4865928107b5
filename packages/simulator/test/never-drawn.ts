/** The names of the directives that no seed draws, by the reason. */
export const NEVER_DRAWN: Readonly<Record<string, string>> = {
  'The Node.js host implements them, and the simulator replaces that host.': `bind bind-source-addr unixsocket unixsocketperm
    slotmesh-rest-port slotmesh-rest-token slotmesh-rest-readonly-token slotmesh-rest-origins slotmesh-rest-tls
    slotmesh-http-port daemonize supervised pidfile logfile io-threads`,
  'The simulated network has no certificates. `--secret on` covers protected links.': `tls-port tls-cluster tls-replication
    tls-auth-clients tls-auth-clients-user tls-prefer-server-ciphers tls-session-caching tls-session-cache-timeout tls-cert-file
    tls-key-file tls-key-file-pass tls-client-cert-file tls-client-key-file tls-client-key-file-pass tls-dh-params-file
    tls-ca-cert-file tls-ca-cert-dir tls-protocols tls-ciphers tls-ciphersuites tls-expected-peer-name tls-auto-reload-interval
    max-new-tls-connections-per-cycle cluster-announce-tls-port cluster-bus-port-protected-mode slotmesh-secret-file`,
  'The world assigns addresses and roles, and translates no address.': `port protected-mode cluster-enabled cluster-port replicaof
    cluster-announce-ip cluster-announce-port cluster-announce-bus-port`,
  'Faults and judges find the files by their default names.': `dir dbfilename appendfilename appenddirname cluster-config-file`,
  'A node does not start without its ACL file, and faults delete files.': `aclfile slotmesh-requirepass-overrides-aclfile`,
  'The runs with `join` set them.':
    'slotmesh-join slotmesh-shards slotmesh-replicas slotmesh-durable slotmesh-join-patience',
  'They only choose the defaults of other directives.': 'slotmesh-preset slotmesh-memory-limit',
  'The world has no such source.': 'slotmesh-password-file slotmesh-password-env',
  'The simulated disks do not say how full they are.': 'slotmesh-aof-history-disk-percent',
  'Only a cache may lose its data.': 'slotmesh-disposable slotmesh-durable-eviction',
  'The runs with `import` set the port, and their clients expect the defaults of the others.':
    'slotmesh-sentinel-port slotmesh-sentinel-name slotmesh-sentinel-announce-port slotmesh-sentinel-tls',
  'Rule W1 reads the files that a bound would remove.': 'slotmesh-lost-writes-max-size',
  'The workload needs these extensions.': 'slotmesh-json slotmesh-bloom',
  'No path of the workload comes near this limit.': 'slotmesh-json-max-work',
  'The invariants expect an RDB file to be loaded at the moment of the start.': 'key-load-delay',
  'They are hidden, and have no effect.': `debug-context enable-debug-assert events-per-io-thread io-threads-always-active
    loading-process-events-interval-bytes min-io-threads-avoid-copy-reply min-string-size-avoid-copy-reply
    min-string-size-avoid-copy-reply-threaded req-res-logfile use-exit-on-panic watchdog-period`,
  'The server refuses other values than the default.': `socket-mark-id locale-collate unixsocketgroup client-default-resp rdma-port
    bf-error-rate bf-expansion-factor bf-initial-size`,
};
