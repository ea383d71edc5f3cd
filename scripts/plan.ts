/** The released path of `restow plan`. */
process.argv.splice(2, 0, 'plan');
await import('../client/kubectl-restow.ts');
