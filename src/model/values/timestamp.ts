const ISO_8601 = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[+-]\d\d:?\d\d)?$/;

/** Unix milliseconds of an ISO 8601 time, which is UTC unless it has an offset. NaN for anything else. */
export function parseTimestamp(text: unknown): number {
  const [, day, time, offset = 'Z'] = ISO_8601.exec(typeof text === 'string' ? text : '') ?? [];
  // biome-ignore lint/style/noRestrictedGlobals: parsing with an explicit offset reads no clock or time zone
  return day === undefined ? Number.NaN : Date.parse(`${day}T${time}${offset}`);
}
