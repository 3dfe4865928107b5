// The commands that walk data, by type: as templates that touch every element. The first of each list reads all data.

const FIELDS = 'FIELDS $n [$m]';
/** In the year 2286. */
const LATER_S = 9_999_999_999;
const AROUND = '20000 km';

const ANY_KEY = ['COPY $key $dest', 'DUMP $key', 'MEMORY USAGE $key SAMPLES 0', 'DEL $copy'];

export const KEY_WALKS: readonly string[] = [
  ...['MGET [$k]', 'KEYS *', 'SCAN 0 COUNT $n', 'EXISTS [$k]', 'TOUCH [$k]', 'MSET [$k $v]'],
  ...['MSETNX [$k $v]', 'MSETEX $n [$k $v]', 'CLUSTER GETKEYSINSLOT 7233 $n'],
  ...['COMMAND GETKEYS MGET [$k]', 'COMMAND GETKEYSANDFLAGS MGET [$k]', 'PFADD $dest [$m]'],
];

export const STRING_WALKS: readonly string[] = [
  ...['GET $key', 'GETRANGE $key 1 -1', 'SUBSTR $key 1 -1', 'APPEND $copy $v', 'DIGEST $key'],
  ...['SETRANGE $copy 1 $v', 'DELEX $copy IFEQ $v', 'DELIFEQ $copy $v', 'GETSET $copy $v'],
  ...['BITCOUNT $key', 'BITPOS $key 1 -1', 'BITOP XOR $dest $key $copy'],
  ...['BITFIELD $copy SET u8 0 1', 'BITFIELD_RO $key GET u8 0', ...ANY_KEY],
];

export const LIST_WALKS: readonly string[] = [
  ...['LRANGE $key 0 -1', 'LINDEX $key $n', 'LSET $copy -1 x', 'LPOS $key x COUNT 0'],
  ...['LINSERT $copy AFTER x y', 'LREM $copy 0 x', 'LTRIM $copy 0 0'],
  ...['LPUSH $dest [$m]', 'RPUSH $dest [$m]', 'LPUSHX $copy [$m]', 'RPUSHX $copy [$m]'],
  ...['LPOP $copy $n', 'RPOP $copy $n', 'BLPOP $copy 0', 'BRPOP $copy 0'],
  'LMOVEM $copy $dest LEFT LEFT COUNT $n BULK',
  'BLMOVEM $copy $dest LEFT RIGHT 0 COUNT $n OBO',
  ...['LMPOP 1 $copy LEFT COUNT $n', 'BLMPOP 0 1 $copy RIGHT COUNT $n'],
  ...['SORT $key ALPHA DESC STORE $dest', 'SORT_RO $key ALPHA', ...ANY_KEY],
];

export const HASH_WALKS: readonly string[] = [
  ...['HGETALL $key', 'HKEYS $key', 'HVALS $key', 'HMGET $key [$m]', 'HSCAN $key 0 COUNT $n'],
  ...['HSET $dest [$m $v]', 'HMSET $copy [$m x]', 'HDEL $copy [$m]', `HGETDEL $copy ${FIELDS}`],
  ...['HRANDFIELD $key $n WITHVALUES', 'HRANDFIELD $key -$n', ...ANY_KEY],
];

export const FIELD_EXPIRY_WALKS: readonly string[] = [
  'HGETALL $key',
  ...['HEXPIRE', 'HEXPIREAT'].map((name) => `${name} $copy ${LATER_S} ${FIELDS}`),
  ...['HPEXPIRE', 'HPEXPIREAT'].map((name) => `${name} $copy ${LATER_S}000 ${FIELDS}`),
  ...['HTTL', 'HPTTL', 'HEXPIRETIME', 'HPEXPIRETIME'].map((name) => `${name} $key ${FIELDS}`),
  ...[`HPERSIST $copy ${FIELDS}`, `HGETEX $copy EX 9000 ${FIELDS}`],
  ...['HSETEX $dest EX 9000 FIELDS $n [$m $v]', ...ANY_KEY],
];

export const SET_WALKS: readonly string[] = [
  ...['SMEMBERS $key', 'SMISMEMBER $key [$m]', 'SSCAN $key 0 COUNT $n', 'SADD $dest [$m]'],
  ...['SREM $copy [$m]', 'SPOP $copy $n', 'SRANDMEMBER $key $n', 'SRANDMEMBER $key -$n'],
  ...['SDIFF', 'SINTER', 'SUNION'].flatMap((name) => [
    `${name} $key $copy`,
    `${name}STORE $dest $key $copy`,
  ]),
  ...['SINTERCARD 2 $key $copy', 'SUNIONCARD 2 $key $copy', 'SDIFFCARD 2 $key $copy', ...ANY_KEY],
];

