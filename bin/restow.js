#!/usr/bin/env node
import './check-node.js';
import { existsSync } from 'node:fs';
import module from 'node:module';

// Compiling the modules takes half of a short command's time. Node skips the cache where it cannot write one.
module.enableCompileCache();

// A checkout runs its source. An installed package has only the bundle.
const source = new URL('../client/kubectl-restow.ts', import.meta.url);
import(existsSync(source) ? source.href : '../dist/package/main.mjs');
