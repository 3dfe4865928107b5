// A client that ends a subscription under traffic gets its last message before the confirmation, as from one server.

import { expect, it } from 'vitest';
import { DurableScene } from '../support/durable-messages.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

const SCENES = {
  'a durable shard': () => new DurableScene(),
  'a plain cluster': () => new VirtualProxy(),
};
const COMMANDS = [
  ['SUBSCRIBE b', 'PUBLISH', 'UNSUBSCRIBE b'],
  ['PSUBSCRIBE b*', 'PUBLISH', 'PUNSUBSCRIBE'],
  ['SSUBSCRIBE b', 'SPUBLISH', 'SUNSUBSCRIBE b'],
];

it.each(Object.keys(SCENES))(
  'sends no message after the end of its subscription, at %s',
  (name) => {
    const scene = SCENES[name]();
    const publisher = scene.connect();
    for (const [begin, publish, end] of COMMANDS) {
      const client = scene.connect();
      client.call(...begin.split(' '));
      for (let step = 0; step < 40; step++) {
        publisher.send(publish, 'b', 'text');
        if (step === 20) client.send(...end.split(' '));
        scene.cluster.advance(1);
      }
      scene.cluster.advance(1000);
      const kinds = client.received.map(([kind]) => kind);
      expect(kinds.at(-2)).toMatch(/message$/);
      expect(kinds.at(-1)).toBe(end.split(' ')[0].toLowerCase());
    }
  },
);
