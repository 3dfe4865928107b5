/**
 * The `JSON.` commands and their type, with the replies of Redis 8.8 and the paths of Redis 8.10.
 *
 * @packageDocumentation
 */

export { json } from './extension.ts';
