/** The mode in which a cluster stays one shard, and serves commands across slots: docs/single-shard.md. */
export interface SingleShardPort {
  /** Whether commands may cross slots now. No slot may move then. */
  readonly isOn: boolean;
  /** Whether the node has the databases of the mode: from the moment that the mode is wanted, and also after its end. */
  readonly hasDatabases: boolean;
  /** CLUSTER SINGLE-SHARD. Returns why it is refused, or null. */
  order(isOn: boolean): string | null;
}

/** Why slots may not move, without the code of the error. */
export const STAYS_ONE_SHARD =
  "This cluster is a single shard, so its slots cannot move. End that mode first: 'slotmesh single-shard ADDR off'";
