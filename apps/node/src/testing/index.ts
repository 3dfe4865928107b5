export {
  startCluster,
  type TestCluster,
  type TestClusterOptions,
} from '../deprecated/test-cluster.ts';
