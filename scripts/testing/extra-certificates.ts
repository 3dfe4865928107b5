// With NODE_EXTRA_CA_CERTS, as behind a company's proxy, Node.js 20 parses all root certificates at each start. That takes longer than the
// start itself. Tests start thousands of processes that stay on loopback, so only those that download get the variable.

/** Takes the variable out of the environment that child processes inherit. */
export function hideExtraCertificates(env: NodeJS.ProcessEnv = process.env): void {
  if (env.NODE_EXTRA_CA_CERTS === undefined) return;
  env.SLOTMESH_TEST_CA_CERTS = env.NODE_EXTRA_CA_CERTS;
  delete env.NODE_EXTRA_CA_CERTS;
}

/** The environment for a program that downloads, such as npm. */
export function downloadEnvironment(env: NodeJS.ProcessEnv = process.env): NodeJS.ProcessEnv {
  return { NODE_EXTRA_CA_CERTS: env.SLOTMESH_TEST_CA_CERTS, ...env };
}
