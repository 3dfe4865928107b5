// Commands on lists to hold against a real server.

const long = 'y'.repeat(3000);

const lists = `
  LPUSH a 1
  LPUSH a 2 3 two
  RPUSH a x '' y
  LRANGE a 0 -1
  LLEN a
  LLEN none
  LPUSHX a 9
  RPUSHX a 8 7
  LPUSHX none 9
  RPUSHX none 9
  EXISTS none
  TYPE a
  OBJECT ENCODING a
  SET s text
  LPUSH s 1
  RPUSHX s 1
  LLEN s
  LRANGE s 0 -1
  LINDEX s 0
  LSET s 0 a
  LINSERT s BEFORE a b
  LREM s 0 a
  LTRIM s 0 1
  LPOS s a
  LPOP s
  LPOP s 0
  RPOP s 2
  RPOPLPUSH s a
  RPOPLPUSH a s
  LMOVE a s LEFT RIGHT
  LMPOP 2 none s LEFT
  LMPOP 2 a s LEFT
  GET a
  INCR a
  APPEND a x
  LRANGE a 1 2
  LRANGE a -2 -1
  LRANGE a -100 100
  LRANGE a 5 2
  LRANGE a 100 200
  LRANGE a 0 x
  LRANGE none 0 x
  LRANGE none 0 1
  LRANGE a 0
  LINDEX a 0
  LINDEX a -1
  LINDEX a 100
  LINDEX a -100
  LINDEX a x
  LINDEX none x
  LSET a 0 first
  LSET a -1 last
  LSET a 100 x
  LSET a -100 x
  LSET a x x
  LSET none x x
  LRANGE a 0 -1
  LINSERT a BEFORE first zero
  LINSERT a after last end
  LINSERT a AFTER missing x
  LINSERT none AFTER missing x
  LINSERT a beside first x
  LINSERT none beside first x
  LRANGE a 0 -1
  DEL a
  RPUSH a a b c a b c a b c 1 2 3 3 3
  LREM a 1 a
  LREM a -1 a
  LREM a 0 c
  LREM a -2 3
  LREM a 5 nothing
  LREM a x a
  LREM none x a
  LREM none 0 a
  LREM a -9223372036854775808 a
  LREM a -9223372036854775807 a
  LRANGE a 0 -1
  LREM a 0 b
  LREM a 0 1
  LREM a 0 2
  LREM a 0 3
  EXISTS a
  RPUSH a 1 2 3 4 5 6 7 8 9
  LTRIM a 1 -2
  LTRIM a 0 -1
  LTRIM a 0 100
  LTRIM a -4 100
  LRANGE a 0 -1
  LTRIM a x 1
  LTRIM none x 1
  LTRIM none 0 1
  LTRIM a 5 1
  EXISTS a
  RPUSH a 1 2 3
  LTRIM a 3 5
  EXISTS a
  RPUSH a 1 2 3 4 5 6 7 8 9
  LPOP a
  RPOP a
  LPOP a 0
  LPOP a 2
  RPOP a 2
  LPOP a -1
  LPOP a x
  LPOP a 1 1
  LPOP none x
  LPOP none
  LPOP none 0
  LPOP none 1
  RPOP none 1
  RPOP a 100
  EXISTS a
  RPUSH a 1
  LPOP a
  EXISTS a
  RPUSH p a b c 1 2 3 c c
  LPOS p c
  LPOS p c RANK 2
  LPOS p c RANK -1
  LPOS p c RANK -2 COUNT 0
  LPOS p c RANK 0
  LPOS p c RANK x
  LPOS p c COUNT 0
  LPOS p c COUNT 2
  LPOS p c COUNT 2 RANK 2
  LPOS p c COUNT -1
  LPOS p c COUNT x
  LPOS p c MAXLEN 2
  LPOS p c MAXLEN 3
  LPOS p c MAXLEN 0
  LPOS p c MAXLEN -1
  LPOS p c RANK -1 MAXLEN 1
  LPOS p c RANK -2 MAXLEN 1
  LPOS p c COUNT 0 MAXLEN 7
  LPOS p c RANK -1 COUNT 0 MAXLEN 7
  LPOS p c COUNT
  LPOS p c FOO 1
  LPOS p 2
  LPOS p 02
  LPOS p missing
  LPOS p missing COUNT 1
  LPOS none c
  LPOS none c COUNT 1
  LPOS none c RANK 0
  LPOS p c rank 1 rank 2 count 1 COUNT 0
  RPOPLPUSH p q
  RPOPLPUSH p p
  RPOPLPUSH none p
  RPOPLPUSH none s
  RPUSH one 1
  RPOPLPUSH one one
  LMOVE one one LEFT LEFT
  LMOVE one two LEFT RIGHT
  EXISTS one
  LMOVE two two left right
  LMOVE p q LEFT LEFT
  LMOVE p q LEFT RIGHT
  LMOVE p q RIGHT LEFT
  LMOVE p q right right
  LMOVE p q up left
  LMOVE none q up left
  LMOVE p q LEFT
  LRANGE p 0 -1
  LRANGE q 0 -1
  LMPOP 1 p LEFT
  LMPOP 1 p RIGHT COUNT 2
  LMPOP 3 none p q left count 100
  LMPOP 2 none q RIGHT COUNT 1
  LMPOP 1 none LEFT
  LMPOP 0 p LEFT
  LMPOP -1 p LEFT
  LMPOP x p LEFT
  LMPOP 2 p LEFT
  LMPOP 9223372036854775807 p LEFT
  LMPOP 1 p UP
  LMPOP 1 p LEFT COUNT
  LMPOP 1 p LEFT COUNT 0
  LMPOP 1 p LEFT COUNT x y
  LMPOP 1 p LEFT COUNT 1 COUNT 1
  LMPOP 1 p LEFT COUNT 1 y
  LMPOP 1 p LEFT FOO 1
  COPY q r
  LPUSH q new
  LRANGE r 0 -1
  RENAME r r2
  LRANGE r2 0 -1
  EXPIRE r2 1000
  RPUSH r2 x
  TTL r2
  SET r2 x
  LRANGE r2 0 -1
  DEBUG DIGEST-VALUE q
`;

