// A nodes.conf that was cut or damaged is refused with a line that says what is wrong, and is left as it was: guessing at
// slots and epochs is how clusters lose data. (What exactly counts as damage is told in the nodes-conf package's tests.)

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { formCluster, untilAgreed } from '../../../../scripts/testing/servers/fleet.ts';
import {
  redisServer,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

describeWithRedis('a damaged nodes.conf', () => {
  const fleet = useFleet();
  let servers: ServerProcess[];
  let victim: ServerProcess;
  let intact: Buffer;
  beforeAll(async () => {
    servers = await fleet.start([slotmeshNode, slotmeshNode, redisServer]);
    [victim] = servers;
    await formCluster(servers);
    await victim.kill('SIGTERM');
    intact = victim.readNodesConf();
  });

  /** Starts the node on these bytes and expects it to end by itself, complaining of the file. */
  async function expectRefused(damaged: Buffer): Promise<void> {
    writeFileSync(victim.nodesConfPath, damaged);
    victim.spawn();
    const { code, signal } = await victim.exited();
    expect(signal).toBeNull();
    expect(code).not.toBe(0);
    const complaints = victim
      .log()
      .split('\n')
      .filter((line) => line.includes('nodes.conf'));
    expect(complaints, victim.log()).toHaveLength(1);
    expect(complaints[0]).toContain('nodes.conf.bak over it');
    expect(victim.log()).not.toContain('Ready to accept connections');
    expect(victim.log()).not.toMatch(/^\s+at .*:\d+:\d+\)?$/m); // no stack trace
    expect(victim.readNodesConf().equals(damaged)).toBe(true);
  }

  const flip = (offset: number, bit: number): Buffer => {
    const damaged = Buffer.from(intact);
    damaged[offset] ^= bit;
    return damaged;
  };

  it.each([0.05, 0.2, 0.4, 0.6, 0.8, 0.95])('cut after %d of its length', async (part) => {
    await expectRefused(intact.subarray(0, Math.floor(intact.length * part)));
  });

  it('cut within its checksum, or by its last line', async () => {
    await expectRefused(intact.subarray(0, intact.length - 2));
    await expectRefused(intact.subarray(0, intact.lastIndexOf('\n', intact.length - 2) + 1));
  });

  it('with a flipped bit in an id, a slot range, an epoch, the flags', async () => {
    const text = intact.toString('latin1');
    const at = (pattern: RegExp): number => {
      const match = pattern.exec(text);
      if (match === null) throw new Error(`no ${pattern} in\n${text}`);
      return match.index + match[0].length - 1;
    };
    for (const pattern of [
      /^[0-9a-f]{20}/m,
      /\d+-\d+$/m,
      /currentEpoch \d/,
      /lastVoteEpoch \d/,
      /myself,mas/,
    ]) {
      await expectRefused(flip(at(pattern), 1));
    }
  });

  it('that holds something else', async () => {
    await expectRefused(Buffer.from('port 7000\ncluster-enabled yes\n'));
    await expectRefused(Buffer.from(intact.map((byte) => byte ^ 0x80)));
  });

  it('that is empty, for the id and the votes are lost', async () => {
    await expectRefused(Buffer.alloc(0));
  });

  it('given back with CRLF and an edited address lets the node return to its cluster', async () => {
    const edited = `${intact}`.replace(/ 127\.0\.0\.1(?=:\S+ master)/, ' 127.0.0.200');
    expect(edited).toContain('127.0.0.200');
    writeFileSync(victim.nodesConfPath, edited.replaceAll('\n', '\r\n'));
    await victim.start();
    await untilAgreed(servers);
    expect(existsSync(victim.nodesConfPath)).toBe(true);
    expect(readFileSync(victim.nodesConfPath, 'latin1')).toContain('myself');
  });
});
