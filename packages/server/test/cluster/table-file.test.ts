import { seededRandom } from '@slotmesh/machine';
import { parseNodesConf } from '@slotmesh/nodes-conf';
import { Topology } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { TableFile } from '../../src/cluster/table-file.ts';
import type { Host } from '../../src/runtime/host.ts';
import { ControlledFiles, DISK_FULL } from '../support/controlled-files.ts';
import { surroundings } from '../support/surroundings.ts';

const PATH = '/nodes.conf';
const NEVER = Number.POSITIVE_INFINITY;

function tableFile() {
  const { time, hostTime } = surroundings();
  const files = new ControlledFiles(hostTime);
  const host = { time: hostTime, files } as unknown as Host;
  const open = () => new TableFile(host, PATH, seededRandom(1));
  const file = open();
  const events: string[] = [];
  const topology = new Topology({
    id: 'a'.repeat(40),
    address: { host: '', port: 7000, altPort: 0, busPort: 17_000 },
    createdMs: 0,
  });
  file.follow(topology, {
    saving: () => events.push(`saving ${topology.currentEpoch}`),
    saved: (position) => events.push(`saved ${position}`),
    failed: ({ code }) => events.push(code),
  });
  const savedEpoch = () => parseNodesConf(files.disk.files.get(PATH) as Uint8Array).currentEpoch;
  return { time, files, file, events, topology, savedEpoch, open };
}

describe('TableFile', () => {
  it('makes one write of many saves, with the latest table', () => {
    const { time, files, file, events, topology, savedEpoch } = tableFile();
    topology.currentEpoch = 1;
    expect(file.save()).toBe(1);
    topology.currentEpoch = 2;
    expect([file.save(), file.save()]).toEqual([2, 3]);
    topology.currentEpoch = 3;
    expect([file.position, file.savedPosition]).toEqual([3, 0]);
    time.advance(0);
    expect(events).toEqual(['saving 1', 'saved 1', 'saving 3', 'saved 3']);
    expect(file.savedPosition).toBe(3);
    expect(savedEpoch()).toBe(3);
    expect(files.writes).toBe(2);
    expect(files.text(`${PATH}.bak`)).toContain('currentEpoch 1');
  });

  it('never runs two writes at once, also when it is asked from inside a callback', () => {
    const { time, files, file, topology } = tableFile();
    let most = 0;
    let asked = 0;
    const saveMore = (): void => {
      most = Math.max(most, files.underWay);
      if (asked++ < 5) file.save();
    };
    file.follow(topology, { saving: saveMore, saved: saveMore, failed: saveMore });
    file.save();
    file.save();
    time.advance(0);
    expect(most).toBeLessThanOrEqual(1);
    expect(file.savedPosition).toBe(file.position);
    expect(file.position).toBe(7);
  });

  it('tries again until the table is saved, with longer and longer waits', () => {
    const { time, files, file, events, topology, savedEpoch } = tableFile();
    files.failure = DISK_FULL;
    file.save();
    time.advance(0);
    expect(file.failure).toBe(DISK_FULL);
    // Saves that are asked for meanwhile cause no write of their own.
    file.save();
    expect(files.writes).toBe(1);
    time.advance(60_000);
    expect(files.writes).toBeGreaterThan(8);
    expect(files.writes).toBeLessThan(25);
    expect(file.savedPosition).toBe(0);
    files.failure = null;
    topology.currentEpoch = 9;
    time.advance(10_000);
    expect(events.slice(-2)).toEqual(['saving 9', 'saved 2']);
    expect(file.failure).toBeNull();
    expect(savedEpoch()).toBe(9);
    expect(time.nextMs).toBe(NEVER);
    // The waits begin anew.
    files.failure = DISK_FULL;
    file.save();
    time.advance(0);
    const { writes } = files;
    time.advance(250);
    expect(files.writes).toBe(writes + 1);
  });

  it('keeps the file locked until it is closed, and its last write is over', () => {
    const { time, files, file, topology, savedEpoch, open } = tableFile();
    expect(open).toThrow(expect.objectContaining({ code: 'LOCKED' }));
    files.isHeld = true;
    file.save();
    topology.currentEpoch = 5;
    let isClosed = false;
    file.close(true, () => {
      isClosed = true;
    });
    time.advance(1000);
    expect(isClosed).toBe(false);
    expect(open).toThrow();
    files.isHeld = false;
    files.release();
    time.advance(0);
    expect(isClosed).toBe(true);
    expect(savedEpoch()).toBe(5);
    expect(open).not.toThrow();
  });

  it('tries once more when it is closed, and then gives up', () => {
    const { time, files, file } = tableFile();
    files.failure = DISK_FULL;
    file.save();
    time.advance(0);
    let isClosed = false;
    file.close(true, () => {
      isClosed = true;
    });
    time.advance(0);
    expect(isClosed).toBe(true);
    time.advance(60_000);
    expect(files.writes).toBe(2);
  });
});
