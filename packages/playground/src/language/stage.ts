// Everything that the lines of a scenario act on.

import { Load } from '../clients/load.ts';
import { Terminal } from '../clients/terminal.ts';
import { Tool } from '../clients/tool.ts';
import { PROXY, type World } from '../world/world.ts';

/**
 * A line that takes virtual time. It yields a test, and is resumed when the test passes. The test runs after each
 * millisecond with events, so a run does not depend on how its host divides the time.
 */
export type Task<T = void> = Generator<() => boolean, T, void>;

export class Stage {
  readonly world: World;
  readonly terminal: Terminal;
  readonly load: Load;
  readonly tool: Tool;
  /** What `remember` has kept. */
  readonly variables: Map<string, string> = new Map();
  /** When `elapsed` was 0. */
  markMs = 0;
  /** Virtual milliseconds in a real one. Only a page obeys it. */
  speed = 1;

  constructor(world: World) {
    this.world = world;
    this.terminal = new Terminal(world);
    this.load = new Load(world);
    this.tool = new Tool(world, this.terminal);
    this.markMs = world.time.nowMs;
    world.traffic.resetCounts();
  }

  mark(): void {
    const { time, traffic, nodes } = this.world;
    this.markMs = time.nowMs;
    traffic.resetCounts();
    this.load.resetCounts();
    for (const { log } of nodes) log.length = 0;
  }

  /** Waits until the test passes, at most for `limitMs`. Returns whether it has passed. */
  *until(test: () => boolean, limitMs: number): Task<boolean> {
    const { time } = this.world;
    const untilMs = time.nowMs + limitMs;
    // An event at the deadline makes the test run then.
    time.after(limitMs, () => undefined);
    yield () => time.nowMs >= untilMs || test();
    return test();
  }

  *wait(forMs: number): Task {
    yield* this.until(() => false, forMs);
  }

  /** Replaces `$A`, `$A.host`, `$A.port`, `$A.addr` and remembered names. Any other `$` stays, as commands use it too. */
  expand(text: string): string {
    return text.replace(/\$([A-Za-z]\w*)(?:\.(host|port|addr)\b)?/g, (all, name, part) => {
      const node = this.world.nodes.find((one) => one.name === name);
      if (part === undefined) return node?.id ?? this.variables.get(name) ?? all;
      if (node === undefined && name !== PROXY) return all;
      const { host, port } = this.world.endpointOf(name);
      return part === 'host' ? host : part === 'port' ? String(port) : `${host}:${port}`;
    });
  }
}
