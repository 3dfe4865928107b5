// What a recommended setup promises beside the rules of durable writes and of `--join`.

export const RECOMMENDED_RULES: Readonly<Record<string, string>> = {
  S1: 'A node that returns never disturbs a shard that serves: no new epoch, no election, no error for a client',
  S2: 'After a power failure, the cluster serves within 3 seconds of the last load',
  S3: 'An intact copy of a store is not copied again',
  S4: 'A store that is taken back in time, as the manual says, has the restored data on all its nodes',
  S5: 'A node that has lost only its nodes.conf takes no slot, and serves no key',
  S6: 'A store keeps the keys that it was filled with, and each write that is acknowledged during an incident',
  S7: 'The proxy serves again after the faults, and while one node of a shard is away',
  S8: 'A command through the proxy gets no error if its shard returns with its data within `retry-seconds`',
  S9: 'A command through the proxy gets its true reply, and runs once. After an error it has run at most once',
  S10: 'A subscriber at the proxy gets each acknowledged message once and in order. Only a gap disconnects it',
  S11: 'All nodes end with the same users and settings. The latest change wins, and old flags undo nothing',
  S12: 'A rewind gives the data of its time, keeps clients out until then, continues after a kill, and can be undone',
  S13: 'An abandoned write does not take effect after a later write of its caller that is acknowledged',
  S14: 'In a long outage, a blocked client or a login is disconnected and gets no error. Workers then work again',
  S15: 'A script that ends within 10 seconds causes no failover. An endless one does, and only that script is blamed',
  S16: 'No flag or file brings a revoked password or user back at a node that has learned of the revocation',
  S17: 'A reset or a removed flag gives the value of the founding, and keeps the history',
  S18: 'A rewind that succeeds has given the data of its time or position. For an ambiguous time it lists the positions',
  S19: 'Two tools never mix their values. Their own keys go when they have succeeded, and never return',
  S20: 'A rewind without room changes nothing',
};
