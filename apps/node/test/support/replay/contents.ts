// All data of a server as texts that do not depend on its make, its encodings or its clock.

import { encodeCommands, latin1, type Reply, ReplyError } from '@slotmesh/resp';
import { registersOf } from '../../../../../packages/operator/src/import/hyperloglog.ts';
import { TestClient } from '../../../../../scripts/testing/clients/test-client.ts';

/** By `database key aspect`. */
export type Contents = Map<string, string>;
type Question = readonly [command: string, show: (reply: Reply) => Record<string, unknown>];

const list = (reply: Reply | undefined): Reply[] => (Array.isArray(reply) ? reply : []);
const asText = (reply: Reply): string =>
  reply instanceof Uint8Array
    ? latin1(reply, 0, reply.length)
    : String(Array.isArray(reply) ? reply.map(asText) : reply);
const texts = (reply: Reply): string[] => list(reply).map(asText);
const pairs = (reply: Reply): [string, Reply][] =>
  list(reply).flatMap((one, i, all) => (i % 2 === 0 ? [[asText(one), all[i + 1]]] : []));

const EXPIRY: Question = ['PEXPIRETIME @', (expiry) => ({ expiry })];
const QUESTIONS: Readonly<Record<string, readonly Question[]>> = {
  none: [],
  string: [
    [
      'GET @',
      (bytes) => ({
        string: Buffer.from(registersOf(bytes as Uint8Array) ?? (bytes as Uint8Array)).toString(
          'latin1',
        ),
      }),
    ],
  ],
  list: [['LRANGE @ 0 -1', (reply) => ({ list: texts(reply) })]],
  set: [['SMEMBERS @', (reply) => ({ set: texts(reply).sort() })]],
  zset: [
    [
      'ZRANGE @ 0 -1 WITHSCORES',
      (reply) => ({
        zset: pairs(reply).map(
          ([name, score]) => `${name}=${Number(asText(score).replace('inf', 'Infinity'))}`,
        ),
      }),
    ],
  ],
  hash: [
    ['HGETALL @', (reply) => ({ hash: pairs(reply).map(asText).sort() })],
    [
      'HPEXPIRETIME @ FIELDS 5 0 1 2 3 5',
      (reply) => ({
        fields: texts(reply).flatMap((time, i) => (Number(time) < 0 ? [] : `${i}=${time}`)),
      }),
    ],
  ],
  stream: [['XINFO STREAM @ FULL COUNT 0', showStream]],
};

function showStream(reply: Reply): Record<string, unknown> {
  const stream = new Map(pairs(reply));
  const groups = list(stream.get('groups')).map((one) => new Map(pairs(one)));
  const of = (fields: Map<string, Reply>, ...names: string[]): string[] =>
    names.map((name) => asText(fields.get(name) ?? null));
  // Other makes show the consumer that holds our released entries.
  const visible = (name: string): string => name.replace('slotmesh:released', '');
  const pending = groups.map((group) => list(group.get('pending')).map(texts));
  return {
    entries: of(stream, 'entries', 'last-generated-id'),
    counters: of(stream, 'entries-added', 'max-deleted-entry-id'),
    groups: groups.map((group) => of(group, 'name', 'last-delivered-id')),
    read: groups.map((group) => of(group, 'entries-read')),
    pending: pending.map((all) => all.map(([id, owner]) => `${id}=${visible(owner)}`)).join(';'),
    deliveries: pending.map((all) => all.map(([id, , , count]) => `${id}=${count}`)).join(';'),
    consumers: groups
      .map((group) =>
        list(group.get('consumers'))
          .map((one) => visible(texts(one)[1]))
          .filter(Boolean),
      )
      .join(';'),
  };
}

export function contentsOf(port: number): Promise<Contents> {
  return TestClient.with(port, async (client) => {
    const ask = (lines: string[]): Promise<Reply[]> =>
      client.write(encodeCommands(lines.map((line) => line.split(' ')))).take(lines.length);
    const contents: Contents = new Map();
    await ask(['READONLY', 'CLIENT IMPORT-SOURCE ON']);
    for (const database of [0, 1]) {
      // The weights of SORT end with a digit. No case changes them.
      const keys = texts((await ask([`SELECT ${database}`, 'KEYS *[^0-9]']))[1]);
      const types = texts(await ask(keys.map((key) => `TYPE ${key}`)));
      const questions = keys.flatMap((key, i) => {
        if (!Object.hasOwn(QUESTIONS, types[i])) throw new Error(`${key}: ${types[i]}`);
        return [EXPIRY, ...QUESTIONS[types[i]]].map(([line, show]) => ({
          key,
          show,
          line: line.replace('@', key),
        }));
      });
      const replies = await ask(questions.map(({ line }) => line));
      for (const [i, { key, show }] of questions.entries()) {
        const reply = replies[i];
        if (reply instanceof ReplyError && !/unknown command/.test(reply.message)) throw reply;
        for (const [aspect, value] of Object.entries(show(reply)))
          contents.set(`${database} ${key} ${aspect}`, String(value));
      }
    }
    return contents;
  });
}
