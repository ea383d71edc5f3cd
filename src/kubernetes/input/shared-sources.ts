import { type JsonRecord, recordAt } from '../../input/record.ts';
import { isRecord } from '../../model/values/records.ts';

const SOURCES = ['persistentVolumeClaim', 'nfs', 'cephfs', 'glusterfs', 'azureFile'];
/** Most inline CSI volumes hold secrets or sockets. These drivers mount a file share or a bucket. */
const SHARING_DRIVER = /^(nfs|smb|file|blob|gcsfuse)\.csi\./;

/** The source of a pod's volume, if pods on several nodes may reach the same files through it. */
export function sharedSourceOf(volume: JsonRecord): JsonRecord | undefined {
  const csi = recordAt(volume, 'csi');
  const { driver } = csi;
  return typeof driver === 'string' && SHARING_DRIVER.test(driver)
    ? csi
    : SOURCES.map((key) => volume[key]).find(isRecord);
}
