import { afterEach, expect, test, vi } from 'vitest';

let copies = 0;
/** A copy of the module that has loaded nothing yet. */
const freshLoader = (): Promise<typeof import('../src/loading.ts')> =>
  import(/* @vite-ignore */ `../src/loading.ts?${copies++}`);

const { Module, Memory, Instance } = Reflect.get(globalThis, 'WebAssembly');

afterEach(() => {
  vi.unstubAllGlobals();
});

test('the module is compiled once, when enough long loops have run', async () => {
  const { kernelsFor, withoutKernels } = await freshLoader();
  for (let i = 0; i < 10_000; i++) kernelsFor(100);
  expect(kernelsFor(200_000)).toBeNull();
  const kernels = kernelsFor(200_000);
  expect(kernels?.countBits(Uint8Array.of(1, 7, 1), 1, 2)).toBe(3);
  expect(withoutKernels(() => kernelsFor(1e6))).toBeNull();
  expect(kernelsFor(1000)).toBe(kernels);
  expect(kernelsFor(100)).toBeNull();
});

function refuse(): never {
  throw new Error('refused');
}

test.each([
  ['has no WebAssembly', undefined],
  ['forbids its compilation', { Module: refuse, Memory, Instance }],
  ['has no address space for its memory', { Module, Memory: refuse, Instance }],
])('a runtime that %s gets no kernels, and is asked only once', async (_, api) => {
  const { kernelsFor } = await freshLoader();
  vi.stubGlobal('WebAssembly', api);
  expect(kernelsFor(1e6)).toBeNull();
  vi.unstubAllGlobals();
  expect(kernelsFor(1e6)).toBeNull();
});
