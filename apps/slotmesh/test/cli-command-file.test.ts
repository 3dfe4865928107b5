import { expect, it } from 'vitest';
import { linesOf } from '../src/cli/command-file.ts';

async function read(chunks: string[]): Promise<string[]> {
  const lines: string[] = [];
  for await (const line of linesOf(chunks.map((chunk) => Buffer.from(chunk, 'latin1')))) {
    lines.push(line.toString('latin1'));
  }
  return lines;
}

it.each([
  ['a "\r\xe9"\r\n\nb', ['a "\r\xe9"\r', '', 'b']],
  ['a\rb\r', ['a', 'b']],
  ['', []],
])('reads the lines of %j, whole and byte by byte', async (text, lines) => {
  expect(await read([text])).toEqual(lines);
  expect(await read([...text])).toEqual(lines);
});

it('refuses UTF-16', async () => {
  await expect(read(['\xff\xfeP\0\n\0'])).rejects.toThrow('UTF-16');
});
