/** What the names of places and of instance types say about the large clouds. */
import { CLOUDS, type Cloud } from '../snapshot/bill.ts';
import { regionOfZone } from '../snapshot/instances.ts';
import { perName } from '../values/memoized.ts';

export const REGION_CODES: Readonly<Record<Cloud, RegExp>> = {
  aws: /^(af|ap|ca|eu|il|me|mx|sa|us)(-gov)?-((north|south)(east|west)?|east|west|central)-\d$/,
  azure:
    /^((north|south|east|west|central){1,2}(us|europe|asia|india)|(australia|austria|belgium|brazil|canada|chile|france|germany|indonesia|israel|italy|japan|korea|malaysia|mexico|newzealand|norway|poland|qatar|southafrica|spain|sweden|switzerland|uae|uk)(north|south|east|west|central){1,2})\d?(euap|stage)?$/,
  google: /^(us|europe|asia|australia|africa|me|(north|south)america)-[a-z]+\d+$/,
};

/** The words by which people name a cloud in a location, such as `gcp-iowa`. */
const CLOUD_WORDS: Readonly<Record<Cloud, readonly string[]>> = {
  aws: ['aws', 'amazon', 'eks'],
  azure: ['azure', 'aks'],
  google: ['gcp', 'gce', 'gke', 'google'],
};

/** @param name of a region or location, in lower case */
export const cloudNamedIn = perName((name): Cloud | undefined => {
  const words = name.split(/[^a-z]+/);
  return CLOUDS.find((cloud) => words.some((word) => CLOUD_WORDS[cloud].includes(word)));
});

export function cloudOfRegion(code = ''): Cloud | undefined {
  return CLOUDS.find((cloud) => REGION_CODES[cloud].test(code));
}

/** The region in `us-east-1a`, in the Local Zone `us-east-1-bos-1a`, and in `us-central1-a`. */
export const REGION_IN_ZONE = /^[a-z]{2}(-[a-z]+)+-\d(?=[a-z]$|-)|^[a-z]+-[a-z]+\d+(?=-[a-z]$)/;

/** The large cloud's region that a name in lower case states, also after the cloud's word, as in `aws-eu-west-1a`. */
export const regionCodeIn = perName((name): string | undefined => {
  const [first] = name.split(/[^a-z]/);
  const rest = cloudNamedIn(first) ? name.slice(first.length + 1) : name;
  return [rest, regionOfZone(rest), REGION_IN_ZONE.exec(rest)?.[0]].find(cloudOfRegion);
});

/** Whether two names in lower case state one region, as `aws-eu-west-1` and `eu-west-1` do. */
export function isSameRegion(one: string, other: string | undefined): boolean {
  const codeOf = (name = ''): string => {
    const code = regionCodeIn(name);
    // The name of a zone also holds a code, but states less than that region.
    return code && name.endsWith(code) ? code : name;
  };
  return other !== undefined && codeOf(one) === codeOf(other);
}

export function largeCloud(cloud: string | undefined): Cloud | undefined {
  return CLOUDS.find((each) => each === cloud);
}
