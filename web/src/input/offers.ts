/** The alternatives of a snapshot that a plan may use. */
export const OFFERS = ['catalog', 'rightSize', 'spot', 'arm', 'crossRegions', 'localRouting'] as const;
