/** Input that cannot be read. The message gives the cause and the place. */
export class ReadError extends Error {
  override name = 'ReadError';
}

/** Input beyond one of the limits below. */
export class TooLargeError extends ReadError {
  override name = 'TooLargeError';
}

export const MIB = 2 ** 20;

export const INPUT_LIMITS = {
  /** All input of one command, after decompression. */
  bytes: 4096 * MIB,
  /** Text that is parsed in one piece: a YAML file, or a JSON value other than a list of items. */
  documentCharacters: 256 * MIB,
  objects: 2_000_000,
  /** Dumps compress about 20 to 1; a file of padding compresses 1,000 to 1. */
  compressionRatio: 500,
} as const;
