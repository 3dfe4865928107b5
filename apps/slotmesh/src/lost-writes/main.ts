// `slotmesh lost-writes`: lists, prints and deletes the writes that nodes have given up.

import { once } from 'node:events';
import { AofError } from '@slotmesh/aof';
import { OptionError, printable, withLoginAdvice } from '@slotmesh/connect';
import { AdminError } from '@slotmesh/operator';
import { MigrationError } from '@slotmesh/slot-migration';
import { LIST_LIBRARIES, librariesOf } from '@slotmesh/slot-migration/internal';
import { UsageError } from '../errors.ts';
import { NodeError, Nodes, type SavedFile } from './nodes.ts';
import { type LostWritesOptions, parseOptions, USAGE } from './options.ts';
import { CommandPrinter } from './print-commands.ts';
import { printCopy } from './print-copy.ts';
import { Script } from './script.ts';

/** Runs the command; `args` are those behind `lost-writes`. Sets the exit code. */
export async function main(args: readonly string[]): Promise<void> {
  // Also if the reader has gone: a script must not take a part for the whole, and delete the files.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') warn(`cannot write the output: ${error.code}`);
    process.exit(1);
  });
  let nodes: Nodes | undefined;
  try {
    const options = parseOptions(args, process.env);
    if (options === null) return await write(USAGE);
    nodes = new Nodes(options.destination);
    await run(nodes, options);
  } catch (error) {
    if (error instanceof OptionError) throw new UsageError(error.message);
    report(error);
  } finally {
    nodes?.close();
  }
}

async function run(nodes: Nodes, { action, names }: LostWritesOptions): Promise<void> {
  const { files: all, notes, problems } = await nodes.inventory();
  const files = all.filter(({ name }) => names.length === 0 || names.includes(name));
  for (const name of names) {
    if (!files.some((file) => file.name === name)) problems.push(`no node lists the file ${name}`);
  }
  for (const note of notes) warn(note);
  for (const problem of problems) complain(problem);
  if (action === 'print') await print(nodes, files);
  else if (action === 'json') {
    const rows = files.map((file) => ({ ...file, node: file.node.name }));
    await write(`${JSON.stringify({ files: rows, notes, problems })}\n`);
  } else if (files.length === 0) {
    if (problems.length === 0) await write('No node has a file of lost writes.\n');
  } else if (action === 'list') await write(tableOf(files));
  else for (const file of files) await remove(nodes, file).catch(report);
}

async function remove(nodes: Nodes, { node, name }: SavedFile): Promise<void> {
  await nodes.call(node, ['LOSTWRITES', 'DELETE', name]);
  await write(`${printable(`Deleted ${name} on ${node.name}.`)}\n`);
}

function tableOf(files: readonly SavedFile[]): string {
  const rows = [
    ['node', 'saved', 'content', 'bytes', 'file'],
    ...files.map((file) => {
      const time = new Date(file.timeMs).toISOString().replace(/\.\d+/, '');
      return [file.node.name, time, contentOf(file), String(file.bytes), file.name].map(printable);
    }),
  ];
  const widths = rows[0].map((_, i) =>
    rows.reduce((most, row) => Math.max(most, row[i].length), 0),
  );
  const lineOf = (row: string[]) => row.map((cell, i) => cell.padEnd(widths[i])).join('  ');
  return rows.map((row) => `${lineOf(row).trimEnd()}\n`).join('');
}

function contentOf({ kind, count }: SavedFile): string {
  const plural = count === 1 ? '' : 's';
  if (kind === 'commands') return `${count} write${plural}`;
  return count === null ? 'whole copy' : `whole copy, ${count} key${plural}`;
}

/** Commands come first. After a copy had brought a counter back, they would increment it a second time. */
async function print(nodes: Nodes, files: readonly SavedFile[]): Promise<void> {
  const commands = distinctOf(files)
    .filter(({ kind }) => kind === 'commands')
    .sort(
      (a, b) => Number(a.forkOffset) - Number(b.forkOffset) || Number(b.count) - Number(a.count),
    );
  // A copy that a node has kept beside its commands has no further lost writes.
  const printed = new Set(files.filter(({ kind }) => kind === 'commands').map(lossOf));
  const isCovered = (file: SavedFile): boolean =>
    file.name.endsWith('.extra.rdb') && printed.has(lossOf(file));
  const copies = distinctOf(
    files.filter((file) => file.kind !== 'commands' && !isCovered(file)),
  ).sort((a, b) => b.timeMs - a.timeMs);
  const script = new Script(write);
  const printer = new CommandPrinter(script);
  try {
    for (const file of commands) {
      script.slot = file.node.slot;
      const count = await printer.print(nodes.read(file)).catch((error) => failIn(file, error));
      if (count !== file.count) throw damaged(file, `it has ${count} of ${file.count} writes`);
    }
    for (const file of copies) {
      script.slot = file.node.slot;
      warn(
        `${file.name} is a whole copy. Its commands only create missing keys, also those that were deleted since. To see the other values, replay it into an empty server.`,
      );
      const loaded = await nodes.call(file.node, LIST_LIBRARIES).then(librariesOf, () => null);
      await printCopy(nodes.read(file), script, loaded).catch((error) => failIn(file, error));
    }
  } finally {
    await script.end('DISCARD');
    await script.flush();
  }
  if (printer.withheldCount > 0) {
    warn(
      `commands such as FLUSHALL would destroy newer data, so ECHO stands for them: ${printer.withheldCount}`,
    );
  }
}

function distinctOf(files: readonly SavedFile[]): SavedFile[] {
  return [...new Map(files.map((file) => [file.name, file])).values()];
}

/** The node, and the position of the last write in the file's name. */
function lossOf({ node, name }: SavedFile): string {
  return `${node.name} ${/.*\.(?:set-aside|lost)-(\d+-\w+)/.exec(name)?.[1] ?? name}`;
}

function failIn(file: SavedFile, error: Error): never {
  throw error instanceof AofError || error.name === 'RdbError'
    ? damaged(file, error.message)
    : error;
}

function damaged({ node, name }: SavedFile, reason: string): NodeError {
  return new NodeError(
    `${node.name}: ${name} is damaged: ${reason}. Choose other files with --file`,
  );
}

function report(error: unknown): void {
  if (error instanceof NodeError || error instanceof AdminError) complain(error.message);
  else if (error instanceof MigrationError) complain(withLoginAdvice(error.message));
  else throw error;
}

async function write(text: string): Promise<void> {
  if (!process.stdout.write(text)) await once(process.stdout, 'drain');
}

function warn(message: string): void {
  process.stderr.write(`slotmesh: ${printable(message)}\n`);
}

function complain(message: string): void {
  warn(message);
  process.exitCode = 1;
}
