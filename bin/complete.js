#!/usr/bin/env node
// kubectl runs this to complete the words after `kubectl restow`.
process.argv.splice(2, 0, '__complete');
import('./restow.js');
