// npm runs this for `npm pack` and for an installation from git, which need the bundle.
// It also runs it after installing a checkout's dependencies, which does not.
import '../bin/check-node.js';
import { realpathSync } from 'node:fs';

const { npm_command: command, npm_config_local_prefix: project = '.' } = process.env;
const isCheckout = ['ci', 'install'].includes(command) && realpathSync(project) === realpathSync('.');
if (!isCheckout) import('./build-package.ts');
