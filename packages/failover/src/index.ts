/**
 * `Failover` is the machine. `step` handles a message, a tick, or an event of gossip. `settle` ends a batch: it carries on with
 * elections and tells replication what to do, by the effects `follow`, `promote`, `pauseWrites`, `resumeWrites` and
 * `emptyData`. The machine asks for the state of replication by the read-only `FailoverFacts`. `@slotmesh/cluster-core` joins
 * it with gossip, which carries out `tell`, `announce` and `changed`.
 *
 * ## Differences from Redis 7.0
 *
 * The wire format is the same.
 *
 * **Votes**
 *
 * | what this package does | why | option |
 * |---|---|---|
 * | counts votes as a set of voters, for one election | a vote that arrives twice or late must not count twice | – |
 * | does not vote within 1.02 node timeouts after this voter answered a PING of the primary, or was started, unless the primary hands over | the primary may take writes because of that answer | `lease` |
 * | keeps a request that arrives before the news of the failure, or before that time is over, and answers it while the candidate can still use the vote | a refused replica asks again only after four node timeouts; with `valkey9` the best replica asks before all nodes know of the failure | `lease`, or `electionStrategy: 'valkey9'` |
 * | marks answers to a primary after voting against it, while the vote can be used; the marked answers do not extend its lease | the same, from the other side | `lease` |
 * | does not vote after its own election until the primary that it replaced follows it, or enough other voters know of the election | the replaced primary may still vote, and two parts of a cut network could both have a majority | `lease` |
 * | votes again for the same candidate at any time; the pause of two node timeouts is for other replicas of the primary | one replica cannot win against itself, and a failover may follow another at once | – |
 * | votes in an epoch that it has passed within two node timeouts without a vote in it, unless a later request is about the same primary | the requests of several shards arrive in any order | `tellsEpochs` of the parts |
 * | without its vote history, votes only in epochs after the greatest one that a majority knows | a voter must not vote twice in an epoch because a file was lost | – |
 *
 * **Candidates**
 *
 * | what this package does | why | option |
 * |---|---|---|
 * | never elects a replica automatically if it has no key of its primary's slots and was never synchronized, whatever `replicaValidityFactor` is | all other copies would be discarded for an empty one | – |
 * | elects a replica that has only the data of its files, two node timeouts after its primary has failed | in Redis a shard stays down if all its nodes restart and the primary does not return | – |
 * | never elects a replica that is loading data | incomplete data would win | – |
 * | measures the age of a replica's data at the failure of its primary | Redis also counts the time after it, and a shard stays down if no replica could be elected for a while | – |
 * | keeps the age of its data when it follows another primary of its shard (as Valkey does) | that primary may fail before the replica has reached it | – |
 * | starts an election only if this node or a voter finds that the primary has failed, not because of a FAIL message alone | one confused node must not start elections everywhere | – |
 * | replaces a primary that has reported itself as failed, because it has no data, at once; the age of the replica's data does not matter, and the primary may vote for its replica | there may be no majority without it | – |
 * | while several primaries are failing, skips to an epoch that only its shard uses; with `lease`, only if all reachable voters have it | candidates of different shards would split the votes of one epoch | – |
 * | draws the random part of its delay from a range that no other replica of its shard has | voters that are split between two replicas elect neither for two node timeouts | `electionStrategy: 'redis'` |
 * | stands again half a second after another shard has asked in its epoch, or has won that or a later one; each collision doubles the wait after the next | Redis waits four node timeouts, although no vote can come | – |
 * | drops an election that was won if the primary has a greater config epoch by then | its slots would have no owner | – |
 * | tells other nodes that it sees its primary as failed, as Valkey 9 does | Valkey's best replica does not have to wait then | – |
 * | `electionStrategy: 'valkey9'` uses the delays of Valkey 9 instead of Redis's | | itself |
 * | ranks and delays replicas by a strategy of your own, an `ElectionPolicy` | for example, to prefer a zone | `electionPolicy` |
 *
 * **Operators and roles**
 *
 * | what this package does | why | option |
 * |---|---|---|
 * | a manual failover starts a new election at once | Redis waits for the retry of a failed one | – |
 * | a primary announces its final offset one tick after it has paused writes | no write is in progress then | – |
 * | a primary that shuts down can invite a replica to start a manual failover | Valkey's order in the replication stream can be read late | – |
 * | TAKEOVER leaves room for primaries that share a config epoch and will take new ones | they would get the slots back | – |
 * | a replica whose primary failed without slots, and a primary without slots that was replaced, follow the primary with their shard id | they would wait for an operator | – |
 *
 * @packageDocumentation
 */

export type {
  Candidate,
  ElectionPolicy,
  ElectionStrategy,
  FailoverEffect,
  FailoverFacts,
  FailoverInput,
  FailoverMessageKind,
  FailoverMode,
  FailoverNotice,
  FailoverObstacle,
  FailoverOptions,
  Rank,
  RoleEffect,
  VoteRefusal,
} from './contract.ts';
export { factsWithoutData, failoverDefaults } from './defaults.ts';
export { PublicFailover as Failover } from './deprecated/failover.ts';
export type { FailoverParts } from './failover.ts';
export { electionDelayMs, electionPresets, rankOf } from './rank.ts';
export { decideVote, type VoteRequest, type VoterTimes } from './vote-decision.ts';
