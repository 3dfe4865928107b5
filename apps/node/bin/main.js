// Also the deprecated command `slotmesh-cluster`: `npx @slotmesh/node` only works if all commands of the package are one file. It may take
// the first in the alphabet, which is why there is `run-slotmesh-node`.
// The shims of pnpm and Windows hide the name of the command, so its own options select it too.
const [, name = '', ...args] = process.argv;
const has = (flag) => args.some((arg) => flag.test(arg));
// A node with `--join` has `--replicas` too.
const isLauncher =
  name.endsWith('slotmesh-cluster') ||
  (has(/^--(primaries|replicas|reset)(=|$)/) && !has(/^--(slotmesh-)?(join|shards)(=|$)/));

if (isLauncher) await (await import('../dist/program/launcher.js')).main(args);
else await import('../dist/program/program.js');
