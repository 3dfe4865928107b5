/**
 * A pattern has `*`, `?`, `[a-z]`, `[^a-z]`, and `\` before a literal byte. It is parsed once, and matches any range of bytes.
 *
 * @packageDocumentation
 */

export { GlobPattern, GlobPatternError, PATTERN_BYTES_MAX } from './glob.ts';
