// The types of `call.execute`. Replies are those of RESP3, whatever the client speaks.

import type { Key } from './key.ts';
import type { CommandError } from './reply.ts';

/**
 * Runs a command. Its name decides the type of the reply, for the common commands. `Text` stands for the strings in it.
 * Doubles are numbers, sets are arrays, and an integer beyond 2^53 is a bigint.
 */
export type Execute<Text> = <Name extends string, const Words extends readonly Word[]>(
  name: Name,
  ...words: Words
) => ReplyTo<Uppercase<Name>, Words, Text>;

type Word = Key | string | number | bigint | Uint8Array;

type AnyReply<Text> =
  | null
  | boolean
  | number
  | bigint
  | string
  | Text
  | CommandError
  | AnyReply<Text>[]
  | Map<AnyReply<Text>, AnyReply<Text>>;

// biome-ignore format: one case a line
type ReplyTo<Name, Words extends readonly Word[], Text> =
  Name extends GivesNumber ? number
  : Name extends GivesLargeInteger ? number | bigint
  : Name extends GivesText ? Text | null
  : Name extends GivesTexts ? Text[]
  : Name extends 'MGET' | 'HMGET' ? (Text | null)[]
  : Name extends 'HGETALL' ? Map<Text, Text>
  : Name extends 'LPOP' | 'RPOP' | 'SPOP' ? (Words['length'] extends 1 ? Text : Text[]) | null
  : Name extends 'ZSCORE' ? number | null
  : Name extends 'ZADD' ? IfOption<Words, 'INCR', number | null, number>
  : Name extends 'ZRANK' | 'ZREVRANK' ? IfOption<Words, 'WITHSCORE', [number, number], number> | null
  : Name extends GivesMembers ? IfOption<Words, 'WITHSCORES', [Text, number][], Text[]>
  : AnyReply<Text>;

type IfOption<Words extends readonly Word[], Option, With, Without> = true extends {
  [I in keyof Words]: Words[I] extends string
    ? Uppercase<Words[I]> extends Option
      ? true
      : false
    : false;
}[number]
  ? With
  : Without;

// biome-ignore format: one data type a line
type GivesNumber =
  | 'DEL' | 'UNLINK' | 'EXISTS' | 'EXPIRE' | 'PEXPIRE' | 'EXPIREAT' | 'PEXPIREAT' | 'PERSIST' | 'TTL' | 'PTTL'
  | 'APPEND' | 'STRLEN' | 'SETNX' | 'SETRANGE' | 'SETBIT' | 'GETBIT' | 'BITCOUNT' | 'PFADD' | 'PFCOUNT'
  | 'HSET' | 'HSETNX' | 'HDEL' | 'HLEN' | 'HEXISTS' | 'HSTRLEN'
  | 'LPUSH' | 'RPUSH' | 'LLEN' | 'LREM' | 'LINSERT'
  | 'SADD' | 'SREM' | 'SCARD' | 'SISMEMBER' | 'SMOVE'
  | 'ZINCRBY' | 'ZREM' | 'ZCARD' | 'ZCOUNT' | 'ZREMRANGEBYRANK' | 'ZREMRANGEBYSCORE'
  | 'XLEN' | 'XDEL' | 'XTRIM' | 'XACK'
  | 'PUBLISH' | 'SPUBLISH';

type GivesLargeInteger = 'INCR' | 'DECR' | 'INCRBY' | 'DECRBY' | 'HINCRBY';
type GivesText = 'GET' | 'GETDEL' | 'GETEX' | 'HGET' | 'LINDEX' | 'LMOVE' | 'XADD';
type GivesTexts = 'HKEYS' | 'HVALS' | 'LRANGE' | 'SMEMBERS' | 'SINTER' | 'SUNION' | 'SDIFF';
type GivesMembers = 'ZRANGE' | 'ZREVRANGE' | 'ZRANGEBYSCORE' | 'ZREVRANGEBYSCORE';
