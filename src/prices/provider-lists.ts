/** Size and price lists in the layouts of the clouds' commands and of public feeds. */

import { type JsonRecord, recordAt, recordsIn } from '../input/record.ts';
import { checkLineLengths } from '../input/table-rows.ts';
import { AWS_NAME } from '../kubernetes/machines/aws.ts';
import { regionCode } from '../kubernetes/machines/regions.ts';
import { isRecord } from '../model/values/records.ts';
import { toQuantity } from './cells.ts';
import { sustainedUsePercent } from './sustained-use.ts';

/** A row of a provider's whole list, with the type named as node labels name it. */
export function providerRow(row: JsonRecord): JsonRecord {
  const listed = `${row['instanceType']}`;
  // Vantage writes `D4s v5` for `Standard_D4s_v5`.
  const instanceType = /^[A-Z]{1,3}\d[\w -]*$/.test(listed)
    ? `Standard_${listed.replaceAll(' ', '_')}`
    : listed;
  // Azure's constrained sizes are listed with their parent's vCPUs.
  const cpu = /^Standard_[A-Z]+\d+-(\d+)/.exec(instanceType)?.[1] ?? row['cpu'];
  const arch = /arm64|aarch64/i.test(`${row['arch']}`)
    ? 'arm64'
    : /64/.test(`${row['arch']}`)
      ? 'amd64'
      : undefined;
  const all = { ...row, instanceType, cpu, arch, offer: 'on-request' };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined && value !== null));
}

const sized = (amount: unknown, unit: string): string | undefined => toQuantity(`${amount}`, unit);
const isPrice = (amount: unknown): boolean => Number(amount) > 0;

/** `aws ec2 describe-instance-types`. */
function awsType(type: JsonRecord): JsonRecord[] {
  const network = recordAt(type, 'NetworkInfo');
  const interfaces = (recordsIn(network['NetworkCards'])[0] ?? network)['MaximumNetworkInterfaces'];
  const pods = Number(interfaces) * (Number(network['Ipv4AddressesPerInterface']) - 1) + 2;
  const gpus = recordsIn(recordAt(type, 'GpuInfo')['Gpus']).filter(
    ({ Manufacturer }) => Manufacturer === 'NVIDIA',
  );
  const labels = Object.entries({
    hypervisor: type['Hypervisor'],
    'cpu-manufacturer': recordAt(type, 'ProcessorInfo')['Manufacturer'],
    'local-nvme':
      recordAt(type, 'InstanceStorageInfo')['NvmeSupport'] === 'required'
        ? recordAt(type, 'InstanceStorageInfo')['TotalSizeInGB']
        : undefined,
    'encryption-in-transit-supported': network['EncryptionInTransitSupported'],
    'ebs-bandwidth': recordAt(type, 'EbsInfo', 'EbsOptimizedInfo')['MaximumBandwidthInMbps'],
  })
    .filter(([, value]) => value !== undefined)
    .flatMap(([key, value]) =>
      ['karpenter.k8s.aws', 'eks.amazonaws.com'].map((domain) => [
        `${domain}/instance-${key}`,
        `${value}`.toLowerCase(),
      ]),
    );
  const row = {
    instanceType: type['InstanceType'],
    cpu: recordAt(type, 'VCpuInfo')['DefaultVCpus'],
    memory: sized(recordAt(type, 'MemoryInfo')['SizeInMiB'], 'Mi'),
    arch: recordAt(type, 'ProcessorInfo')['SupportedArchitectures'],
    gpu: gpus[0]?.['Count'],
    pods: pods > 0 ? pods : undefined,
    labels: labels.length > 0 ? Object.fromEntries(labels) : undefined,
  };
  return [row];
}

/** `az vm list-sizes`. */
function azureSize({
  name,
  numberOfCores,
  memoryInMB,
  memoryInMb,
  maxDataDiskCount,
}: JsonRecord): JsonRecord[] {
  return [
    {
      instanceType: name,
      cpu: numberOfCores,
      memory: sized(memoryInMB ?? memoryInMb, 'Mi'),
      disks: maxDataDiskCount,
    },
  ];
}

/** `az vm list-skus`. */
function azureSku({ name, resourceType, capabilities, restrictions }: JsonRecord): JsonRecord[] {
  if (resourceType !== 'virtualMachines' || recordsIn(restrictions).some(({ type }) => type === 'Location'))
    return [];
  const has = new Map(recordsIn(capabilities).map((each) => [each['name'], each['value']]));
  const row = {
    instanceType: name,
    cpu: has.get('vCPUsAvailable') ?? has.get('vCPUs'),
    memory: sized(has.get('MemoryGB'), 'Gi'),
    disks: has.get('MaxDataDiskCount'),
    gpu: has.get('GPUs'),
    arch: has.get('CpuArchitectureType'),
  };
  return [row];
}

