// Does the work of the controllers and the kubelet for a set of manifests, on three made-up machines.

import assert from 'node:assert/strict';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import type { Network } from '../runbooks/hosts.ts';
import { Container, PROBING } from './containers.ts';
import { containerOf, find, type Manifest } from './manifests.ts';

/** The one proxy's pod. It has the name of the Service too. */
export const PROXY = 'proxy';
export const SERVICE = 'slotmesh.shop.svc';
export const BACKUP = 'backup';
const HOOK = 'hook';

export class Pods {
  objects: readonly Manifest[];
  readonly #network: Network;
  readonly #containers = new Map<string, Container>();

  constructor(network: Network, objects: readonly Manifest[]) {
    this.#network = network;
    this.objects = objects;
  }

  /** The names of the StatefulSet's pods. */
  get nodes(): string[] {
    const length = find(this.objects, 'StatefulSet').spec.replicas;
    return Array.from({ length }, (_, i) => `slotmesh-${i}`);
  }

  get(name: string): Container {
    return this.#containers.get(name) ?? assert.fail(`there is no pod ${name}`);
  }

  #ownerOf(name: string): Manifest {
    if (name === HOOK) return find(this.objects, 'Job', 'slotmesh-upgrade');
    return name === PROXY || name === BACKUP
      ? find(this.objects, 'Deployment', `slotmesh-${name}`)
      : find(this.objects, 'StatefulSet');
  }

  async #create(name: string): Promise<Container> {
    const { template, serviceName } = this.#ownerOf(name).spec;
    const domain = `${serviceName}.shop.svc.cluster.local`;
    const ofNode = serviceName ? [`${name}.${domain}`, `${name}.${serviceName}`, domain] : [];
    const place = Number(name.split('-')[1] ?? 0) % 3;
    const container = await Container.create(this.#network, name, (address) => ({
      aliases: name === PROXY ? [SERVICE] : ofNode,
      ...containerOf(template.spec, this.objects, {
        'metadata.name': name,
        'metadata.namespace': 'shop',
        'spec.nodeName': `machine-${place}`,
        "metadata.labels['topology.kubernetes.io/zone']": `zone-${place}`,
        'status.podIP': address,
      }),
    }));
    this.#containers.set(name, container);
    return container;
  }

  /** Returns `performance.now()` of the moment at which the processes were started. */
  async start(names: readonly string[]): Promise<number> {
    for (const name of names) await this.#create(name);
    const startedMs = performance.now();
    await Promise.all(names.map((name) => this.get(name).start()));
    return startedMs;
  }

  /** Rejects if the probe fails. */
  async probe(name: string, kind: 'livenessProbe' | 'readinessProbe'): Promise<void> {
    const probe = this.#ownerOf(name).spec.template.spec.containers[0][kind];
    if ('exec' in probe) {
      await this.get(name).run(probe.exec.command);
      return;
    }
    const { port, path } = probe.httpGet;
    const response = await fetch(`http://${this.get(name).host.address}:${port}${path}`);
    assert(response.ok, await response.text());
  }

  async untilReady(names: readonly string[]): Promise<void> {
    for (const name of names)
      await eventually(`${name} is ready`, () => this.probe(name, 'readinessProbe'), PROBING);
  }

  /** Replaces the pods from the last to the first, and waits only for their readiness probes. */
  async roll(names: readonly string[], stop = (pod: Container) => pod.host.stop()): Promise<void> {
    for (const name of names.toReversed()) {
      await stop(this.get(name));
      await this.start([name]);
      await this.untilReady([name]);
    }
  }

  /** As `helm upgrade --wait`: the hook runs with the installed Secrets, and then pods are added or removed. */
  async upgrade(objects: readonly Manifest[]): Promise<void> {
    const before = this.nodes;
    this.objects = [find(objects, 'Job', 'slotmesh-upgrade'), ...this.objects];
    await (await this.#create(HOOK)).run();
    this.objects = objects;
    await Promise.all(before.slice(this.nodes.length).map((name) => this.get(name).host.stop()));
    await this.start(this.nodes.slice(before.length));
    await this.untilReady(this.nodes.slice(before.length));
  }
}
