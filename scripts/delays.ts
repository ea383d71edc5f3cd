/** The released path of `restow delays`. */
process.argv.splice(2, 0, 'delays');
await import('../client/kubectl-restow.ts');
