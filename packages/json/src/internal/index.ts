/**
 * What the server needs to configure the extension.
 *
 * @packageDocumentation
 */

export { jsonWithWorkLimit } from '../extension.ts';
export { DEFAULT_WORK_MAX } from '../limits.ts';