/** Scores are positions too. */
export const SORTED_SET_WALKS: readonly string[] = [
  ...['ZRANGE $key 0 -1 WITHSCORES', 'ZREVRANGE $key 0 -1', 'ZRANGESTORE $dest $key 0 -1'],
  ...['ZRANGEBYSCORE $key -inf +inf', 'ZREVRANGEBYSCORE $key +inf -inf'],
  ...['ZRANGEBYLEX $key - +', 'ZREVRANGEBYLEX $key + -', 'ZSCAN $key 0 COUNT $n'],
  ...['ZADD $dest [$i $m]', 'ZMSCORE $key [$m]', 'ZREM $copy [$m]', 'ZRANDMEMBER $key -$n'],
  ...['ZREMRANGEBYLEX $copy - +', 'ZREMRANGEBYRANK $copy 1 -1', 'ZREMRANGEBYSCORE $copy 1 +inf'],
  ...['ZPOPMIN $copy $n', 'ZPOPMAX $copy $n'],
  ...['ZMOVE $copy $dest MIN COUNT $n', 'BZMOVE $copy $dest MAX 0 COUNT $n'],
  'ZMOVEMEMBER $copy $dest MEMBERS $n [$m]',
  ...['ZMPOP 1 $copy MIN COUNT $n', 'BZMPOP 0 1 $copy MAX COUNT $n'],
  ...['ZDIFF', 'ZINTER', 'ZUNION'].flatMap((name) => [
    `${name} 2 $key $copy`,
    `${name}STORE $dest 2 $key $copy`,
  ]),
  ...['ZINTERCARD 2 $key $copy', 'GEOADD $dest [$lon 50 $m]', 'GEOHASH $key [$m]'],
  ...['GEOPOS $key [$m]', `GEOSEARCH $key FROMMEMBER $m BYRADIUS ${AROUND} ASC`],
  `GEOSEARCHSTORE $dest $key FROMMEMBER $m BYRADIUS ${AROUND}`,
  ...[`GEORADIUS $key -179 -85 ${AROUND}`, `GEORADIUS_RO $key -179 -85 ${AROUND}`],
  ...[`GEORADIUSBYMEMBER $key $m ${AROUND}`, `GEORADIUSBYMEMBER_RO $key $m ${AROUND}`],
  ...ANY_KEY,
];

export const STREAM_WALKS: readonly string[] = [
  ...['XRANGE $key - +', 'XREVRANGE $key + -', 'XREAD STREAMS $key 0', 'XTRIM $copy MAXLEN 1'],
  ...['XADD $copy MAXLEN 1 * f v', 'XDEL $copy [$id]', 'XDELEX $copy IDS $n [$id]', ...ANY_KEY],
];

export const PENDING_WALKS: readonly string[] = [
  ...['XPENDING $key g - + $n', 'XREADGROUP GROUP g c STREAMS $copy 0', 'XACK $copy g [$id]'],
  ...['XCLAIM $copy g other 0 [$id]', 'XAUTOCLAIM $copy g other 0 0 COUNT $n'],
  ...['XACKDEL $copy g IDS $n [$id]', 'XNACK $copy g FAIL IDS $n [$id]'],
  ...['XINFO STREAM $key FULL COUNT 0', 'XGROUP DELCONSUMER $copy g c', 'XGROUP DESTROY $copy g'],
  ...ANY_KEY,
];

export const GROUP_WALKS: readonly string[] = [
  ...['XINFO GROUPS $key', 'XINFO CONSUMERS $key g', 'XINFO STREAM $key FULL', ...ANY_KEY],
];

export const BLOOM_WALKS: readonly string[] = [
  'BF.MEXISTS $key [$m]',
  'BF.INSERT $dest CAPACITY $n ITEMS [$m]',
  '[BF.ADD $copy $i]',
  'DUMP $key',
];

export const JSON_WALKS: readonly string[] = [
  'JSON.GET $key',
  'JSON.GET $key $..n',
  'JSON.RESP $key',
  'JSON.ARRINDEX $key $ 0',
  'JSON.NUMINCRBY $copy $.*.n 1',
  'JSON.DEL $copy $.*.s',
  'JSON.ARRTRIM $copy $ 1 1',
  '[JSON.ARRPOP $copy]',
  'DUMP $key',
];
