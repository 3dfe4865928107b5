// Commands that run inside one another: an inner command neither sees nor changes the state of the outer one.

import { describe, expect, test } from 'vitest';
import { argumentsOf } from '../../../../scripts/testing/resp.ts';
import { testCluster } from '../../test/support/cluster-node.ts';
import { replicating } from '../../test/support/replicating.ts';
import { type TestCommandSpec, withCommands } from '../../test/support/test-commands.ts';
import { TestNode, text } from '../../test/support/test-node.ts';
import { KeyEventClass } from '../services/notifications/key-events.ts';
import type { CommandContext } from './context.ts';

const FAILED =
  '-ERR internal error: the command has failed and has changed nothing. The log of the server says more.\r\n';

/** Runs a command inside another one, as EXEC and scripts do. */
function callInside(context: CommandContext, line: string, session = context.session): void {
  const args = argumentsOf(line.split(' '));
  context.call(session, context.server.table.resolve(args)!, args);
}

/** What a handler can see of its own call, and of the modes that it runs in. */
function stateOf(context: CommandContext): unknown {
  const { session, command, database, slot, nowMs, dirty, failed, isReplaced, server } = context;
  return {
    state: {
      session: session.id,
      command: command.fullName,
      slot,
      nowMs,
      dirty,
      failed,
      isReplaced,
    },
    database: server.databases.indexOf(database),
    touches: database.touchOnFind,
    expiredKeys: server.keyspace.expiredKeys,
    depth: server.callDepth,
  };
}

/** `OUTER line`: writes an array of two, runs the line inside, and then an element of its own. */
function outer(check: (before: unknown, after: unknown) => void): TestCommandSpec {
  return {
    run: (context, args, reply) => {
      reply.array(2);
      const before = stateOf(context);
      callInside(context, text(args.buffer.slice(args.starts[1], args.ends[1])));
      check(before, stateOf(context));
      reply.simple('outer');
    },
  };
}

function throws(): never {
  throw new TypeError('a bug');
}

describe('an inner command that throws', () => {
  const places: Readonly<Record<string, TestCommandSpec['run']>> = {
    'at once': throws,
    'while expired keys are treated in another way': (context) =>
      context.withExpired('keep', throws),
    'while keys do not count as accessed': (context) => context.withoutTouch(throws),
    'after half a reply': (_context, _args, reply) => {
      reply.array(3);
      reply.integer(1);
      throws();
    },
    'after an error': (context) => {
      context.error('ERR wrong');
      throws();
    },
    'after it has replaced what replicas get': (context) => {
      context.propagateAs('DEL').word('a');
      throws();
    },
    'inside a further command': (context) => {
      context.withExpired('keep', () => callInside(context, 'deepest'));
      throws();
    },
  };

  for (const [place, run] of Object.entries(places)) {
    test(place, () => {
      const states: unknown[] = [];
      const commands = withCommands({
        outer: outer((before, after) => states.push(before, after)),
        inner: { run },
        deepest: { run: (context) => context.withoutTouch(throws) },
      });
      const { client, node, replication } = replicating('primary', { commands });
      client.run('CLIENT', 'NO-TOUCH', 'ON');
      expect(client.run('OUTER', 'INNER')).toBe(`*2\r\n${FAILED}+outer\r\n`);
      expect(states[1]).toEqual(states[0]);
      expect(replication.take()).toEqual([]);
      expect(node.keyspace.databases[0].touchOnFind).toBe(true);
      expect(node.keyspace.expiredKeys).toBe('delete');
      expect(client.run('SET', 'a', '1')).toBe('+OK\r\n');
      expect(replication.take()).toEqual(['0 SET a 1']);
    });
  }
});

