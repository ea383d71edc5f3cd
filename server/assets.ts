import { serveStatic } from '@hono/node-server/serve-static';
import { Hono } from 'hono';
import { etag } from 'hono/etag';
import type { Service } from '../src/api/service.ts';
import { resourcePath } from './resources.ts';

/** Serves `public/` like the Worker's assets binding: with ETags, and `index.html` for a folder. */
export function staticAssets(root = resourcePath('public')): Service['assets'] {
  const files = new Hono().use(
    etag(),
    (context, next) => {
      context.header('Cache-Control', 'public, max-age=0, must-revalidate');
      return next();
    },
    serveStatic({ root }),
  );
  return { fetch: async (request) => files.fetch(request) };
}
