// The text of `slotmesh-cluster --help`.

import { CONNECTION_HELP } from '@slotmesh/connect';

export const USAGE: string = `Usage: slotmesh-cluster check ADDRESS
       slotmesh-cluster rebalance ADDRESS [--strategy NAME] [--weight NODE=N]...
       slotmesh-cluster move ADDRESS --from NODE --to NODE --slots SLOTS
       slotmesh-cluster fix ADDRESS [--abandon-unreachable]

Moves slots of a running cluster of slotmesh, Redis or Valkey while clients use it. ADDRESS is host:port or the
URL of any node. NODE is host:port, a node id or the beginning of one. SLOTS is a list such as '0-99 200'.

  check      shows the primaries, and what is wrong with the cluster
  rebalance  moves slots so that every primary has its share
  move       moves slots from one primary to another
  fix        gives every slot one owner, and moves stray keys there

Each command that moves slots first finishes what an interrupted one has left open.

rebalance:
  --strategy NAME        even: the same number of slots for each primary
                         weighted: slots by weight
                         adaptive: keys and bytes by weight (default)
  --weight NODE=N        share of a primary, 1 by default; 0 empties it; may be repeated
  --threshold PERCENT    do nothing if every primary is this close to its share (default 2)
  --slots-max N          move at most this many slots
  --skip-empty           give nothing to primaries without slots
fix:
  --abandon-unreachable  treat primaries that do not answer as lost, with their keys
all:
  --dry-run              only show the plan
  --yes                  do not ask before the start
  --json                 one JSON object per line
  --keys-per-migrate N   keys in one MIGRATE (default 10)
  --keys-per-second N    limit
  --slots-at-once N      slots that may be open at a time (default 64)
  --time-limit SECONDS   stop after this time, as after Ctrl-C
  --replace-keys         if two nodes have a key with different values, keep the one of the slot's owner
connection, also of MIGRATE:
${CONNECTION_HELP}
Ctrl-C stops after the current batch of keys and leaves no slot open. A second Ctrl-C ends at once.

Exit codes: 0 done, 1 failed, 2 wrong command line, 3 stopped before the end, 130 ended by a second Ctrl-C.
`;
