// The rows of the commands that read and write keys, in the notation of row.ts.

import { rowsOf } from './row.ts';

/** The keys that the rows read, and how often each text is repeated. Two sets of one size share half of their members. */
export const DATA: readonly (readonly [text: string, count: number])[] = [
  ...[16, 5000].flatMap((n) =>
    rowsOf(`
      RPUSH list:${n} m$r; RPUSH numbers:${n} $r%${n}
      HSET hash:${n} m$r value$r; HSET counters:${n} m$r 1; HSETEX timed:${n} EX 100000 FIELDS 1 m$r value$r
      SADD set:${n} m$r; SADD set2:${n} m$r%${2 * n}; SADD integers:${n} $r
      ZADD zset:${n} $r.37 m$r; ZADD zset2:${n} $r m$r%${2 * n}; ZADD words:${n} 0 m$r; ZADD scores:${n} $r m$r
      GEOADD places:${n} 13.$r%997 52.$r%991 m$r
      XADD stream:${n} $r-1 a $r b text; XADD queue:${n} $r-1 a $r b text`).map(
      (text) => [text, n] as const,
    ),
  ),
  ['SET key:$r $r; SET timed-key:$r $r EX 100000', 5000],
  ...rowsOf(`
    XGROUP CREATE stream:$n g 0; XGROUP CREATE queue:$n g 0; XREADGROUP GROUP g c STREAMS queue:$n >
    SET string:$b $v$b; SET bits:$b $v$b; SETRANGE zeros:$b $b x
    SET string:1000 $v1000
    PFADD seen:$n {m$i}x$n; PFADD seen2:$n {n$i}x$n`).map((text) => [text, 1] as const),
];

export const STRINGS = rowsOf(`
  GET string:$b
  SET out $v$b
  SET $k $v$b NX EX 1000
  SETNX $k $v$b
  SETEX out 1000 $v$b
  PSETEX out 1000000 $v$b
  GETSET string:$b $v$b
  SET $k $v$b => GETDEL $k
  GETEX bits:$b EX 100000
  MGET {key:$i}x$n
  MSET {key:$i $i}x$n
  MSETEX $n {timed-key:$i $i}x$n EX 100000
  MSETNX {new:$i $i}x$n; DEL {new:$i}x$n
  SET $k $v$b => APPEND $k $v$b
  SET $k $v$b => DELIFEQ $k $v$b
  STRLEN string:$b
  GETRANGE string:$b 1 -2
  SUBSTR string:$b 1 -2
  SETRANGE string:$b 0 $v$b
  LCS string:16 bits:16
  LCS string:1000 string:1000
  INCR counter
  DECR counter
  INCRBY counter $r%1000
  DECRBY counter $r%1000
  INCRBYFLOAT price 0.$r%100
  SETBIT bits:$b $r%$b 1
  GETBIT bits:$b $r%$b
  BITCOUNT bits:$b
  BITPOS zeros:$b 1
  BITOP AND out bits:$b string:$b
  BITFIELD fields INCRBY u16 #7 1 GET u16 #9
  BITFIELD fields {INCRBY u16 #$i 1}x1000
  BITFIELD_RO bits:100000 {GET u16 #$i}x$n
  PFADD seen:$n m$r%$n
  PFADD $k {m$i}x$n
  PFCOUNT seen:$n
  PFCOUNT seen:$n seen2:$n
  PFMERGE $k seen:$n seen2:$n`);

export const LISTS = rowsOf(`
  LPUSH $k {m$i}x$n
  RPUSH $k {m$i}x$n
  RPUSH $k m => LPUSHX $k {m$i}x$n
  RPUSH $k m => RPUSHX $k {m$i}x$n
  LPUSH jobs m$r => LPOP jobs
  LPUSH jobs m$r => RPOP jobs
  LPUSH jobs $v$b => BLPOP jobs 1
  LPUSH jobs $v$b => BRPOP jobs 1
  CLONE list:5000 => LPOP $k 4000
  CLONE list:5000 => RPOP $k 4000
  CLONE list:$n => LMPOP 1 $k LEFT COUNT $n
  CLONE list:$n => BLMPOP 1 1 $k RIGHT COUNT $n
  LMOVE numbers:$n numbers:$n LEFT RIGHT
  BLMOVE numbers:$n numbers:$n LEFT RIGHT 1
  RPOPLPUSH numbers:$n numbers:$n
  BRPOPLPUSH numbers:$n numbers:$n 1
  LLEN list:$n
  LINDEX list:$n $r%$n
  LSET list:$n $r%$n m$r%$n
  LRANGE list:$n 0 -1
  LPOS list:$n m$r%$n
  CLONE list:$n => LINSERT $k BEFORE m$r%$n new
  CLONE list:$n => LREM $k 0 m$r%$n
  CLONE list:$n => LTRIM $k 4 11`);

