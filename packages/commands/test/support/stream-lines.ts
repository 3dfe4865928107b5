// Commands whose way into the replication stream is worth a look, by family.

const times = `
  SET a 1 EX 1000
  SET a 1 PX 1000000
  SET a 1 EXAT 99999999999
  SET a 1 PXAT 99999999999999
  set a 1 pxat 99999999999999 nx
  set a 1 xx pxat 99999999999998
  SET a 1 EX 1000 NX
  SET a 1 XX EX 1000 GET
  SET a 1 GET
  set a 2 get xx
  set a 2 get get keepttl
  SET a 2 KEEPTTL
  SET a 2 NX
  SET new 2 NX
  SETEX a 1000 x
  PSETEX a 1000000 y
  setnx a z
  setnx b z
  EXPIRE a 1000
  expire a 1500 GT
  expire a 100 gt
  EXPIRE a 2000 LT
  EXPIRE a 500 lt
  PEXPIRE a 1000000 XX
  pexpire a 1000000
  EXPIREAT a 99999999999
  PEXPIREAT a 99999999999999
  pexpireat a 99999999999998 xx
  EXPIRE nothing 100
  SET a 1 PX 9223370000000000000
  PEXPIREAT a 9223372036854775807
  PEXPIREAT a 9223372036854775001
  SET a 1 PXAT 9007199254740993
  GETEX a PXAT 9007199254740995
  EXPIREAT a 9223372036854775
  PERSIST a
  PERSIST a
  EXPIRE a -1
  SET a 1
  EXPIREAT a 1
  SET a 1
  pexpireat a 1 nx
  GETEX b
  GETEX b EX 1000
  GETEX b PXAT 99999999999999
  GETEX b PERSIST
  GETEX b PERSIST
  GETEX b EXAT 1
  GETEX b PXAT 5
`;

const values = `
  GETSET a 1
  getset a 2
  GETDEL a
  GETDEL a
  INCR a
  incrby a 5
  DECRBY a 3
  INCRBYFLOAT a 1.5
  INCRBYFLOAT f 10.25
  SETEX f 1000 3
  INCRBYFLOAT f 1
  APPEND a xyz
  APPEND a ''
  APPEND fresh ''
  SETRANGE a 2 hello
  SETRANGE a 2 ''
  SETRANGE none 2 ''
  INCR a
  SETBIT bits 5 1
  SETBIT bits 5 1
  SETBIT bits 100 0
  BITFIELD bits SET u8 0 255
  BITFIELD bits SET u8 0 255
  BITFIELD bits GET u8 0
  BITFIELD bits INCRBY u8 0 0
  BITFIELD bits OVERFLOW FAIL INCRBY u8 0 1
  BITOP AND dest bits a
  BITOP AND dest none none
  BITOP AND dest none none
  MSET x 1 y 2
  MSETNX x 1 z 2
  MSETNX v 1 z 2
  DEL x none y
  DEL x
  UNLINK z v
  UNLINK z
`;

const names = `
  SET a 1
  RENAME a a
  RENAME a b
  RENAMENX b b
  SET a 2
  RENAMENX a b
  RENAMENX a c
  COPY b c
  COPY b c REPLACE
  copy b d db 3
  MOVE d 4
  MOVE b 4
  SELECT 4
  GET b
  SET b 9
  MOVE b 5
  SWAPDB 4 5
  SWAPDB 4 4
  GET b
  SET k v
  FLUSHDB
  FLUSHDB
  flushall sync
  FLUSHALL ASYNC
  PUBLISH channel message
  publish nobody ''
  SPUBLISH channel message
  FUNCTION FLUSH
  DEBUG POPULATE 3
  FLUSHALL
`;

/** `PXAT 1`: such a key is there, and is deleted by whoever meets it. */
const expired = `
  MSETEX 1 a 1 PXAT 1
  GET a
  MSETEX 1 a 1 PXAT 1
  SET a 2
  MSETEX 1 a 1 PXAT 1
  MSETEX 1 b 1 PXAT 1
  MGET a b c
  MSETEX 1 a 1 PXAT 1
  MSETEX 1 b 1 PXAT 1
  MSET a 1 b 2 c 3
  MSETEX 1 a 1 PXAT 1
  SETNX a 5
  MSETEX 1 a 1 PXAT 1
  DEL a
  MSETEX 1 a 1 PXAT 1
  INCR a
  MSETEX 1 a 1 PXAT 1
  RENAME a b
  MSETEX 1 a 1 PXAT 1
  RENAME c a
  MSETEX 1 a 1 PXAT 1
  COPY b a
  MSETEX 1 a 1 PXAT 1
  KEYS *
  EXISTS a
  MSETEX 1 a 1 PXAT 1
  BITOP OR a b b
  MSETEX 1 a 1 PXAT 1
  EXPIRE a 100
  MSETEX 1 a 1 PXAT 1
  APPEND a x
  MSETEX 1 a 1 PXAT 1
  SETEX a 1000 x
  MSETEX 1 a 1 PXAT 1
  GETSET a x
  MSETEX 1 a 1 PXAT 1
  SET a x XX
  MSETEX 1 a 1 PXAT 1
  GETDEL a
  MSETEX 1 a 1 PXAT 1
  OBJECT ENCODING a
  MSETEX 1 a 1 PXAT 1
  TYPE a
  MSETEX 1 a 1 PXAT 1
  WATCH a
  GET a
  UNWATCH
`;

