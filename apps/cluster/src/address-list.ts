/** The addresses of a list such as `db1:6379,db2:6379`. A URL or the path of a socket may contain commas. */
export function splitAddresses(word: string): string[] {
  return /[/@]/.test(word) ? [word] : word.split(',');
}
