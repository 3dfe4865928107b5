// `npm run test:kubernetes`: installs the control plane's programs, and runs install-scene.ts in namespaces of its own.

import { spawnSync } from 'node:child_process';
import {
  API_SERVER,
  ETCD,
  ensureDeployTools,
  HELM,
} from '../../../../../scripts/testing/deploy-tools.ts';
import { temporaryDirectory } from '../../../../../scripts/testing/ports.ts';
import { unshareArguments } from '../../runbooks/hosts.ts';

const problem = ensureDeployTools(console.log, [HELM, API_SERVER, ETCD]);
if (problem !== null) throw new Error(problem);
const folder = temporaryDirectory('slotmesh-kubernetes-');
const scene = unshareArguments(new URL('install-scene.ts', import.meta.url));
const { status, error } = spawnSync('unshare', scene, { cwd: folder.path, stdio: 'inherit' });
await folder.remove();
if (error) throw error;
process.exitCode = status ?? 1;
