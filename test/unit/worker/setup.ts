import { beforeEach } from 'vitest';
// The Worker loads the service on its first request, which would count against one test's time-out.
import '../../../src/app.ts';
import { emptyAll } from './database.ts';

// Vitest itself isolates only files.
beforeEach(emptyAll);
