// A service whose pods share rooms by key. rooms.yaml deploys it in Kubernetes.

import { createServer } from 'node:http';
import { joinCluster } from '@slotmesh/member';

const member = await joinCluster({
  name: 'rooms',
  expect: 3,
  seeds: ['rooms-members:7946'],
  port: 7946,
  host: process.env.POD_IP,
  dir: '/tmp/member',
  secret: process.env.MEMBER_SECRET,
  onRequest: ({ key }) => `${process.env.POD_IP} has ${key}\n`,
});

const server = createServer((request, response) => {
  member.request(request.url, '').then(
    (answer) => response.end(answer),
    (error) => response.writeHead(503).end(error.code),
  );
});

process.once('SIGTERM', async () => {
  await new Promise((closed) => server.close(closed));
  await member.leave().catch(console.error);
  process.exit();
});

// The readiness probe passes from here on.
member.ready().then(() => server.listen(8080), console.error);
