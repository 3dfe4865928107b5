// A server with an append-only file on a disk whose operations a test can hold or fail.

import type { FileFailure } from '../../src/runtime/host.ts';
import { LoneServer } from './lone-server.ts';

export const FOLDER = '/appendonlydir';
export const MANIFEST = `${FOLDER}/appendonly.aof.manifest`;
export const incremental = (sequence: number) => `${FOLDER}/appendonly.aof.${sequence}.incr.aof`;

export function appending(config = '', after?: LoneServer): LoneServer {
  const lines = `appendonly yes\nenable-debug-command yes\n${config}`;
  return LoneServer.running({ config: lines, ...(after && { after }) });
}

/** Ends the server as kill -9 would. */
export function kill(node: LoneServer): LoneServer {
  node.server.kill(() => undefined);
  node.files.disk.intercept = null;
  node.settle();
  return node;
}

/** Holds operations of one kind. `next` ends the oldest of them; `open` ends all, and holds no more. */
export function holding(node: LoneServer, step: string) {
  const held: ((failure?: FileFailure) => void)[] = [];
  node.files.disk.intercept = (operation, proceed) =>
    operation.step === step ? void held.push(proceed) : proceed();
  return {
    held,
    next(failure?: FileFailure) {
      held.shift()?.(failure);
      node.settle();
    },
    open() {
      node.files.disk.intercept = null;
      for (const proceed of held.splice(0)) proceed();
      node.settle();
    },
  };
}

/** Fails operations of one kind until the returned function is called. */
export function failing(node: LoneServer, step: string, code: string): () => void {
  node.files.disk.intercept = (operation, proceed) =>
    proceed(operation.step === step ? { code, step } : undefined);
  return () => {
    node.files.disk.intercept = null;
  };
}
