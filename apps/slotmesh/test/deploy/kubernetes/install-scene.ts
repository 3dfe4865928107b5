// Installs, upgrades and rolls back the chart at the `restricted` level, and lets the scheduler place its pods on three machines.

import assert from 'node:assert/strict';
import { eventually } from '../../../../../scripts/testing/eventually.ts';
import { CHART, containerOf, IMAGE, type Manifest, type PodSpec } from '../manifests.ts';
import { api, helm, startControlPlane } from './control-plane.ts';
import { machinesOfShards } from './founding.ts';

type Pod = Manifest<PodSpec> & { metadata: { labels: Record<string, string> } };

const PLACEMENTS = 20;
const VOLUMES = 12;
const ZONE = 'topology.kubernetes.io/zone';
const WAIT = { timeoutMs: 120_000, intervalMs: 300 };
/** The scheduler prefers the large machine, unless the chart holds it back. */
const CORES = [64, 8, 8];

async function addMachines(): Promise<void> {
  for (const [i, cpu] of CORES.entries()) {
    const name = `machine-${i}`;
    const capacity = { cpu: `${cpu}`, memory: `${4 * cpu}Gi`, pods: '110' };
    await api('POST', '/api/v1/nodes', {
      metadata: { name, labels: { 'kubernetes.io/hostname': name } },
      status: { capacity },
    });
  }
  for (let i = 0; i < VOLUMES; i++) {
    const name = `volume-${i}`;
    const csi = { driver: 'made-up.example', volumeHandle: name };
    const spec = { capacity: { storage: '8Gi' }, accessModes: ['ReadWriteOnce'], csi };
    await api('POST', '/api/v1/persistentvolumes', { metadata: { name }, spec });
  }
}

/** The release `slotmesh` in a namespace of its own. */
class Release {
  readonly #namespace: string;
  readonly #core: string;
  readonly #set: string;

  constructor(namespace: string) {
    this.#namespace = namespace;
    this.#core = `/api/v1/namespaces/${namespace}`;
    this.#set = `/apis/apps/v1/namespaces/${namespace}/statefulsets/slotmesh`;
  }

