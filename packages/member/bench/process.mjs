// One process of the benchmark. It reports its state at each change, and when it is asked. With `bare` it loads nothing.

const entry = new URL('../dist/program/index.js', import.meta.url).href;
const library = process.argv[2] === 'bare' ? null : await import(entry);
/** @type {import('../src/index.ts').Member[]} */
const members = [];

function report() {
  const { user, system } = process.cpuUsage();
  process.send?.({
    views: members.map((one) => ({ members: one.members.length, slots: String(one.slots) })),
    residentBytes: process.memoryUsage.rss(),
    cpuMs: (user + system) / 1000,
  });
}

const timer = setTimeout(report, 5);
const changed = () => timer.refresh();
process.on('disconnect', () => process.exit());
process.on('message', async (options) => {
  if (options === 'report') return report();
  const member = await library.joinCluster(options);
  members.push(member);
  member.on('join', changed).on('fail', changed).on('slots', changed).on('warning', changed);
});
