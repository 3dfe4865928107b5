// Several clients with streams, against the real redis-server: who waits and is served, keyspace notifications, watched keys.

import { VALKEY_9 } from '../../../../../scripts/testing/newer-servers.ts';
import { describeScenes } from '../../../test/support/scenes.ts';

const SCENES: Readonly<Record<string, string>> = {
  'XREAD waits for entries behind an id': `
    0: XREAD BLOCK 0 STREAMS s t $ $
    1: XREAD BLOCK 0 COUNT 1 STREAMS s 5
    2: XADD s 1-1 a b
    2: XADD s 5-1 a b
    0: XREAD BLOCK 0 STREAMS s t $ $
    2: XADD t 1-1 a b
    0: HELLO 3; XREAD BLOCK 0 STREAMS s t $ 0-5
    0: XREAD BLOCK 0 STREAMS s t $ 5
    2: XDEL s 1-1; XTRIM s MAXLEN 0; SET t x; DEL t; XGROUP CREATE t g 0 MKSTREAM
    2: XADD t 6 a b
    0: XREAD BLOCK 0 STREAMS s $
    2: MULTI; XADD s 7 a b; XADD s 8 a b; XADD t 9 a b; EXEC
    0: XREAD BLOCK 0 STREAMS u $
    2: XADD other 1 a b; RENAME other u
    0: XREAD BLOCK 0 STREAMS s t $ $
    2: MULTI; XADD t 10 a b; XADD s 10 a b; EXEC
  `,
  'XREADGROUP ends with the group or the stream': `
    2: XGROUP CREATE s g $ MKSTREAM; XGROUP CREATE s h $
    0: XREADGROUP GROUP g alice BLOCK 0 STREAMS s >
    1: XREADGROUP GROUP h bob BLOCK 0 STREAMS s >
    2: XGROUP DESTROY s g
    2: DEL s
    2: XGROUP CREATE s g $ MKSTREAM
    0: XREADGROUP GROUP g alice BLOCK 0 STREAMS s >
    1: XREAD BLOCK 0 STREAMS s $
    2: SET s x
    2: DEL s; XGROUP CREATE s g $ MKSTREAM
    0: XREADGROUP GROUP g alice BLOCK 0 STREAMS s >
    2: RENAME s t
    2: XADD s 1 a b; XGROUP CREATE s g $
    0: XREADGROUP GROUP g alice BLOCK 0 STREAMS s >
    2: FLUSHALL
    2: XGROUP CREATE s g $ MKSTREAM
    0: XREADGROUP GROUP g alice BLOCK 0 STREAMS s >
    2: CLIENT UNBLOCK ID0
  `,
  'watched streams': `
    1: XADD s 1 a b; XADD s 2 a b; XGROUP CREATE s g 0
    0: WATCH s
    1: XREADGROUP GROUP g c STREAMS s >
    0: MULTI; PING; EXEC; WATCH s
    1: XACK s g 1
    0: MULTI; PING; EXEC; WATCH s
    1: XCLAIM s g d 0 2
    0: MULTI; PING; EXEC; WATCH s
    1: XGROUP CREATE s h 0; XGROUP SETID s h 1; XGROUP CREATECONSUMER s h c; XGROUP DELCONSUMER s h c; XGROUP DESTROY s h
    0: MULTI; PING; EXEC; WATCH s
    1: XSETID s 5
    0: MULTI; PING; EXEC; WATCH s
    1: XTRIM s MAXLEN 5; XDEL s 99
    0: MULTI; PING; EXEC; WATCH s
    1: XDEL s 1
    0: MULTI; PING; EXEC; WATCH s
    1: XTRIM s MAXLEN 0
    0: MULTI; PING; EXEC; WATCH s
    1: XADD s 6 a b
    0: MULTI; PING; EXEC; WATCH t
    1: XGROUP CREATE t g 0 MKSTREAM
    0: MULTI; PING; EXEC
  `,
  'tracking of streams': `
    1: XADD s 1 a b; XGROUP CREATE s g 0
    0: HELLO 3; CLIENT TRACKING ON
    0: XRANGE s - +
    1: XREADGROUP GROUP g c STREAMS s >
    1: XADD s 2 a b
    0: XREAD STREAMS s 0
    1: XDEL s 1
    0: XLEN s; XINFO STREAM nothing; XPENDING s g
    1: XTRIM s MAXLEN 0
  `,
};

/** Since Redis 7.2 a consumer is created also by a command that gives it nothing. */
const CONSUMER_SCENES: Readonly<Record<string, string>> = {
  'XREADGROUP waits for new entries': `
    2: XGROUP CREATE s g $ MKSTREAM
    0: XREADGROUP GROUP g alice BLOCK 0 COUNT 1 STREAMS s >
    1: XREADGROUP GROUP g bob BLOCK 0 STREAMS s >
    2: XINFO GROUPS s
    2: XADD s 1 a b
    2: XADD s 2 a b
    2: XPENDING s g
    0: XREADGROUP GROUP g alice BLOCK 0 NOACK STREAMS s >
    1: XREADGROUP GROUP g bob BLOCK 0 STREAMS s >
    2: MULTI; XADD s 3 a b; XADD s 4 a b; EXEC
    2: XADD s 5 a b
    2: XPENDING s g
    0: XREADGROUP GROUP g alice BLOCK 0 STREAMS s 0
  `,
  'keyspace notifications of streams': `
    0: CONFIG SET notify-keyspace-events KEAn
    1: PSUBSCRIBE __key*
    0: XADD s 1 a b; XADD s MAXLEN 1 2 a b; XADD s MAXLEN ~ 1 3 a b; XADD s NOMKSTREAM 4 a b; XADD none NOMKSTREAM 4 a b
    0: XTRIM s MAXLEN 2; XTRIM s MAXLEN 2; XDEL s 4; XDEL s 4; XSETID s 9; XLEN s; XRANGE s - +
    0: XGROUP CREATE s g 0; XGROUP CREATE t g 0 MKSTREAM; XGROUP SETID s g 0; XGROUP CREATECONSUMER s g c; XGROUP CREATECONSUMER s g c
    0: XREADGROUP GROUP g c STREAMS s >; XREADGROUP GROUP g d STREAMS s >; XREADGROUP GROUP g d STREAMS s 0
    0: XCLAIM s g e 0 3; XCLAIM s g f 0 77; XAUTOCLAIM s g h 0 0; XACK s g 3
    0: XGROUP DELCONSUMER s g c; XGROUP DELCONSUMER s g c; XGROUP DESTROY s g; XGROUP DESTROY s g
    0: XADD s 10 a b; XTRIM s MAXLEN 0; COPY s u; DEL s
  `,
};

describeScenes('several clients and streams', SCENES, VALKEY_9);
describeScenes('several clients and consumers', CONSUMER_SCENES, VALKEY_9);