  helm(verb: string, ...args: string[]): Promise<void> {
    return helm(verb, 'slotmesh', ...args, '--namespace', this.#namespace);
  }

  async install(...flags: string[]): Promise<void> {
    const labels = {
      'pod-security.kubernetes.io/enforce': 'restricted',
      'pod-security.kubernetes.io/warn': 'restricted',
    };
    await api('POST', '/api/v1/namespaces', { metadata: { name: this.#namespace, labels } });
    await Promise.all([this.helm('install', CHART, ...IMAGE, ...flags), this.#passHook('check')]);
    await this.#placed('proxy', 2);
    await this.#placed('node', await this.size());
    const lax = { metadata: { name: 'lax' }, spec: { containers: [{ name: 'a', image: 'a' }] } };
    await assert.rejects(api('POST', `${this.#core}/pods`, lax), /violates PodSecurity/);
    console.log(`${this.#namespace}: the pods are accepted at the restricted level`);
  }

  async size(): Promise<number> {
    return (await api<Manifest>('GET', this.#set)).spec.replicas;
  }

  async objects(kind: 'Secret' | 'ConfigMap'): Promise<Manifest[]> {
    const path = `${this.#core}/${kind.toLowerCase()}s?labelSelector=app.kubernetes.io/name`;
    return (await api<{ items: Manifest[] }>('GET', path)).items.map((one) => ({ ...one, kind }));
  }

  #pods(component: string): string {
    return `${this.#core}/pods?labelSelector=app.kubernetes.io/component=${component}&fieldSelector=status.phase=Pending`;
  }

  #placed(component: string, count: number): Promise<Pod[]> {
    const look = async (): Promise<Pod[]> => {
      const { items } = await api<{ items: Pod[] }>('GET', this.#pods(component));
      assert.equal(items.filter(({ spec }) => spec.nodeName).length, count);
      return items;
    };
    return eventually(`the pods of ${component} have machines`, look, WAIT);
  }

  /** Runs Helm, and reports success for its hook. Returns the hook's command. The StatefulSet must not change before that. */
  async withHook(verb: string, ...args: string[]): Promise<string> {
    const size = await this.size();
    const done = this.helm(verb, ...args);
    if (verb === 'upgrade') await this.#passHook('check');
    await this.#placed('scale', 1);
    assert.equal(await this.size(), size);
    const [command] = await Promise.all([this.#passHook('scale'), done]);
    return command;
  }

  /** As the runbook, but no claim grows here. No garbage collector runs either, so the pods stay. */
  async enlargeVolumes(): Promise<void> {
    const flags = [CHART, '--reuse-values', '--set', 'nodes.storage=16Gi', '--no-hooks'];
    await assert.rejects(this.helm('upgrade', ...flags), /Enlarge the volumes/);
    await api('DELETE', this.#set);
    await this.helm('upgrade', ...flags);
    assert.match(JSON.stringify(await api('GET', this.#set)), /"storage":"16Gi"/);
  }

  async #passHook(component: string): Promise<string> {
    const [{ metadata, spec }] = await this.#placed(component, 1);
    await api('PATCH', `${this.#core}/pods/${metadata.name}/status`, {
      status: { phase: 'Succeeded' },
    });
    return spec.containers[0].args.join(' ');
  }

  async #placeAgain(): Promise<Pod[]> {
    const replicas = await this.size();
    await api('PATCH', this.#set, { spec: { replicas: 0 } });
    await eventually('no pod is left', async () => {
      const { items } = await api<{ items: Pod[] | null }>(
        'DELETE',
        `${this.#pods('node')}&gracePeriodSeconds=0`,
      );
      assert(!items?.length);
    });
    await api('PATCH', this.#set, { spec: { replicas } });
    return this.#placed('node', replicas);
  }

  /** In every second placement, the machines are in two zones. */
  async checkPlacements(shardCount: number): Promise<void> {
    const objects = [...(await this.objects('Secret')), ...(await this.objects('ConfigMap'))];
    const seen = new Set<string>();
    for (let seed = 1; seed <= PLACEMENTS; seed++) {
      const hasZones = seed % 2 === 0;
      for (const i of CORES.keys()) {
        const labels = { [ZONE]: hasZones ? `zone-${i % 2}` : null };
        await api('PATCH', `/api/v1/nodes/machine-${i}`, { metadata: { labels } });
      }
      const pods = (await this.#placeAgain()).map(({ metadata, spec }) =>
        containerOf(spec, objects, {
          'metadata.name': metadata.name,
          'spec.nodeName': spec.nodeName as string,
          [`metadata.labels['${ZONE}']`]: metadata.labels[ZONE],
        }),
      );
      assert.equal(pods[0].env.SLOTMESH_ZONE !== '', hasZones);
      seen.add(pods.map(({ env }) => env.SLOTMESH_MACHINE).join());
      const shards = machinesOfShards(pods, seed);
      assert.equal(shards.length, shardCount);
      for (const machines of shards)
        assert.equal(new Set(machines).size, machines.length, JSON.stringify(shards));
    }
    console.log(
      `${this.#namespace}: in ${PLACEMENTS} placements, ${seen.size} of them different, no two nodes of a shard share a machine`,
    );
  }
}

async function checkUpgrades(release: Release): Promise<void> {
  const secrets = async () => (await release.objects('Secret')).map(({ data }) => data);
  const before = await secrets();
  assert.equal(before.length, 2);
  const set = [CHART, '--reuse-values', '--set'];
  assert.match(
    await release.withHook('upgrade', ...set, 'shards=4'),
    /--shards 4 --yes --no-wait$/,
  );
  assert.equal(await release.size(), 8);
  assert.match(await release.withHook('upgrade', ...set, 'shards=2'), /--shards 2 --yes$/);
  assert.equal(await release.size(), 4);
  assert.deepEqual(await secrets(), before);
  assert.match(await release.withHook('rollback', '1'), /--shards 3 --yes$/);
  await release.withHook('upgrade', ...set, 'auth.password=new');
  assert.deepEqual(await secrets(), [{ ...before[0], password: btoa('new') }, before[1]]);
  await assert.rejects(release.helm('upgrade', ...set, 'tls.enabled=false'), /is fixed/);
  await assert.rejects(release.helm('upgrade', ...set, 'singleShard=false'), /is fixed/);
  await assert.rejects(release.helm('upgrade', ...set, 'preset=cache'), /is fixed/);
  console.log('upgrades keep the secrets, and change the number of pods only after their hook');
}

await startControlPlane();
await addMachines();
const [small, large] = [new Release('one-shard'), new Release('three-shards')];
await small.install('--set', 'preset=store,openshift=true,backup.enabled=true,backup.storage=8Gi');
await large.install('--set', 'shards=3,replicas=1,tls.enabled=true,metrics.enabled=true');
await checkUpgrades(large);
await small.checkPlacements(1);
await large.checkPlacements(3);
await small.enlargeVolumes();
process.exit(0);
