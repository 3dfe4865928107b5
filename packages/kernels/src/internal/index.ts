// For the other packages of slotmesh. This entry may change in any release.

export { checkBytes, wrongType } from '../argument-types.ts';
export { Crc64, POLYNOMIAL_HIGH, POLYNOMIAL_LOW } from '../crc64.ts';
export { avoidKernels } from '../loading.ts';
