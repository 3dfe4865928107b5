// The text of `slotmesh-cluster --help`.

import { CONNECTION_HELP } from '@slotmesh/connect';

export const USAGE: string = `Usage: slotmesh-cluster check ADDRESS [--replicas N]
       slotmesh-cluster create ADDRESS... [--replicas N]
       slotmesh-cluster add-node ADDRESS NEW [--replica | --replica-of NODE]
       slotmesh-cluster remove-node ADDRESS NODE
       slotmesh-cluster failover ADDRESS [NODE | --from NODE] [--force | --takeover]
       slotmesh-cluster durable ADDRESS on | off | accept-loss NODE
       slotmesh-cluster rebalance ADDRESS [--strategy NAME] [--weight NODE=N]... [--watch]
       slotmesh-cluster move ADDRESS --from NODE --to NODE --slots SLOTS
       slotmesh-cluster fix ADDRESS [--abandon-unreachable]
       slotmesh-cluster call ADDRESS [--only primaries|replicas] [--] COMMAND [ARGUMENT]...
       slotmesh-cluster backup ADDRESS DIRECTORY
       slotmesh-cluster restore ADDRESS DIRECTORY [--replace-keys]

Manages a running cluster of slotmesh, Redis or Valkey while clients use it. ADDRESS is host:port or the URL of
any node, and NEW that of an empty one. NODE is an address, a host with one node, a node id or the beginning of
one. SLOTS is a list such as '0-99 200'.

  check        shows the primaries, what is wrong, and what to do about it
  create       forms a cluster of empty nodes, with replicas on other hosts than their primaries
  add-node     adds a primary without slots, or a replica
  remove-node  moves the slots and replicas of a node to the others, resets it, and has the cluster forget it
  failover     promotes the replica NODE, or the one at ADDRESS
  durable      on: no failover loses an acknowledged write. accept-loss: a shard that is down, because no node
               has all such writes, continues with the data of NODE
  rebalance    moves slots so that every primary has its share
  move         moves slots from one primary to another
  fix          gives every slot one owner, and moves stray keys there
  call         sends a command to every node
  backup       saves a snapshot of each primary in a new directory
  restore      writes a backup into an empty cluster of any shape

Each command shows its plan. Those that change the cluster ask first, except call. After an interruption, run the
same command again.

check, create:
  --replicas N               per primary; check expects 1 and create makes 0 by default
add-node:
  --replica                  as a replica of the primary with the fewest
  --replica-of NODE          as a replica in the shard of this node
failover:
  --from NODE                promotes the most advanced replica of this primary
  --force                    without the primary; loses the writes that the replica has not received
  --takeover                 without the votes of the other primaries too
rebalance:
  --strategy NAME            even: the same number of slots for each primary
                             weighted: slots by weight
                             adaptive: keys and bytes by weight (default)
  --weight NODE=N            share of a primary, 1 by default; 0 empties it; may be repeated
  --threshold PERCENT        do nothing if every primary is this close to its share (default 2)
  --slots-max N              move at most this many slots
  --skip-empty               give nothing to primaries without slots
  --watch                    keep the cluster balanced until Ctrl-C
  --interval SECONDS         time between two measurements of --watch (default 60)
  --start-threshold PERCENT  --watch starts if a primary is this far from its share (default 10)
fix:
  --abandon-unreachable      treat primaries that do not answer as lost, with their keys
rebalance, move, fix, remove-node:
  --key-by-key               use no atomic migration; the next three options imply it
  --keys-per-migrate N       keys in one MIGRATE (default 10)
  --keys-per-second N        limit
  --slots-at-once N          slots that may be open at a time (default 64)
  --replace-keys             if two nodes have a key with different values, keep the one of the slot's owner
restore:
  --replace-keys             also into a cluster with keys; overwrites those that the backup has
all:
  --dry-run                  only show the plan
  --yes                      do not ask before the start
  --json                     one JSON object per line
  --time-limit SECONDS       stop after this time, as after Ctrl-C
connection; MIGRATE gets the same login:
${CONNECTION_HELP}
Ctrl-C stops after the current step or batch of keys, and leaves no slot open. A second Ctrl-C ends at once.

Exit codes: 0 done, 1 failed (check: a failure), 2 wrong command line, 3 stopped before the end, 4 check has
only warnings, 130 ended by a second Ctrl-C.
`;
