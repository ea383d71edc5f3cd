/** The released path of `restow workload`. */
process.argv.splice(2, 0, 'workload');
await import('../client/kubectl-restow.ts');
