// The steps that save, load and copy the state of a node. Each one checks afterwards that the state is complete.

import type { Client } from './client.ts';
import type { Scene, SceneNode } from './scene.ts';

/** Describes the state of a node in a few numbers. */
export type Census = (client: Client) => Promise<string>;

export class NodeSteps {
  readonly #scene: Scene;
  readonly #node: SceneNode;
  readonly #census: Census;
  readonly #expected: string;

  private constructor(scene: Scene, node: SceneNode, census: Census, expected: string) {
    this.#scene = scene;
    this.#node = node;
    this.#census = census;
    this.#expected = expected;
  }

  /** The state of now is the one that must survive. */
  static async of(scene: Scene, node: SceneNode, census: Census): Promise<NodeSteps> {
    return new NodeSteps(scene, node, census, await census(node.client));
  }

  async verify(node: SceneNode, step: string): Promise<void> {
    await this.#scene.untilServing(node);
    const seen = await this.#census(node.client);
    if (seen !== this.#expected) throw new Error(`the data differ after ${step}`);
  }

  async saveAndStart(): Promise<void> {
    const save = async (): Promise<void> => {
      await this.#node.client.call('BGSAVE');
      await this.#untilDone('rdb_bgsave_in_progress', 'rdb_last_bgsave_status');
    };
    await this.#scene.step('save', save, true);
    await this.start('start');
  }

  /** The file has no RDB preamble, because that is the same as a saved file. */
  async rewriteAndReplay(): Promise<void> {
    const rewrite = async (): Promise<void> => {
      const settings = ['aof-use-rdb-preamble', 'no', 'appendonly', 'yes'];
      await this.#node.client.call('CONFIG', 'SET', ...settings);
      await this.#untilDone('aof_rewrite_(in_progress|scheduled)', 'aof_last_bgrewrite_status');
    };
    await this.#scene.step('rewrite', rewrite, true);
    await this.start('replay', ['--appendonly', 'yes']);
    await this.#node.client.call('CONFIG', 'SET', 'appendonly', 'no');
  }

  async start(step: string, args: readonly string[] = []): Promise<void> {
    await this.#scene.step(step, () => this.#scene.restart(this.#node, args));
    await this.verify(this.#node, step);
  }

  async synchronize(): Promise<void> {
    const replica = await this.#scene.join(this.#node);
    const follow = () => replicate(this.#scene, replica, this.#node);
    await this.#scene.step('full synchronization', follow, true);
    await this.verify(replica, 'the full synchronization');
    await replica.program.stop();
    await this.#node.client.call('CLUSTER', 'FORGET', replica.id);
  }

  async #untilDone(busyField: string, statusField: string): Promise<void> {
    const { client } = this.#node;
    const isBusy = new RegExp(`${busyField}:1`);
    await this.#scene.until(async () => !isBusy.test(await client.call('INFO', 'persistence')));
    if ((await client.info(statusField)) !== 'ok') throw new Error(`${statusField} is not ok`);
  }
}

export async function replicate(scene: Scene, replica: SceneNode, of: SceneNode): Promise<void> {
  const { client } = replica;
  await client.call('CLUSTER', 'REPLICATE', of.id);
  await client.call('READONLY');
  await scene.until(async () => (await client.call('ROLE')).includes(',connected,'));
}
