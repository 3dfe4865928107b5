import { describe, expect, it } from 'vitest';
import { clusterViewOf, PlanError } from '../../src/index.ts';

const A = '07c37dfeb235213a872192d90877d0cd55635b91';
const B = '67ed2db8d677e59ec4a4cefb06858cf2a1a89fa1';
const C = '292f8b365bb7edb5e285caf0b7e6ddc7265d2f4f';

describe('clusterViewOf', () => {
  it('reads nodes, their slots, and open slots', () => {
    const view = clusterViewOf(
      [
        `${A} 127.0.0.1:30004@31004,hostname4 slave,fail? ${B} 0 1426238317239 4 connected`,
        `${B} ::1:30002@31002 master - 0 1426238316232 2 connected 5461-10922 42`,
        `${C} 10.0.0.1:30001 myself,master - 0 0 7 connected 0-41 43 [43->-${B}] [50-<-${B}]`,
        '',
      ].join('\n'),
    );
    expect(view.self).toBe(C);
    expect(view.nodes.map(({ slots, ...node }) => ({ ...node, slots: String(slots) }))).toEqual([
      {
        id: A,
        host: '127.0.0.1',
        port: 30004,
        busPort: 31004,
        hostname: 'hostname4',
        flags: ['slave', 'fail?'],
        role: 'replica',
        primary: B,
        configEpoch: 4,
        slots: '',
      },
      {
        id: B,
        host: '::1',
        port: 30002,
        busPort: 31002,
        flags: ['master'],
        role: 'primary',
        primary: null,
        configEpoch: 2,
        slots: '42 5461-10922',
      },
      {
        id: C,
        host: '10.0.0.1',
        port: 30001,
        flags: ['myself', 'master'],
        role: 'primary',
        primary: null,
        configEpoch: 7,
        slots: '0-41 43',
      },
    ]);
    expect([...view.migrating]).toEqual([[43, B]]);
    expect([...view.importing]).toEqual([[50, B]]);
  });

  it('reads what Valkey prints for a node of Redis 8', () => {
    const { nodes } = clusterViewOf(
      `${A} ${B}ects:0\r\n\r\n# Persistence\r\n:7001@17001 master - 0 0 1 connected 5\n` +
        `${B} ${A}.example:7002@17002 master - 0 0 2 connected\n` +
        `${C} 10.0.0.1:7003@17003 myself,master - 0 0 3 connected\n`,
    );
    expect(nodes.map(({ host, port }) => `${host}:${port}`)).toEqual([
      ':7001',
      `${A}.example:7002`,
      '10.0.0.1:7003',
    ]);
  });

  it.each([
    ['nothing', ''],
    ['no line of the node itself', `${A} :0@0 master,noaddr - 0 0 0 disconnected`],
    ['an error', 'ERR This instance has cluster support disabled'],
    ['a line that is cut', `${A} 127.0.0.1:1@2 myself,master - 0 0`],
    ['a slot that does not exist', `${A} 127.0.0.1:1@2 myself,master - 0 0 1 connected 16384`],
    ['a broken mark', `${A} 127.0.0.1:1@2 myself,master - 0 0 1 connected [1->${B}]`],
  ])('refuses %s', (_, text) => {
    expect(() => clusterViewOf(text)).toThrow(PlanError);
  });
});
