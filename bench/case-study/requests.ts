import type { Parameters } from './parameters.ts';

/** A call and its subcalls. Stages run in sequence, and the calls of a stage in parallel. */
export interface Call {
  to: string;
  /** Both directions together. */
  kilobytes: number;
  /** How often it is made, when its caller is called. */
  share: number;
  stages: readonly (readonly Call[])[];
}

/** All requests enter here. */
const FRONTEND = 'nginx-thrift';

/** The 27 microservices of the Social Network. Some serve none of the requests below, and run all the same. */
export const SERVICES = [
  'compose-post-service',
  'home-timeline-redis',
  'home-timeline-service',
  'jaeger',
  'media-frontend',
  'media-memcached',
  'media-mongodb',
  'media-service',
  'nginx-thrift',
  'post-storage-memcached',
  'post-storage-mongodb',
  'post-storage-service',
  'social-graph-mongodb',
  'social-graph-redis',
  'social-graph-service',
  'text-service',
  'unique-id-service',
  'url-shorten-memcached',
  'url-shorten-mongodb',
  'url-shorten-service',
  'user-memcached',
  'user-mention-service',
  'user-mongodb',
  'user-service',
  'user-timeline-mongodb',
  'user-timeline-redis',
  'user-timeline-service',
] as const;

export type RequestType = 'read-home-timeline' | 'compose-post' | 'read-user-timeline';

/**
 * The call tree of each request type, after the handlers of DeathStarBench's Social Network (socialNetwork/src,
 * commit 40d0d6e).
 */
export function requestTypes({
  foundShare,
  missShare,
  postKilobytes,
}: Parameters): Record<RequestType, Call> {
  const call = (to: string, kilobytes: number, ...stages: Call[][]): Call => ({
    to,
    kilobytes,
    share: 1,
    stages,
  });
  const sometimes = (share: number, to: string, kilobytes: number): Call => ({
    ...call(to, kilobytes),
    share,
  });
  const post = postKilobytes;
  const readPosts = call(
    'post-storage-service',
    post,
    [sometimes(foundShare, 'post-storage-memcached', post)],
    [sometimes(foundShare * missShare, 'post-storage-mongodb', post)],
  );
  return {
    'read-home-timeline': call(FRONTEND, post, [
      call('home-timeline-service', post, [call('home-timeline-redis', 1)], [readPosts]),
    ]),
    'read-user-timeline': call(FRONTEND, post, [
      call(
        'user-timeline-service',
        post,
        [call('user-timeline-redis', 1)],
        // Redis holds the latest posts alone, and the requests ask for any.
        [call('user-timeline-mongodb', 1)],
        [readPosts, call('user-timeline-redis', 1)],
      ),
    ]),
    'compose-post': call(FRONTEND, post, [
      call(
        'compose-post-service',
        post,
        [
          call('text-service', post, [
            call('url-shorten-service', 1, [call('url-shorten-mongodb', 1)]),
            call(
              'user-mention-service',
              1,
              [call('user-memcached', 1)],
              [sometimes(missShare, 'user-mongodb', 1)],
            ),
          ]),
          call('user-service', 1),
          call('media-service', 1),
          call('unique-id-service', 1),
        ],
        [
          call('post-storage-service', post, [call('post-storage-mongodb', post)]),
          call(
            'user-timeline-service',
            1,
            [call('user-timeline-mongodb', 1)],
            [call('user-timeline-redis', 1)],
          ),
          call(
            'home-timeline-service',
            1,
            [
              call(
                'social-graph-service',
                1,
                [call('social-graph-redis', 1)],
                [sometimes(missShare, 'social-graph-mongodb', 1)],
              ),
            ],
            [call('home-timeline-redis', 1)],
          ),
        ],
      ),
    ]),
  };
}

/** Shares of the request types. */
export type Mix = Partial<Record<RequestType, number>>;

/**
 * The paper's call graphs 1 to 4. It does not say which requests make them; its own averages do. The benchmark's mix is 60 % home
 * timelines, 30 % user timelines and 10 % new posts, and 0.6, 0.3 and 0.1 times the averages of call graphs 1, 3 and 2 in Table III
 * (default scheduler, 30 queries/s) are 64, 42 and 67 ms where it has 63, 41 and 71 ms for call graph 4.
 */
export const CALL_GRAPHS: readonly Mix[] = [
  { 'read-home-timeline': 1 },
  { 'compose-post': 1 },
  { 'read-user-timeline': 1 },
  { 'read-home-timeline': 0.6, 'read-user-timeline': 0.3, 'compose-post': 0.1 },
];

/** The load on the microservices per request of a mix. */
export interface Demand {
  /** Visits to each. */
  visits: Map<string, number>;
  /** Kilobytes of both directions, by caller and callee. */
  traffic: Map<string, Map<string, number>>;
}

export function demandOf(mix: Mix, types: Record<RequestType, Call>): Demand {
  const demand: Demand = { visits: new Map(), traffic: new Map() };
  const add = (map: Map<string, number>, key: string, amount: number) =>
    map.set(key, (map.get(key) ?? 0) + amount);
  const visit = (caller: string | undefined, { to, kilobytes, share, stages }: Call, times: number) => {
    const made = times * share;
    add(demand.visits, to, made);
    if (caller !== undefined) {
      const of = demand.traffic.get(caller) ?? new Map<string, number>();
      demand.traffic.set(caller, of);
      add(of, to, made * kilobytes);
    }
    for (const next of stages.flat()) visit(to, next, made);
  };
  for (const [type, share] of Object.entries(mix)) visit(undefined, types[type as RequestType], share);
  return demand;
}