const transactions = `
  MULTI
  SET a 1
  EXEC
  MULTI
  SET a 1
  GET a
  SET b 2
  EXEC
  MULTI
  GET a
  EXEC
  MULTI
  EXEC
  MULTI
  SET a 1 EX 1000
  SELECT 3
  INCR n
  EXEC
  MULTI
  MSETEX 1 gone 1 PXAT 1
  GET gone
  EXEC
  MULTI
  INCR n
  INCR n x
  EXEC
  SET text x
  MULTI
  INCR text
  INCR n
  LPUSHX nothing x
  DISCARD
  MULTI
  INCR text
  INCR n
  EXEC
  MULTI
  PUBLISH c m
  EXPIRE n -1
  EXEC
  MULTI
  FLUSHALL
  SET a 1
  EXEC
  MSETEX 1 w 1 PXAT 1
  WATCH w
  MULTI
  SET x 1
  EXEC
`;

const sortedSets = `
  ZADD z 1 a 2 b 3 c
  ZADD z 1 a
  zadd z CH 5 a 2 b
  ZADD z XX 1 none
  ZADD none XX 1 a
  ZADD z INCR 1.5 a
  ZADD z GT INCR -5 a
  ZINCRBY z 0.1 a
  ZINCRBY z 0 a
  ZREM z none
  ZREM z a none
  ZADD z 1 a 4 d 5 e 6 f 7 g 8 h 9 i 10 j 11 k 12 l 13 m 14 n
  ZREMRANGEBYRANK z 0 0
  ZREMRANGEBYRANK z 100 200
  ZREMRANGEBYSCORE z 2 3
  ZREMRANGEBYSCORE z 2 3
  ZPOPMIN z
  ZPOPMAX z 2
  ZPOPMIN none
  ZMPOP 2 none z MIN
  ZMPOP 2 none z MAX COUNT 2
  ZMPOP 1 none MAX
  BZPOPMIN none z 0
  BZPOPMAX none z 0
  BZMPOP 0 2 none z MIN
  BZMPOP 0 2 none z MAX COUNT 100
  EXISTS z
  ZADD z 1 a 2 b
  ZADD y 3 b 4 c
  ZUNIONSTORE u 2 z y
  ZINTERSTORE i 2 z y
  ZDIFFSTORE d 2 z y
  ZINTERSTORE i 2 z none
  ZINTERSTORE i 2 z none
  ZRANGESTORE r u 0 1
  ZRANGESTORE r none 0 1
  ZRANGESTORE r none 0 1
  ZRANGE z 0 -1
  ZUNION 2 z y
  ZREM z a b
  GEOADD g 13.361389 38.115556 Palermo 15.087269 37.502669 Catania
  GEOADD g 13.361389 38.115556 Palermo
  geoadd g XX CH 13.5 38 Palermo 1 2 none
  GEOSEARCHSTORE s g FROMLONLAT 15 37 BYRADIUS 200 km
  GEOSEARCHSTORE s g FROMLONLAT 15 37 BYRADIUS 200 km STOREDIST
  GEORADIUS g 15 37 200 km STORE s
  GEORADIUS g 15 37 200 km
  GEORADIUSBYMEMBER g Palermo 200 km STOREDIST s
  GEORADIUS g 100 37 200 km STORE s
`;

const lists = `
  LPUSH a 1 2 3
  rpush a 1 2 3
  LPUSHX a 1
  LPUSHX none 1
  LSET a 0 x
  LINSERT a BEFORE x y
  LINSERT a BEFORE none y
  LREM a 0 none
  LREM a 0 x
  LTRIM a 0 -1
  LTRIM a 0 -2
  LPOP a 0
  LPOP a
  rpop a 1
  LPOP none
  LMOVE a b LEFT RIGHT
  lmove a a left right
  RPOPLPUSH a b
  RPOPLPUSH none b
  LMPOP 1 a LEFT
  LMPOP 2 none b right COUNT 100
  LMPOP 1 none LEFT
  RPUSH a 1 2 3 4 5 6 7 8 9
  BLPOP none a 0
  BRPOP a 0
  BLMPOP 0 2 none a LEFT COUNT 2
  BLMPOP 0 2 none a RIGHT
  BLMOVE a b Left Right 0
  brpoplpush a b 0
  COPY a c
  LREM a 0 5
  LTRIM a 1 0
  LTRIM c 5 6
  MULTI
  RPUSH a 1
  BLPOP a 0
  BLPOP a 0
  EXEC
  MULTI
  LTRIM b 0 -1
  EXEC
`;

export const STREAM_LINES: Readonly<Record<string, string>> = {
  times,
  values,
  names,
  lists,
  'expired keys': expired,
  transactions,
  'sorted sets': sortedSets,
};
