import { flushCompileCache } from 'node:module';
import { afterAll } from 'vitest';

// Node saves compiled code only at a process's end. Until then, each new thread would compile the product again.
afterAll(() => flushCompileCache());
