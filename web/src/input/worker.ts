import '../no-eval.ts';
import { convert, type Input } from './convert.ts';

addEventListener('message', ({ data }: MessageEvent<Input>) =>
  convert(data).then(
    (cluster) => postMessage({ cluster }),
    (error: Error) => postMessage({ error: error.message }),
  ),
);
