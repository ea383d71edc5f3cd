/**
 * Most code of a test run is warm for only a moment. By default, V8 spends a third of the run's CPU time on optimizing
 * it and on collecting a small heap.
 */
export const V8_FLAGS = [
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=512',
  '--heap-growing-percent=200',
  '--single-threaded-gc',
  '--wasm-tiering-budget=500000000',
  '--invocation-count-for-maglev=1500',
  '--invocation-count-for-maglev-osr=400',
  '--invocation-count-for-turbofan=200000',
  '--invocation-count-for-osr=30000',
];

/**
 * In Node, a few instances of HiGHS would also start a full garbage collection, because each has its own memory. A later
 * Node may not know the flags, and would not start.
 */
export const NODE_FLAGS =
  Number.parseInt(process.versions.node, 10) > 26
    ? []
    : [...V8_FLAGS, '--external-memory-accounted-in-global-limit'];
