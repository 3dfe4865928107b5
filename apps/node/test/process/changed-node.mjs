// Loaded before the program: makes this Node.js look like a future one, in which every check of a private part fails.

import { Server, Socket } from 'node:net';

Object.defineProperty(process.versions, 'v8', { value: '99.0' });

const isNative = (handle) => /^(TCP|Pipe)$/.test(handle?.constructor.name);

for (const name of ['_write', '_destroy']) {
  const original = Socket.prototype[name];
  Socket.prototype[name] = function (...args) {
    if (!this._handle || isNative(this._handle)) original.apply(this, args);
  };
}

const { listen } = Server.prototype;
Server.prototype.listen = function (...args) {
  if (isNative(args[0])) throw new TypeError('a server no longer takes a handle');
  return listen.apply(this, args);
};
