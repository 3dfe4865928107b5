// A plugin for rolldown: a bundle that contains packages of others begins with their licences.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const PACKAGE = /^.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/;

/** @returns {import('rolldown').Plugin} */
export function licences() {
  return {
    name: 'licences',
    // After the minifier, which drops comments.
    generateBundle(_options, files) {
      for (const chunk of Object.values(files)) {
        if (chunk.type !== 'chunk') continue;
        const folders = new Set(chunk.moduleIds.flatMap((id) => PACKAGE.exec(id)?.[0] ?? []));
        chunk.code = [...folders].sort().map(noticeOf).join('') + chunk.code;
      }
    },
  };
}

/** @param {string} folder */
function noticeOf(folder) {
  const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
  if (file === undefined) throw new Error(`${folder} has no licence file, and cannot be bundled`);
  const text = readFileSync(join(folder, file), 'utf8').replaceAll('*/', '* /');
  return `/*! ${PACKAGE.exec(folder)?.[1]}\n\n${text.trim()}\n*/\n`;
}
