// What other clients see of scripts, against real servers.

import { NEWER_SERVERS, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { describeScenes } from '../../test/support/scenes.ts';

const SCENES: Readonly<Record<string, string>> = {
  'MONITOR shows scripts and their commands': `
    1: MONITOR
    0: EVAL "redis.call('set', KEYS[1], 'x') redis.call('select', 2) return redis.pcall('incr', KEYS[1])" 1 k
    0: EVAL "return redis.pcall('nope')" 0; EVAL "return redis.call('get')" 0; EVAL "wrong" 0; EVALSHA x 0
    0: EVAL_RO "return redis.call('set', 'k', 1)" 0; SCRIPT LOAD "return 1"; SCRIPT EXISTS x
    0: MULTI; EVAL "return redis.call('get', 'k')" 0; EXEC
  `,
  'waiting clients are served when the script is over': `
    0: BLPOP list 0
    1: EVAL "redis.call('rpush', 'list', 'a', 'b') return redis.call('lpop', 'list')" 0
    0: BLPOP list 0
    1: EVAL "redis.call('rpush', 'list', 'a') return redis.call('lpop', 'list')" 0
    1: EVAL "return redis.call('blpop', 'list', 0)" 0
    1: EVAL "redis.call('rpush', 'list', 'c') error('x')" 0
    0: BLMOVE list other LEFT LEFT 0
    1: MULTI; EVAL "return redis.call('rpush', 'list', 'd')" 0; LLEN list; EXEC
  `,
  'scripts change watched keys': `
    0: WATCH a
    1: EVAL "return redis.call('get', 'a')" 1 a
    0: MULTI; PING; EXEC; WATCH a
    1: EVAL "return redis.call('set', 'a', 1)" 0
    0: MULTI; PING; EXEC; WATCH a
    0: EVAL "return redis.call('set', 'a', 2)" 0
    0: MULTI; PING; EXEC
  `,
  'messages and notifications leave in their order': `
    0: CONFIG SET notify-keyspace-events KEA
    1: PSUBSCRIBE *
    0: EVAL "redis.call('set', 'a', 1) redis.call('publish', 'c', 'm') redis.call('del', 'a') return 1" 0
    0: EVAL "return redis.call('subscribe', 'c')" 0
    0: CLIENT REPLY SKIP; HELLO 3; SUBSCRIBE c
    0: EVAL "return redis.call('publish', 'c', 'm')" 0
    0 ours: ":2\\r\\n>3\\r\\n$7\\r\\nmessage\\r\\n$1\\r\\nc\\r\\n$1\\r\\nm\\r\\n"
  `,
  'errors are counted once': `
    0: CONFIG RESETSTAT
    0: EVAL "return redis.call('incr', 'x', 'y')" 0; EVAL "return redis.pcall('nope')" 0; EVAL "redis.pcall('nope') return 1" 0
    0: SET s x; EVAL "return redis.call('lpush', 's', 1)" 0; EVAL "return redis.error_reply('MY error')" 0; EVAL "error('x')" 0
    0: EVAL "return {err = 'OTHER error'}" 0; EVALSHA x 0; FCALL none 0
    0: INFO errorstats
  `,
};

describeScenes('several clients and scripts', SCENES, VALKEY_9);

const TRACKING_SCENES = {
  'a client tracks the keys that its script reads, declared or not': `
    1: MSET read 1 given 1 unused 1 written 1
    0: CLIENT REPLY SKIP; HELLO 3; CLIENT TRACKING ON
    0: EVAL "return redis.call('get', 'read')" 1 given; EVAL "return 1" 1 unused
    0: EVAL "return redis.call('set', KEYS[1], 2)" 1 written
    1: SET read 2
    1: SET given 2
    1: SET unused 2
    1: SET written 3
    0: EVAL "return redis.call('get', KEYS[1])" 1 given; EVAL "return redis.call('set', KEYS[1], 3)" 1 given
    0: CLIENT TRACKING OFF; CLIENT TRACKING ON NOLOOP
    0: EVAL "return redis.call('get', KEYS[1])" 1 given; EVAL "return redis.call('set', KEYS[1], 3)" 1 given
    0: CLIENT TRACKING OFF; CLIENT TRACKING ON BCAST
    1: EVAL "redis.call('set', 'a', 1) redis.call('set', 'b', 1)" 0
  `,
};

for (const newer of NEWER_SERVERS) describeScenes('tracking and scripts', TRACKING_SCENES, newer);