export const HASHES = rowsOf(`
  HSET hash:$n m$r%$n value$r%$n
  HSET $k {m$i value$i}x$n
  HMSET hash:$n {m$i value$i}x$n
  HSETNX $k m $v$b
  HGET hash:$n m$r%$n
  HMGET hash:$n {m$i}x$n
  HEXISTS hash:$n m$r%$n
  HSTRLEN hash:$n m$r%$n
  HLEN hash:$n
  HGETALL hash:$n
  HKEYS hash:$n
  HVALS hash:$n
  HINCRBY counters:$n m$r%$n 1
  HINCRBYFLOAT prices:$n m$r%$n 0.37
  HRANDFIELD hash:$n
  HRANDFIELD hash:5000 1000 WITHVALUES
  HSCAN hash:$n 0 COUNT 1000
  CLONE hash:$n => HDEL $k {m$i}x$n
  CLONE hash:$n => HGETDEL $k FIELDS $n {m$i}x$n
  HEXPIRE timed:$n 100000 FIELDS 1 m$r%$n
  CLONE hash:$n => HEXPIRE $k 100000 FIELDS $n {m$i}x$n
  HPEXPIRE timed:$n 100000000 FIELDS $n {m$i}x$n
  CLONE timed:$n => HEXPIREAT $k 9000000000 FIELDS $n {m$i}x$n
  CLONE timed:$n => HPEXPIREAT $k 9000000000000 FIELDS $n {m$i}x$n
  HTTL timed:$n FIELDS $n {m$i}x$n
  HPTTL timed:$n FIELDS $n {m$i}x$n
  HEXPIRETIME timed:$n FIELDS $n {m$i}x$n
  HPEXPIRETIME timed:$n FIELDS $n {m$i}x$n
  CLONE timed:$n => HPERSIST $k FIELDS $n {m$i}x$n
  HGETEX timed:$n EX 100000 FIELDS $n {m$i}x$n
  HSETEX $k EX 100000 FIELDS $n {m$i value$i}x$n`);

export const SETS = rowsOf(`
  SADD $k {m$i}x$n
  SADD $k {$i}x$n
  CLONE set:$n => SREM $k {m$i}x$n
  SCARD set:$n
  SISMEMBER set:$n m$r%$n
  SMISMEMBER set:$n {m$i}x$n
  SMEMBERS set:$n
  SMEMBERS integers:$n
  SMOVE set:$n moved m$r%$n; SMOVE moved set:$n m$r%$n
  SADD pool m$r => SPOP pool
  CLONE set:5000 => SPOP $k 1000
  SRANDMEMBER set:$n
  SRANDMEMBER set:5000 1000
  SSCAN set:$n 0 COUNT 1000
  SINTER set:$n set2:$n
  SINTERCARD 2 set:$n set2:$n
  SINTERSTORE out set:$n set2:$n
  SUNION set:$n set2:$n
  SUNIONSTORE out set:$n set2:$n
  SDIFF set:$n set2:$n
  SDIFFSTORE out set:$n set2:$n`);

export const SORTED_SETS = rowsOf(`
  ZADD $k {$i m$i}x$n
  ZINCRBY scores:$n 0.37 m$r%$n
  CLONE zset:$n => ZREM $k {m$i}x$n
  ZCARD zset:$n
  ZSCORE zset:$n m$r%$n
  ZMSCORE zset:$n {m$i}x$n
  ZRANK zset:$n m$r%$n
  ZREVRANK zset:$n m$r%$n
  ZCOUNT zset:$n 2 $n
  ZLEXCOUNT words:$n [m1 (m8
  ZRANGE zset:$n 0 -1 WITHSCORES
  ZREVRANGE zset:$n 0 -1
  ZRANGEBYSCORE zset:$n 2 $n
  ZREVRANGEBYSCORE zset:$n $n 2
  ZRANGEBYLEX words:$n [m1 (m8
  ZREVRANGEBYLEX words:$n (m8 [m1
  ZRANGESTORE out zset:$n 0 -1
  CLONE zset:$n => ZREMRANGEBYRANK $k 2 -2
  CLONE zset:$n => ZREMRANGEBYSCORE $k 2 $n
  CLONE words:$n => ZREMRANGEBYLEX $k [m1 (m8
  CLONE zset:$n => ZPOPMIN $k $n
  CLONE zset:$n => ZPOPMAX $k $n
  CLONE zset:$n => ZMPOP 1 $k MIN COUNT $n
  CLONE zset:$n => BZMPOP 1 1 $k MAX COUNT $n
  ZADD $k 1 a 2 b => BZPOPMIN $k 1
  ZADD $k 1 a 2 b => BZPOPMAX $k 1
  ZADD due $r m$r => BZPOPMIN due 1
  ZADD due $r m$r => BZPOPMAX due 1
  ZRANDMEMBER zset:$n
  ZRANDMEMBER zset:5000 1000 WITHSCORES
  ZSCAN zset:$n 0 COUNT 1000
  ZINTER 2 zset:$n zset2:$n
  ZINTERCARD 2 zset:$n zset2:$n
  ZINTERSTORE out 2 zset:$n zset2:$n
  ZUNION 2 zset:$n zset2:$n
  ZUNIONSTORE out 2 zset:$n zset2:$n
  ZDIFF 2 zset:$n zset2:$n
  ZDIFFSTORE out 2 zset:$n zset2:$n
  GEOADD $k {13.$i 52.$i m$i}x$n
  GEODIST places:$n m1 m$r%$n
  GEOHASH places:$n {m$i}x$n
  GEOPOS places:$n {m$i}x$n
  GEORADIUS places:$n 13.5 52.5 30 km
  GEORADIUS_RO places:$n 13.5 52.5 30 km WITHCOORD
  GEORADIUSBYMEMBER places:$n m7 30 km ASC
  GEORADIUSBYMEMBER_RO places:$n m7 30 km WITHDIST
  GEOSEARCH places:$n FROMLONLAT 13.5$r%100 52.5 BYRADIUS 30 km ASC COUNT 20 WITHDIST
  GEOSEARCHSTORE out places:$n FROMMEMBER m7 BYBOX 50 50 km`);

