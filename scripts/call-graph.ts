/** The released path of `restow call-graph`. */
process.argv.splice(2, 0, 'call-graph');
await import('../client/kubectl-restow.ts');
