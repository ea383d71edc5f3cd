/** Recognizes the daemons that serve their node's disks to other nodes. Their clients, such as CSI plugins, hold no data. */

const NAME_LABELS = ['app', 'name', 'component', 'daemon', 'app.kubernetes.io/component'];
const NAMES_BY_SYSTEM = {
  ceph: ['ceph-osd', 'osd'],
  cubefs: ['datanode', 'metanode', 'blobstore-blobnode'],
  glusterfs: ['glusterfs'],
  hdfs: ['hdfs-datanode'],
  linstor: ['linstor-satellite', 'linstor-node', 'piraeus-node'],
  longhorn: ['longhorn-manager'],
  mayastor: ['io-engine', 'mayastor'],
  portworx: ['portworx'],
};
const NAMES: ReadonlySet<string> = new Set(Object.values(NAMES_BY_SYSTEM).flat());

export function isStorageDaemon(labels: ReadonlyMap<string, string>): boolean {
  // GlusterFS's own manifest has its name only in a label's key.
  return labels.has('glusterfs-node') || NAME_LABELS.some((key) => NAMES.has(labels.get(key) ?? ''));
}
