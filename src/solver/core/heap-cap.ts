/** A hard limit on WASM memory. HiGHS has no option for one, and can allocate much between two callbacks. */

const PAGE_BYTES = 2 ** 16;

/**
 * Runs synchronous WASM code whose memory may not grow beyond `maxBytes`.
 * @returns its result, or the size that it was refused. After a refusal, the instance must be dropped.
 */
export function withHeapCap<Result>(maxBytes: number, run: () => Result): Result | { refusedBytes: number } {
  const { prototype } = WebAssembly.Memory;
  const { grow } = prototype;
  let refusedBytes = 0;
  prototype.grow = function capped(this: WebAssembly.Memory, pages: number): number {
    const bytes = this.buffer.byteLength + pages * PAGE_BYTES;
    if (bytes > maxBytes) refusedBytes ||= bytes;
    if (refusedBytes > 0) throw new RangeError('The WASM memory has reached its limit.');
    return grow.call(this, pages);
  };
  try {
    const result = run();
    // A proof that follows a failed allocation is not trusted.
    if (refusedBytes === 0) return result;
  } catch (error) {
    if (refusedBytes === 0) throw error;
  } finally {
    prototype.grow = grow;
  }
  return { refusedBytes };
}
