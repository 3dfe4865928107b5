// Commands that change collections of all types.

import { RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import { BatchLoad } from '../../../../scripts/testing/servers/plain-servers.ts';
import type { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';

type Command = (string | number)[];

/** Changes collections until it is stopped. They grow and shrink, and some are created and deleted all the time. */
export class CollectionLoad extends BatchLoad {
  /** The keys that are there after `stop` do not expire. */
  static async start(server: ServerProcess): Promise<CollectionLoad> {
    await server.call('XGROUP', 'CREATE', 'load:x:read', 'group', '$', 'MKSTREAM');
    const connection = await RespConnection.open(server.port);
    const changes = new Changes();
    const keys = new Set<string>();
    const send = async (): Promise<unknown[]> => {
      const commands = changes.next();
      for (const word of commands.flat().map(String)) if (word.startsWith('load:')) keys.add(word);
      const replies = await connection.callAll(commands);
      for (const reply of replies) {
        if (reply instanceof Error && reply.message !== 'ERR no such key') throw reply;
      }
      return replies;
    };
    return new CollectionLoad(send, async () => {
      // KEYS would leave out keys that have just expired. They count in a digest until a command such as PERSIST deletes them.
      await connection.callAll([...keys].map((key) => ['PERSIST', key]));
      connection.close();
    });
  }
}

class Changes {
  #seed = 1;

  #below(limit: number): number {
    this.#seed = (Math.imul(this.#seed, 1_103_515_245) + 12_345) & 0x7fff_ffff;
    return (this.#seed >>> 8) % limit;
  }

  next(): Command[] {
    const [n, i] = [this.#below(1_000_000), this.#below(1000)];
    // Few elements in the first keys, and thousands in the last.
    const key = this.#below(8);
    const element = this.#below(4 ** key);
    const [list, set, zset] = [`load:l${key}`, `load:s${key}`, `load:z${key}`];
    const [hash, stream] = [`load:h${key}`, `load:x${key}`];
    return [
      ['RPUSH', list, n, `element ${i}`],
      ['LPUSH', list, 'x'.repeat(i)],
      ['LTRIM', list, 0, 4 ** key],
      ['LSET', list, 0, i],
      ['LINSERT', list, 'BEFORE', i, n],
      ['LREM', list, 1, n],
      ['LMOVE', list, 'load:l0', 'LEFT', 'RIGHT'],
      ['SADD', set, element, `member ${element}`],
      ['SREM', set, this.#below(4 ** key)],
      ['SPOP', set],
      ['SPOP', 'load:s4', 2],
      ['SUNIONSTORE', 'load:s:union', set, 'load:s3'],
      ['ZADD', zset, n / 8, element, i, `member ${element}`],
      ['ZINCRBY', zset, 1.5, element],
      ['ZPOPMIN', zset],
      ['ZREMRANGEBYRANK', zset, 4 ** key, -1],
      ['ZRANGESTORE', 'load:z:part', zset, 0, 10],
      ['HSET', hash, element, n, `field ${element}`, 'x'.repeat(i % 100)],
      ['HINCRBY', hash, `count ${i % 3}`, i],
      ['HINCRBYFLOAT', hash, `sum ${i % 3}`, 0.1],
      ['HDEL', hash, this.#below(4 ** key)],
      ['XADD', stream, 'MAXLEN', '~', 4 ** key, '*', 'field', n, 'other', i],
      ['XADD', stream, '*', `field ${i}`, n],
      ['XTRIM', stream, 'MAXLEN', 4 ** key],
      ['XREADGROUP', 'GROUP', 'group', 'one', 'COUNT', 2, 'STREAMS', 'load:x:read', '>'],
      ['XADD', 'load:x:read', 'MAXLEN', 500, '*', 'a', n],
      ['XAUTOCLAIM', 'load:x:read', 'group', 'two', 0, '-', 'COUNT', 1],
      ['PFADD', `load:hll${key}`, n, i],
      ['PFMERGE', 'load:hll', `load:hll${key}`],
      ['SORT', set, 'ALPHA', 'LIMIT', 0, 20, 'STORE', 'load:sorted'],
      ['EXPIRE', [list, set, zset, hash, stream][i % 5], 1 + (i % 5)],
      ['DEL', `load:${'lszhx'[i % 5]}${n % 4}`],
      ['RENAMENX', set, `load:renamed${key % 3}`],
      ['COPY', hash, 'load:copy', 'REPLACE'],
    ];
  }
}
