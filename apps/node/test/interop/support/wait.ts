export { eventually, type WaitOptions } from '../../../../../scripts/testing/eventually.ts';
