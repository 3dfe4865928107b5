/**
 * `MetricsPage` collects samples, and writes them in the text format of Prometheus. `addServer` adds the statistics of one server
 * under the names of redis_exporter. A server passes its `InfoField`s directly; a client gets them from `parseInfo`.
 *
 * - A page may hold many servers. Their labels tell them apart.
 * - Fields that have no metric are ignored, and so are values that are not numbers.
 * - `promtool check metrics` accepts every name. `src/names.ts` has the names, and says which ones differ from redis_exporter's.
 *
 * @packageDocumentation
 */

export { type InfoField, parseInfo } from './info.ts';
export { type Labels, METRICS_CONTENT_TYPE, type MetricFamily, MetricsPage } from './page.ts';
export { addServer } from './server.ts';
