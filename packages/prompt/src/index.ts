/**
 * | name | what it does |
 * |---|---|
 * | `wordsOf`, `quote` | from a line to the bytes of its words, and from bytes to a word |
 * | `commandOf` | the command that words name |
 * | `completionsOf`, `hintOf` | what may follow an unfinished line |
 * | `helpText` | describes a command or a group of commands |
 * | `mayHavePassword` | whether a line must stay out of a history |
 * | `typedText` | a reply as redis-cli prints it on a terminal |
 *
 * @packageDocumentation
 */

export { commandOf } from './commands.ts';
export { completionsOf, hintOf } from './completion.ts';
export { helpText } from './help.ts';
export { mayHavePassword } from './passwords.ts';
export { typedText } from './typed-text.ts';
export { quote, wordsOf } from './words.ts';