export const STREAMS = rowsOf(`
  XADD capped MAXLEN 1000 * a $r
  XADD $k * {m$i value$i}x$n
  XLEN stream:$n
  XRANGE stream:$n - +
  XREVRANGE stream:$n + -
  XREAD STREAMS stream:$n 0
  CLONE stream:$n => XREADGROUP GROUP g c STREAMS $k >
  CLONE stream:$n => XDEL $k {$i-1}x$n
  CLONE stream:$n => XTRIM $k MAXLEN 4
  XSETID stream:$n 9999-1
  CLONE queue:$n => XACK $k g {$i-1}x$n
  XCLAIM queue:$n g c$r%2 0 {$i-1}x$n
  XAUTOCLAIM queue:$n g c$r%2 0 0 COUNT $n
  XPENDING queue:$n g
  XPENDING queue:$n g - + $n
  XGROUP CREATE $k g 0 MKSTREAM
  XGROUP SETID stream:$n g 0
  CLONE stream:16 => XGROUP CREATECONSUMER $k g c
  CLONE stream:$n; XREADGROUP GROUP g c STREAMS $k > => XGROUP DELCONSUMER $k g c
  CLONE queue:$n => XGROUP DESTROY $k g
  XINFO STREAM queue:$n
  XINFO STREAM queue:$n FULL COUNT 0
  XINFO GROUPS queue:$n
  XINFO CONSUMERS queue:$n g`);

export const KEYS = rowsOf(`
  SET $k v => DEL $k
  CLONE hash:5000 => DEL $k
  SET $k v => UNLINK $k
  CLONE zset:5000 => UNLINK $k
  EXISTS {key:$i}x$n
  TOUCH {key:$i}x$n
  TYPE key:$r%5000
  DBSIZE
  RANDOMKEY
  KEYS *:7$r%10$r%7*
  KEYS *
  SCAN 0 COUNT $n
  SCAN 0 MATCH key:*$r%10 COUNT 1000
  RENAME string:$b renamed; RENAME renamed string:$b
  RENAMENX hash:$n renamed; RENAMENX renamed hash:$n
  COPY string:$b $k
  COPY list:$n $k; LSET $k $r%$n new
  COPY zset:$n $k; ZADD $k $r%$n new
  COPY queue:$n $k; XADD $k * a $r
  MOVE hash:$n 1; SELECT 1; MOVE hash:$n 0; SELECT 0
  SWAPDB 1 2
  SELECT 1; MSET {key:$i $i}x$n; FLUSHDB; SELECT 0
  OBJECT ENCODING hash:$n
  OBJECT IDLETIME key:$r%5000
  OBJECT REFCOUNT hash:16
  MEMORY USAGE hash:$n
  SORT numbers:$n
  SORT numbers:5000 LIMIT 0 10
  SORT numbers:$n BY key:* GET key:* STORE out
  SORT_RO set:$n ALPHA
  EXPIRE timed-key:$r%5000 100000
  PEXPIRE timed-key:$r%5000 100000000
  EXPIREAT timed-key:$r%5000 9000000000
  PEXPIREAT timed-key:$r%5000 9000000000000
  TTL timed-key:$r%5000
  PTTL timed-key:$r%5000
  EXPIRETIME timed-key:$r%5000
  PEXPIRETIME timed-key:$r%5000
  SET $k v EX 1000 => PERSIST $k
  DUMP string:$b
  DUMP zset:$n
  RESTORE $k 0 $(DUMP string:$b)
  RESTORE $k 0 $(DUMP zset:$n)
  RESTORE-ASKING $k 0 $(DUMP hash:$n)`);

/** Valkey does not have these commands. */
export const OF_REDIS = rowsOf(`
  SET $k $v$b => DELEX $k IFEQ $v$b
  DIGEST string:$b
  INCREX limited BYINT 1 UBOUND 1000000000 EX 1000
  CLONE stream:$n => XDELEX $k IDS $n {$i-1}x$n
  CLONE queue:$n => XACKDEL $k g IDS $n {$i-1}x$n
  CLONE queue:$n => XNACK $k g FAIL IDS $n {$i-1}x$n`);