/** `gcloud compute machine-types list`. */
function googleType({ name, zone, guestCpus, memoryMb, accelerators, deprecated }: JsonRecord): JsonRecord[] {
  const row = {
    instanceType: name,
    zone: typeof zone === 'string' ? zone.replace(/.*\//, '') : undefined,
    cpu: guestCpus,
    memory: sized(memoryMb, 'Mi'),
    gpu: recordsIn(accelerators)[0]?.['guestAcceleratorCount'],
  };
  return deprecated ? [] : [row];
}

/** Vantage's `instances.json`. Its Azure and Google regions have names of their own, so only AWS prices are read. */
function vantageType(type: JsonRecord): JsonRecord[] {
  const name = `${type['instance_type']}`;
  const isAzure = !('vCPU' in type);
  const size = {
    instanceType: isAzure ? (type['pretty_name_azure'] ?? type['pretty_name']) : name,
    cpu: Number(type['vCPU'] ?? type['vcpu']) || undefined,
    arch: type['arch'],
    memory: sized(type['memory'], 'Gi'),
    gpu: Number.parseInt(`${type['GPU']}`, 10) || undefined,
  };
  if (!AWS_NAME.test(name)) return [size];
  return Object.entries(recordAt(type, 'pricing'))
    .map(([region, prices]) => ({
      ...size,
      region,
      os: 'linux',
      pricePerHour: recordAt(prices, 'linux')['ondemand'],
    }))
    .filter(({ pricePerHour }) => isPrice(pricePerHour));
}

/** The feed of AWS's on-demand pricing page. */
function awsOnDemand(regions: JsonRecord): JsonRecord[] {
  return Object.entries(regions).flatMap(([region, offers]) =>
    recordsIn(Object.values(recordAt(offers)))
      .filter(({ price }) => isPrice(price))
      .map((offer) => ({
        instanceType: offer['Instance Type'],
        region: regionCode(region),
        os: `${offer['Operating System'] ?? 'linux'}`.toLowerCase(),
        cpu: offer['vCPU'],
        memory: sized(offer['Memory'], 'Gi'),
        pricePerHour: offer['price'],
      })),
  );
}

/** AWS's `spot.json`. */
function awsSpot(regions: readonly JsonRecord[]): JsonRecord[] {
  return regions.flatMap(({ region, instanceTypes }) =>
    recordsIn(instanceTypes)
      .flatMap(({ sizes }) => recordsIn(sizes))
      .flatMap(({ size, valueColumns }) =>
        recordsIn(valueColumns).map(({ name, prices }) => ({
          instanceType: size,
          region,
          os: name === 'mswin' ? 'windows' : name,
          capacityType: 'spot',
          pricePerHour: recordAt(prices)['USD'],
        })),
      )
      .filter(({ pricePerHour }) => isPrice(pricePerHour)),
  );
}

/** The `pricing.yml` of the Google Cloud Pricing and Cost Calculator. */
function googlePrices(types: JsonRecord): JsonRecord[] {
  return Object.entries(types).flatMap(([instanceType, type]) => {
    const { cpu, ram, cost } = recordAt(type);
    const size = { instanceType, os: 'linux', cpu, memory: sized(ram, 'Gi') };
    const exact = (price: unknown): string => Number(price).toFixed(9);
    return Object.entries(recordAt(cost))
      .flatMap(([region, prices]) => [
        { ...size, region, pricePerHour: exact(recordAt(prices)['hour']) },
        { ...size, region, capacityType: 'spot', pricePerHour: exact(recordAt(prices)['hour_spot']) },
      ])
      .filter(({ pricePerHour }) => isPrice(pricePerHour));
  });
}

/** Readers of list items, by a key that only their items have. */
const ITEM_READERS = {
  InstanceType: awsType,
  numberOfCores: azureSize,
  resourceType: azureSku,
  guestCpus: googleType,
  instance_type: vantageType,
};

function rowsOf(value: unknown): JsonRecord[] | undefined {
  const document = recordAt(value);
  const items = recordsIn(
    Array.isArray(value) ? value : (document['InstanceTypes'] ?? document['value'] ?? document['items']),
  );
  const reader = Object.entries(ITEM_READERS).find(([key]) => items.length > 0 && key in items[0])?.[1];
  if (reader) return items.flatMap(reader);
  if ('manifest' in document && isRecord(document['regions'])) return awsOnDemand(document['regions']);
  if ('regions' in recordAt(document, 'config'))
    return awsSpot(recordsIn(recordAt(document, 'config')['regions']));
  if ('instance' in recordAt(document, 'compute'))
    return googlePrices(recordAt(document, 'compute', 'instance'));
  // AWS's Spot Instance Advisor has sizes, but no prices.
  if (!('spot_advisor' in document)) return undefined;
  return Object.entries(recordAt(document, 'instance_types')).map(([instanceType, size]) => ({
    instanceType,
    cpu: recordAt(size)['cores'],
    memory: sized(recordAt(size)['ram_gb'], 'Gi'),
  }));
}

/** @returns undefined for a document of none of the known layouts */
export function readProviderList(value: unknown): JsonRecord | undefined {
  const rows = rowsOf(value)?.map(providerRow);
  const isGoogleList = rows?.some(
    (row) => 'pricePerHour' in row && sustainedUsePercent(`${row['instanceType']}`) > 0n,
  );
  return (
    rows && {
      ...(rows.some((row) => 'pricePerHour' in row) && { currency: 'USD' }),
      ...(isGoogleList && { sustainedUse: true }),
      prices: rows,
    }
  );
}

/** Without `--query`, the table and text output of `aws` nest a dozen sections. Only the names are read from them. */
export function readAwsListing(text: string): JsonRecord | undefined {
  if (!/^(\|\s*DescribeInstanceTypes|INSTANCETYPES\t)/m.test(text.slice(0, 2000))) return undefined;
  checkLineLengths(text.split(/\r\n?|\n/));
  const names = new Set(text.split(/[\s|]+/).filter((word) => word.length < 40 && AWS_NAME.test(word)));
  return { prices: Array.from(names, (instanceType) => providerRow({ instanceType })) };
}
