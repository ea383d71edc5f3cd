// npm runs this for `npm pack` and for an installation from git, which need the bundle.
// It also runs it after installing a checkout's dependencies, which needs only the page for `restow serve`.
import '../bin/check-node.js';
import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { basename, join } from 'node:path';

const { env } = process;
const here = realpathSync('.');
const isCheckout =
  ['ci', 'install'].includes(env.npm_command) && realpathSync(env.npm_config_local_prefix ?? '.') === here;

if (!isCheckout) {
  if (basename(here).startsWith('git-clone')) undoGlobalLink();
  if (!existsSync('node_modules/vite')) {
    const flags = [
      '--global=false',
      '--location=project',
      `--prefix=${here}`,
      '--include=dev',
      '--ignore-scripts',
      '--dry-run=false',
    ];
    execFileSync(process.execPath, [env.npm_execpath, 'ci', ...flags], { stdio: ['ignore', 2, 2] });
  }
  import('./build-package.ts');
} else if (existsSync('node_modules/vite')) import('./assets.ts').then(({ setup }) => setup());

// `npm install -g GIT_URL` passes -g on when it prepares its temporary clone. That installs no dependencies,
// and replaces the destination with a link to the clone, which npm then deletes.
function undoGlobalLink() {
  const destination = join(
    env.npm_config_global_prefix ?? '',
    process.platform === 'win32' ? '' : 'lib',
    'node_modules/restow',
  );
  if (
    !existsSync(destination) ||
    !lstatSync(destination).isSymbolicLink() ||
    realpathSync(destination) !== here
  )
    return;
  unlinkSync(destination);
  mkdirSync(destination);
}
