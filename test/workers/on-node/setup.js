import { beforeEach } from 'vitest';
import { resetDatabase } from './bindings.js';

beforeEach(resetDatabase);
