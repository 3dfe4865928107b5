// The clocks and timers of the web, which every runtime has. Declared for the impure folders of otherwise pure
// packages: the DOM library would bring sockets and documents along.

declare var performance: { now(): number };
declare var setTimeout: (task: () => void, delayMs: number) => unknown;
declare var clearTimeout: (timer: unknown) => void;

interface MessagePort {
  onmessage: (() => void) | null;
  postMessage(message: unknown): void;
}
declare var MessageChannel: {
  new (): { readonly port1: MessagePort; readonly port2: MessagePort };
};
