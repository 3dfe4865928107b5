/**
 * The `JSON.` commands and their type, with the replies of Redis 8.8.
 *
 * @packageDocumentation
 */

export { json } from './extension.ts';
