import { test } from 'vitest';
import { run } from '../bench/execute.bench.ts';
import { run as runKernels } from '../bench/kernels.bench.ts';

test('the bench runs', () => run({ quick: true }));

test('the bench of the kernels runs', () => runKernels({ quick: true }));
