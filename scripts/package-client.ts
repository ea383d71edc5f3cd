/**
 * `npm run client:package -- --url URL`: `kubectl restow` as an archive that npm and krew install, and the manifest by which krew finds it. URL is the folder
 * where the archive will be. Both are made of `dist/client`, in `dist`; `--from` and `--to` name others.
 * @see https://krew.sigs.k8s.io/docs/developer-guide/plugin-manifest
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readFlags } from '../client/terminal/flags.ts';
import { yamlText } from '../src/input/yaml.ts';

const dist = join(import.meta.dirname, '../dist');
const { values } = readFlags(process.argv.slice(2), {
  from: { type: 'string', default: join(dist, 'client') },
  to: { type: 'string', default: dist },
  url: { type: 'string', default: 'https://restow.example.com/releases' },
  homepage: { type: 'string', default: 'https://restow.example.com' },
});
const { version, engines } = JSON.parse(readFileSync(join(values.from, 'package.json'), 'utf8'));
const archive = `kubectl-restow-${version}.tgz`;
execFileSync('npm', ['pack', resolve(values.from), '--silent'], { cwd: values.to });

const manifest = {
  apiVersion: 'krew.googlecontainertools.github.com/v1alpha2',
  kind: 'Plugin',
  metadata: { name: 'restow' },
  spec: {
    version: `v${version}`,
    homepage: values.homepage,
    shortDescription: 'Move running pods onto cheaper nodes',
    description: `Plans which pods to move so that nodes can be removed, and moves them
slot by slot, without reducing the number of Ready replicas.
`,
    caveats: `Requires Node.js ${engines.node.replace('>=', '')} or later, which must be on the PATH as \`node\`.
To enable shell completion, also link the completion script:
  ln -s "\${KREW_ROOT:-$HOME/.krew}/store/restow/v${version}/kubectl_complete-restow" \\
    "\${KREW_ROOT:-$HOME/.krew}/bin/"
`,
    platforms: [
      {
        // One archive serves all architectures. Windows would need its own launcher.
        selector: { matchExpressions: [{ key: 'os', operator: 'In', values: ['darwin', 'linux'] }] },
        uri: `${values.url.replace(/\/$/, '')}/${archive}`,
        sha256: createHash('sha256')
          .update(readFileSync(join(values.to, archive)))
          .digest('hex'),
        files: [{ from: 'package/*', to: '.' }],
        bin: 'kubectl-restow.mjs',
      },
    ],
  },
};
writeFileSync(join(values.to, 'restow.yaml'), yamlText(manifest));
console.log(`${join(values.to, archive)}\n${join(values.to, 'restow.yaml')}`);
