/**
 * `npm run test:generators [-- NAME]`: runs six generators with their defaults on openapi/openapi.json. Each client must build,
 * have every operation, create a plan and follow a job, while a proxy adds unknown fields. Needs Go, Python, a JDK and Maven.
 */
import assert from 'node:assert/strict';
import { cpSync, globSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { readExample } from '../../scripts/examples/read.ts';
import { OPENAPI_FILE } from '../../sdk/document.ts';
import { cached, goTool, OAPI_CODEGEN, PYTHON_TOOLS, pythonTools, run } from '../../sdk/tools.ts';
import { operationsOf } from '../../src/api/openapi/schemas.ts';
import { runCases, startProxy } from '../sdk/harness.ts';
import { startTestServer } from '../server/test-server.ts';

const OGEN = 'github.com/ogen-go/ogen/cmd/ogen@v1.25.0';
const OPENAPI_GENERATOR = 'org.openapitools:openapi-generator-cli:7.27.0';
const QUICK_JVM = { JAVA_TOOL_OPTIONS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' };

const document = readFileSync(OPENAPI_FILE, 'utf8');
const jar = await cached('openapi-generator', [OPENAPI_GENERATOR], (folder) =>
  run('mvn', ['-q', 'dependency:copy', `-Dartifact=${OPENAPI_GENERATOR}`, '-DoutputDirectory=.'], folder),
);
const openapiGenerator = (language: string, folder: string) =>
  run(
    'java',
    ['-jar', ...globSync(join(jar, '*.jar')), 'generate', '-i', OPENAPI_FILE, '-g', language, '-o', 'api'],
    folder,
    QUICK_JVM,
  );

interface Generator {
  /** Writes the client to `api/` in the folder. */
  generate(folder: string): Promise<unknown>;
  /** The files that define the operations. */
  operations: string;
  start(folder: string, env: Record<string, string>): Promise<string>;
}

async function startGo(folder: string, env: Record<string, string>) {
  await run('go', ['mod', 'tidy'], folder);
  // Optimizing the generated code would double the build time.
  const flags = ['-trimpath', '-gcflags=consumer/...=-N -l -dwarf=false'];
  await run('go', ['vet', ...flags, '.'], folder);
  return run('go', ['run', ...flags, '.'], folder, env);
}

async function startPython(requirements: string[], folder: string, env: Record<string, string>) {
  return run(join(await pythonTools(requirements), 'python'), ['main.py'], folder, {
    ...env,
    PYTHONPATH: 'api',
  });
}

const initModule = (folder: string) => run('go', ['mod', 'init', 'consumer'], folder);

const GENERATORS: Record<string, Generator> = {
  ogen: {
    async generate(folder) {
      await initModule(folder);
      await run('go', ['mod', 'edit', '-require', OGEN.replace('/cmd/ogen', '')], folder);
      await run(await goTool(OGEN), ['--target', 'api', OPENAPI_FILE], folder);
    },
    operations: 'oas_client_gen.go',
    start: startGo,
  },
  'openapi-generator-java': {
    async generate(folder) {
      await openapiGenerator('java', folder);
      await run(
        'mvn',
        ['-q', '-B', 'compile', 'dependency:copy-dependencies'],
        join(folder, 'api'),
        QUICK_JVM,
      );
    },
    operations: 'src/main/**/api/*.java',
    async start(folder, env) {
      const classPath = ['-cp', ['.', 'api/target/classes', 'api/target/dependency/*'].join(delimiter)];
      await run(
        'javac',
        [...classPath, '-Xlint:all,-path,-classfile', '-Werror', 'Main.java', 'FirstCalls.java'],
        folder,
        QUICK_JVM,
      );
      return run('java', [...classPath, 'Main'], folder, { ...env, ...QUICK_JVM });
    },
  },
  'openapi-generator-go': {
    async generate(folder) {
      await initModule(folder);
      await openapiGenerator('go', folder);
      // These name a placeholder module. The package joins the consumer's module instead.
      for (const name of ['go.mod', 'test']) rmSync(join(folder, 'api', name), { recursive: true });
    },
    operations: 'api_*.go',
    start: startGo,
  },
  'openapi-generator-python': {
    generate: (folder) => openapiGenerator('python', folder),
    operations: 'openapi_client/api/*.py',
    start: (folder, env) =>
      startPython(readFileSync(join(folder, 'api/requirements.txt'), 'utf8').trim().split('\n'), folder, env),
  },
  'openapi-python-client': {
    generate: async (folder) =>
      run(
        join(await pythonTools(PYTHON_TOOLS), 'openapi-python-client'),
        ['generate', '--path', OPENAPI_FILE, '--output-path', 'api', '--fail-on-warning'],
        folder,
      ),
    operations: 'restow_client/api/*/*.py',
    start: (folder, env) => startPython(PYTHON_TOOLS, folder, env),
  },
  'oapi-codegen': {
    async generate(folder) {
      await initModule(folder);
      await run(
        await goTool(OAPI_CODEGEN),
        ['-package', 'api', '-generate', 'types,client', '-o', 'api/client.go', OPENAPI_FILE],
        folder,
      );
    },
    operations: 'client.go',
    start: startGo,
  },
};

const server = await startTestServer();
const proxy = await startProxy(server.url);
// Both forms of replicas, and amounts as numbers and as strings.
const { snapshot } = readExample('hand');
snapshot.workloads.push({
  name: 'listed',
  requests: { cpu: '0' },
  replicas: [{ name: 'listed-0', node: 'n2' }],
});
const env = {
  RESTOW_URL: proxy.url,
  RESTOW_KEY: await server.createKey(),
  EXAMPLES: join(import.meta.dirname, '../../examples'),
  REQUEST: JSON.stringify({ snapshot, options: { objective: { kind: 'weighted' } } }),
};

async function check(name: string, { generate, operations, start }: Generator) {
  const folder = await cached(
    `client-${name}`,
    [document, String(generate), OGEN, OPENAPI_GENERATOR, OAPI_CODEGEN, ...PYTHON_TOOLS],
    generate,
  );
  const source = globSync(join(folder, 'api', operations))
    .map((file) => `${file} ${readFileSync(file, 'utf8')}`)
    .join(' ');
  const identifiers = new Set(source.replaceAll('_', '').toLowerCase().match(/\w+/g));
  const ids = operationsOf(JSON.parse(document).paths).map(({ operationId }) => operationId);
  assert.deepEqual(
    ids.filter((id) => !identifiers.has(id.toLowerCase())),
    [],
  );
  cpSync(join(import.meta.dirname, 'programs', name), folder, { recursive: true });
  // The plan's cost, the number of end events, the job's state, and the cost of the job's plan.
  assert.equal(await start(folder, env), '2 1 succeeded 2\n');
}

await runCases(
  Object.fromEntries(
    Object.entries(GENERATORS).map(([name, generator]) => [name, () => check(name, generator)]),
  ),
);
proxy.stop();
await server.stop();