test('calls may be nested as deeply as they come', () => {
  const depths: number[] = [];
  const commands = withCommands({
    down: {
      run: (context, args, reply) => {
        depths.push(context.server.callDepth);
        const rest = Number(text(args.buffer.slice(args.starts[1], args.ends[1])));
        if (rest > 0) callInside(context, `down ${rest - 1}`);
        reply.integer(rest);
        expect([context.isInner, context.server.callDepth]).toEqual([rest < 9, 10 - rest]);
      },
    },
  });
  const client = new TestNode({ commands }).connect();
  expect(client.run('DOWN', '9')).toBe(
    ':0\r\n:1\r\n:2\r\n:3\r\n:4\r\n:5\r\n:6\r\n:7\r\n:8\r\n:9\r\n',
  );
  expect(depths).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
});

test('a command can run others for a session of its own, as a script does', () => {
  const commands = withCommands({
    run: {
      run: (context, _args, reply) => {
        const { session } = script;
        session.database = 3;
        callInside(context, 'SET a 1', session);
        callInside(context, 'GET a', session);
        callInside(context, 'SELECT 5', session);
        expect([context.database, context.session.database]).toEqual([databases[0], 0]);
        reply.simple('done');
      },
    },
  });
  const { client, node, replication } = replicating('primary', { commands });
  const { databases } = node.keyspace;
  const script = node.connect();
  expect(client.run('RUN')).toBe('+done\r\n');
  expect(script.take()).toBe('+OK\r\n$1\r\n1\r\n+OK\r\n');
  expect(replication.take()).toEqual(['3 SET a 1']);
  expect(client.run('GET', 'a')).toBe('$-1\r\n');
});

test('what replicas get in place of the outer command survives an inner one', () => {
  const commands = withCommands({
    outer: {
      run: (context, args, reply) => {
        context.changed(args, 0, KeyEventClass.generic, 'test');
        context.propagateAs('SET').word('outer').word('1');
        callInside(context, 'SET a 1 EX 100');
        callInside(context, 'GET a');
        reply.simple('done');
      },
    },
  });
  const { client, replication, node } = replicating('primary', { commands });
  client.run('OUTER');
  expect(replication.take()).toEqual([
    'MULTI',
    `0 SET a 1 PXAT ${node.nowMs + 100_000}`,
    '0 SET outer 1',
    'EXEC',
  ]);
});

describe('EXEC in the stream of the primary', () => {
  test('sees expired keys in each command, and clients see none afterwards', () => {
    const { node, client, fromPrimary } = replicating('replica');
    fromPrimary('SET', 'a', '5', 'PX', '10');
    node.nowMs += 20;
    for (const line of ['MULTI', 'INCR a', 'GET a', 'INCR a']) fromPrimary(...line.split(' '));
    fromPrimary('EXEC');
    expect(client.run('GET', 'a')).toBe('$-1\r\n');
    expect(node.keyspace.expiredKeys).toBe('hide');
    fromPrimary('PERSIST', 'a');
    expect(client.run('GET', 'a')).toBe('$1\r\n7\r\n');
  });

  test('puts each key into its slot', () => {
    const cluster = testCluster();
    const { node } = cluster;
    const { session } = node.connect({ isPrimaryLink: true });
    for (const line of ['MULTI', 'SET a 1', 'SET b 1', 'EXEC']) {
      node.processor.executeFromPrimary(session, argumentsOf(line.split(' ')));
    }
    const [database] = node.keyspace.databases;
    expect([database.countInSlot(15495), database.countInSlot(3300)]).toEqual([1, 1]);
  });

  test('ends the process if one of its commands throws, because the stream cannot begin again inside it', () => {
    const { node, replication, fromPrimary } = replicating('replica');
    Object.assign(node.ports, { random: throws });
    fromPrimary('SET', 'a', '1');
    fromPrimary('MULTI');
    fromPrimary('RANDOMKEY');
    expect(() => fromPrimary('EXEC')).toThrow(expect.objectContaining({ code: 'ASSERTION' }));
    expect(node.calls).toEqual(['commandThrew randomkey, fatal']);
    expect(replication.calls).toEqual([]);
    expect(node.keyspace.expiredKeys).toBe('hide');
  });
});
