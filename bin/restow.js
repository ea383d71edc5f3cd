#!/usr/bin/env node
import './check-node.js';
import { existsSync } from 'node:fs';

// A checkout runs its source. An installed package has only the bundle.
const source = new URL('../client/kubectl-restow.ts', import.meta.url);
import(existsSync(source) ? source.href : '../dist/package/main.mjs');
