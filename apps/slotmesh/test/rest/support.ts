import { Redis } from '@upstash/redis';
import { onTestFinished } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';

/** Without retries, which would hide a broken connection. */
export function clientOf({ url, token }, options = {}) {
  return new Redis({ url, token, enableTelemetry: false, retry: { retries: 0 }, ...options });
}

export async function post({ url, token }, path, body, headers = {}) {
  const response = await fetch(url + path, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, ...headers },
    body: Array.isArray(body) ? JSON.stringify(body) : body,
    duplex: 'half',
  });
  return [response.status, await response.json()];
}

/** Resolves to the array that collects the messages. */
export async function listen(redis, name, prefix = '') {
  const subscriber = redis[`${prefix}subscribe`](name);
  onTestFinished(() => subscriber.unsubscribe());
  const messages = [];
  const counts = [];
  subscriber.on(`${prefix}message`, ({ message }) => messages.push(message));
  subscriber.on(`${prefix}subscribe`, (count) => counts.push(count));
  await until('the subscription begins', () => counts.length > 0);
  return messages;
}
