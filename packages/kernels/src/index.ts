// Ask `kernelsFor` before each loop. If it returns null, run the same loop in plain code.

export type { BitOperation, BitRows, CrcState, Kernels } from './kernels.ts';
export { kernelsFor, withoutKernels } from './loading.ts';
