import { decodeStream } from '../../../src/input/bytes.ts';
import { type Manifests, readManifests } from '../../../src/planning/what-if/manifests.ts';
import { failureIn, visitFiles } from '../../input/files.ts';
import { UsageError } from '../../terminal/flags.ts';
import type { PlanValues } from './arguments.ts';

/** The manifests of `--add`. @throws Failure or UsageError */
export async function manifestsOf({
  add,
  'add-namespace': namespace,
  'accept-uncounted': acceptUncounted,
  files,
  out,
}: PlanValues): Promise<Manifests | undefined> {
  if (add === undefined && namespace !== undefined) throw new UsageError('--add-namespace needs --add');
  if (add === undefined && acceptUncounted) throw new UsageError('--accept-uncounted needs --add');
  if (add === undefined) return undefined;
  if (out !== undefined)
    throw new UsageError('--add conflicts with --out: its plan is for a cluster that does not exist yet');
  if ([...add, ...files].filter((path) => path === '-').length > 1)
    throw new UsageError('only one input can come from standard input');
  const objects: Manifests['objects'][] = [];
  await visitFiles(add, async ({ name, bytes }) => {
    const read = await readManifests(decodeStream(bytes)).catch((error) => {
      throw failureIn(name, error);
    });
    objects.push(read);
  });
  if (objects.length === 0) throw new UsageError(`--add: found no JSON or YAML file in ${add.join(', ')}`);
  return { objects: objects.flat(), namespace, acceptUncounted };
}
