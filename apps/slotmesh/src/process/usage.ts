// The texts of `slotmesh --help` and `slotmesh node --help`.

export const USAGE: string = `Usage: slotmesh [/path/to/redis.conf] [--directive value]...
       slotmesh COMMAND [options]

Without a command it starts one server, on port 6379 or the next free one. It takes the configuration
files and options of redis-server.

For @upstash/redis and other HTTP clients:
  slotmesh --rest-port 8079 --rest-token SECRET

With the same line on every machine, the servers form a cluster and heal it by themselves:
  slotmesh --join db1,db2,db3 --pass-file FILE --preset store   loses no acknowledged write
  slotmesh --join db1,db2,db3 --pass-file FILE --preset cache   evicts, and keeps no data on disk

Commands that start something:
  cluster                a local cluster, with a proxy and a dashboard
  proxy --cluster ADDR   a proxy: any cluster on one port, for every client
  dashboard ADDR         a live page and metrics for any cluster
  node                   one server like redis-server: it ends if its port is taken

A client:
  cli [COMMAND]          sends commands to a server or a cluster

Commands for a running cluster, with the address of any node, such as 127.0.0.1:7000:
  check ADDR             shows the primaries, what is wrong, and what to do
  create ADDR...         forms a cluster of empty nodes
  add-node ADDR NEW      adds a primary or a replica
  remove-node ADDR NODE  empties a node and removes it
  failover ADDR [NODE]   promotes a replica
  durable ADDR on|off    on: no failover loses an acknowledged write
  single-shard ADDR on   one shard for good, in which commands may cross slots; 'off' ends that
  config ADDR            shows changed settings; 'set NAME VALUE' changes one for the cluster
  rewind ADDR            goes back to the data of an earlier time, or brings deleted keys back
  recover ADDR           brings back shards that are down
  lost-writes ADDR       lists, prints or deletes the writes that nodes have given up
  scale ADDR --shards N  changes the shape of a cluster whose nodes run with --join
  automation ADDR pause  stops such a cluster from changing itself, until 'resume'
  rebalance ADDR         moves slots so that every primary has its share
  move ADDR              moves slots from one primary to another
  fix ADDR               gives every slot one owner
  call ADDR COMMAND      sends a command to every node
  backup ADDR DIR        saves a snapshot of each primary
  restore ADDR DIR       writes a backup into a cluster of any shape
  import ADDR --from URL copies a running server, a cluster or an RDB file, and cuts over

Commands for the append-only file:
  aof check DIR          finds damage, and shows the times that can be restored
  aof restore DIR        writes a new folder with the data of an earlier time

'slotmesh help COMMAND' or 'slotmesh COMMAND --help' shows the options of a command, and an example.
`;

export const NODE_USAGE: string = `Usage: slotmesh node [/path/to/redis.conf] [--directive value]... [-]

Starts one server as redis-server does: it ends if its port is taken.

Example:
  slotmesh node --port 7000 --cluster-enabled yes --appendonly yes

  --directive value  any directive of redis.conf; it overrides the file
  --join HOST,...    founds or joins a cluster with these nodes; a name stands for all its addresses
  --preset NAME      store or cache: the defaults of a recommended setup; with --join, one shard of three nodes
  --memory-limit N   the memory that the preset divides, such as 2gb (that of the container or machine)
  --pass-file FILE   reads the password from a file; --pass-env NAME reads it from a variable
  --rest-port N      serves Upstash's HTTP protocol; it needs --rest-token TEXT or SLOTMESH_REST_TOKEN
  --print-config     prints the resulting directives, and starts nothing
  --shards N         with --join: the shards of a new cluster
  --replicas N       with --join: the replicas of each shard (0, or 2 with a preset)
  --durable          with --join: no failover loses an acknowledged write; a power failure needs --preset store
  --single-shard     the cluster stays one shard, and commands may cross slots; implies --shards 1
  -                  reads more directives from standard input
  -v, --version
  -h, --help
`;
