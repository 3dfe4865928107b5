/** The bundle of `host/threads/io-thread.ts`. This file is two folders deep as a source, as a module, and in each bundle. */
export const IO_THREAD_PROGRAM: URL = new URL('../../dist/program/io-thread.js', import.meta.url);
