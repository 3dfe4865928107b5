import type { Finding, FindingCode } from '@slotmesh/operator';
import { expect, it } from 'vitest';
import { healthReportOf } from '../src/health-report.ts';

function warning(code: FindingCode): Finding {
  return { code, severity: 'warning', nodes: [], message: code, advice: '' };
}

it('counts a risk of placement for the status only on request', () => {
  const [risk, lag] = [warning('SINGLE_POINT_OF_FAILURE'), warning('REPLICA_LAGGING')];
  expect(healthReportOf([], [risk])).toMatchObject({ status: 'ok', findings: [], notes: [risk] });
  expect(healthReportOf([], [risk, lag])).toMatchObject({ status: 'warning', findings: [lag] });
  expect(healthReportOf([], [risk], true)).toMatchObject({ status: 'warning', findings: [risk] });
});