/** Lists that Redis keeps in one node, and longer ones. */
const large = `
  RPUSH l ${Array.from({ length: 3000 }, (_, i) => `element:${i % 97}`).join(' ')}
  LPUSH l ${Array.from({ length: 3000 }, (_, i) => i * 1000).join(' ')}
  RPUSH l ${long}${long}${long} ${long} a ${long}${long}${long}${long} ${long} b
  LLEN l
  OBJECT ENCODING l
  LRANGE l 0 -1
  LRANGE l 2990 3010
  LRANGE l -8 -1
  LINDEX l 3000
  LINDEX l -4
  LPOS l element:5 COUNT 0
  LPOS l element:5 COUNT 3 RANK -2
  LPOS l element:5 COUNT 0 MAXLEN 3500
  LPOS l 0
  LINSERT l BEFORE element:5 ${long}
  LINSERT l AFTER a ${long}
  LSET l 100 ${long}${long}${long}
  LSET l 100 x
  LSET l -2 ${long}
  LREM l -10 element:7
  LREM l 10 element:7
  LREM l 0 element:8
  LMOVE l l LEFT RIGHT
  LMOVE l l RIGHT LEFT
  RPOPLPUSH l m
  COPY l copy
  LPOP l 100
  RPOP l 100
  RPOP l
  LTRIM l 10 -10
  LRANGE l 0 -1
  LRANGE copy 0 -1
  LTRIM copy 500 510
  LRANGE copy 0 -1
  LPOP l 100000
  EXISTS l
`;

/** Commands that would block, where they need not or may not. */
const blocking = `
  RPUSH a 1 2 3 4 5 6 7 8 9 10 11 12
  SET s text
  BLPOP a 0
  BRPOP none a 0
  BLPOP s a 0
  BLPOP a s 1
  BLMPOP 0 1 a LEFT
  BLMPOP 0 2 none a RIGHT COUNT 2
  BLMPOP x 1 a LEFT
  BLMPOP 0 0 a LEFT
  BLMPOP x 0 a LEFT
  BLMPOP x 1 a UP
  BLMPOP 0 1 a LEFT COUNT 0
  BLMPOP -1 1 a LEFT
  BLMOVE a b LEFT RIGHT 0
  BLMOVE a b UP RIGHT x
  BLMOVE a b LEFT RIGHT x
  BLMOVE a s LEFT RIGHT 0
  BLMOVE s a LEFT RIGHT 0
  BRPOPLPUSH a b 0
  BRPOPLPUSH a b -1
  BRPOPLPUSH s b 0
  BLPOP a
  BLPOP none -1
  BLPOP none x
  BLPOP none ''
  BLPOP none nan
  BLPOP none inf
  BLPOP none -inf
  BLPOP none 1e400
  BLPOP none 1e30
  BLPOP none -1e30
  BLPOP none -0.0011
  BLPOP none ' 1'
  BLPOP none 1e-5000
  RPUSH a 1 2 3 4 5 6 7 8 9 10 11 12
  BLPOP a 9223372036854775
  BLPOP a 9223372036854775.807
  BLPOP a 9223372036854775.808
  BLPOP a 9223370000000000
  BLPOP a -0.0001
  BLPOP a 1e-400
  BLPOP a 0x10
  BLPOP a -0.001
  MULTI
  BLPOP none 0
  BRPOP none 0
  BLMPOP 0 1 none LEFT
  BLMOVE none b LEFT RIGHT 0
  BRPOPLPUSH none b 0
  BLPOP a 0
  BLPOP none x
  EXEC
`;

export const LIST_LINES: Readonly<Record<string, string>> = {
  lists,
  'large lists': large,
  'blocking commands that do not block': blocking,
};

/** Templates of the corpus: `Q` is a key, most of the time with a list. Valkey cuts the index of LSET to 32 bits. */
export const LIST_TEMPLATES: readonly string[] = [
  'LPUSH Q V', 'LPUSH Q V V V V', 'RPUSH Q V', 'RPUSH Q V V V', 'RPUSH Q N N N', 'LPUSHX Q V', 'RPUSHX Q V', 'LLEN Q', 'LPOP Q',
  'RPOP Q', 'LPOP Q N', 'RPOP Q I', 'LINDEX Q N', 'LINDEX Q I', 'LRANGE Q N N', 'LRANGE Q I I', 'LRANGE Q 0 -1', 'LSET Q I V',
  'LINSERT Q D V V', 'LREM Q N V', 'LREM Q I V', 'LTRIM Q N N', 'LTRIM Q I I', 'LPOS Q V', 'LPOS Q V J N',
  'LPOS Q V J I J I', 'RPOPLPUSH Q Q', 'LMOVE Q Q D D', 'LMPOP N Q D', 'LMPOP 2 Q Q D', 'LMPOP 1 Q D J N', 'BLPOP Q Q -1', 'SET text V', 'DEL Q', 'COPY Q Q REPLACE', 'RENAME Q Q', 'EXISTS Q', 'TYPE Q', 'OBJECT ENCODING Q', 'EXPIRE Q 1000',
]; // biome-ignore format: a table
