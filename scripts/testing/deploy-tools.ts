// The programs of conda-forge that read the Helm chart and the Compose file, and the control plane of Kubernetes.

import { join } from 'node:path';
import { type CondaProgram, condaFolderOf, ensureCondaPrograms } from './conda.ts';

function program(name: string, spec: string): CondaProgram {
  const folder = condaFolderOf(spec.replace('=', '-'));
  return { name, folder, package: spec, command: join(folder, 'bin', name) };
}

export const HELM: CondaProgram = program('helm', 'kubernetes-helm=4');
export const COMPOSE: CondaProgram = program('docker-compose', 'docker-compose');
/** The scheduler and the controllers are in the same folder. It has 500 MB, so only `npm run test:deploy` installs it. */
export const API_SERVER: CondaProgram = program('kube-apiserver', 'kubernetes-server=1.34');
export const ETCD: CondaProgram = program('etcd', 'etcd');

/** Installs those that are missing, if it can. Returns null when all are there, otherwise one line that says why they are not. */
export function ensureDeployTools(
  say: (line: string) => void,
  programs: readonly CondaProgram[] = [HELM],
): string | null {
  return ensureCondaPrograms(say, programs, 'cannot be installed');
}
