// Most processes of tests end before optimized code has paid for its compilation. Node.js 20 has no mid-tier compiler.

/** Options for Node.js that make V8 wait `factor` times as long before it optimizes a function. Later versions lack the flag. */
export function lateOptimization(factor: number): string[] {
  const hasFlag = process.versions.v8.startsWith('11.3.');
  return hasFlag ? [`--ticks-before-optimization=${3 * factor}`] : [];
}
