/** The annotations that webhooks and add-on schedulers put on pods. */

/** Pod annotations of the VPA's webhook. */
export const VPA_MARKS = /^(vpaUpdates|vpaObservedContainers)/;
/** Pod annotations of the other webhooks that size memory: CAST AI and Datadog. */
export const MEMORY_RESIZER_MARKS = /^autoscaling\.(cast\.ai\/|datadoghq\.com\/rec-id)/;
/** Kube Startup CPU Boost removes this annotation when the boost ends, so a dump shows it only on a starting pod. */
export const CPU_BOOST_MARK = /^autoscaling\.x-k8s\.io\/startup-cpu-boost/;
/** Pod annotations of all webhooks that resize pods. */
export const RESIZER_MARKS = new RegExp(
  [VPA_MARKS, MEMORY_RESIZER_MARKS, CPU_BOOST_MARK].map(({ source }) => source).join('|'),
);
/** Pod annotations for a share of a GPU, and for the size of a group that restarts together. */
export const PLACEMENT_MARKS = /^(gpu-fraction|gpu-memory|leaderworkerset\.sigs\.k8s\.io\/size)$/;
