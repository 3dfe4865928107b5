// A backup that is copied into the folder of a database.

import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { open } from '../../src/index.ts';

async function callOnce(folder, command, options = {}) {
  const db = await open(folder, { port: false, ...options });
  return db.call(...command).finally(() => db.close());
}

/** The backup has the key, and the database has lost it. */
async function databaseAndBackup() {
  const [folder, backup] = [testFolder(), testFolder()];
  const db = await open(folder, { port: false });
  await db.call('SET', 'order', 'paid');
  await db.backup(backup);
  await db.call('DEL', 'order');
  await db.close();
  return [folder, backup];
}

it('is refused each time, and both ways out work', async () => {
  const [folder, backup] = await databaseAndBackup();
  cpSync(backup, folder, { recursive: true, preserveTimestamps: true });
  for (const options of [{}, { readOnly: true }, { shared: true }])
    await expect(open(folder, options)).rejects.toThrow('a backup was copied over its database');
  rmSync(`${folder}/appendonlydir`, { recursive: true });
  expect(await callOnce(folder, ['SET', 'order', 'sent', 'GET'])).toBe('paid');
  expect(await callOnce(folder, ['GET', 'order'])).toBe('sent');
  cpSync(backup, folder, { recursive: true });
  await expect(open(folder)).rejects.toThrow('delete slotmesh-backup.txt');
  rmSync(`${folder}/slotmesh-backup.txt`);
  expect(await callOnce(folder, ['GET', 'order'])).toBe('sent');
});

it('is named in the log if only its RDB file is copied', async () => {
  const [folder, backup] = await databaseAndBackup();
  cpSync(`${backup}/dump.rdb`, `${folder}/dump.rdb`);
  const lines = [];
  await callOnce(folder, ['PING'], { log: (line) => lines.push(line) });
  expect(lines.join()).toMatch(/dump.rdb is not loaded.*backup/);
});

it('is not suspected in a backup that 0.6.0 has made a database', async () => {
  const [, backup] = await databaseAndBackup();
  const folder = testFolder();
  cpSync(backup, folder, { recursive: true });
  await callOnce(folder, ['SET', 'order', 'sent']);
  cpSync(backup, folder, { recursive: true });
  writeFileSync(`${folder}/slotmesh-embedded.txt`, 'While this file exists\n');
  for (let i = 0; i < 2; i++) expect(await callOnce(folder, ['GET', 'order'])).toBe('sent');
});
