import { expect, it } from 'vitest';
import { MetricsPage } from '../src/index.ts';

const A = { name: 'a_total', type: 'counter', help: 'one\\two\n"three"' } as const;
const B = { name: 'b', type: 'summary', help: 'b' } as const;

it('groups samples by family, escapes, and keeps the last of two equal series', () => {
  const page = new MetricsPage();
  page.add(A, 1, { node: 'x' });
  page.add(B, Number.POSITIVE_INFINITY, {}, '_sum');
  page.add(A, Number.NaN, { node: 'ü\\"\n} 1' });
  page.add(B, Number.NEGATIVE_INFINITY);
  page.add(A, 2.5, { node: 'x' });
  expect(page.text()).toBe(String.raw`# HELP a_total one\\two\n"three"
# TYPE a_total counter
a_total{node="x"} 2.5
a_total{node="ü\\\"\n} 1"} NaN
# HELP b b
# TYPE b summary
b_sum +Inf
b -Inf
`);
});

it('refuses invalid names, and stays as it was', () => {
  const page = new MetricsPage();
  expect(() => page.add({ ...A, name: 'a-b' }, 1)).toThrow('"a-b" is not a valid name');
  expect(() => page.add(A, 1, { '1x': '' })).toThrow(RangeError);
  expect(page.text()).toBe('');
});
