/**
 * Scalable Bloom filters with the commands, hashes and file format of RedisBloom.
 *
 * @packageDocumentation
 */

export { bloom } from './bloom.ts';
