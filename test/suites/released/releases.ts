/** The one table of releases. Every compatibility test takes its list from here. */

/** The releases before 0.3, which the tests name by commit. */
const EARLY_COMMITS = ['191d912', 'cbf18b4', '8dbd2fcd', 'cc1f0621'];

export const RELEASE_COMMITS = {
  '0.3': '90777d15',
  '0.4': 'f82c0e83',
  '0.5': '92f5bc2e',
  '0.6': '31aedf03',
  '0.7': '31323e74',
  '0.8': 'cea6a80c',
  '0.9': 'f38d2718',
  '0.10': '74548c76',
  '0.11': '392a6fd1',
  '0.12': '6079a78d',
  '0.13': 'ddcaeffa',
  '0.14': '54bef06e',
  '0.15': '07c06f4e',
  '0.16': '32d6dccc',
  '0.17': '4508ca68',
  '0.18': '1a04d457',
  '0.19': '92c7b24d',
} as const;
export type Version = keyof typeof RELEASE_COMMITS;

/** The only release whose programs must work beside today's. */
export const PREVIOUS = Object.keys(RELEASE_COMMITS).at(-1) as Version;

export interface Release {
  /** Counts the releases from 1. The names of a release's fixtures end with it. */
  readonly number: number;
  readonly commit: string;
}

/** Oldest first. */
export const RELEASES: readonly Release[] = [...EARLY_COMMITS, ...Object.values(RELEASE_COMMITS)].map(
  (commit, index) => ({ number: index + 1, commit }),
);

/** Compares versions by their numbers, because as text 0.10 comes before 0.9. */
function isAtLeast(version: string, least: string): boolean {
  return version.localeCompare(least, 'en', { numeric: true }) >= 0;
}

export function versionsFrom(least: Version): Version[] {
  return (Object.keys(RELEASE_COMMITS) as Version[]).filter((version) => isAtLeast(version, least));
}

export function releasesFrom(least: Version): Release[] {
  return RELEASES.slice(RELEASES.findIndex(({ commit }) => commit === RELEASE_COMMITS[least]));
}
