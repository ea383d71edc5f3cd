/** The constants of the choice of nodes. None of them affects a rule or the truth of a bound. */

/** Under final rules, a bound and a choice of nodes get this share of the usual work. */
export const FINAL_RULES_WORK = 0.3;
/** A reserve for node loss takes about this many of the largest nodes more than the one that the master counts. */
export const FURTHER_SPARES = 1.6;
/** Up to this many movable replicas, a proof may finish however full the nodes are. */
export const PROVABLE_REPLICAS = 32;
