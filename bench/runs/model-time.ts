function threadSeconds(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1e6;
}

/** Sums the CPU time that the model of the cluster takes in this process. */
export class ModelTime {
  #seconds = 0;
  #depth = 0;
  #enteredAt = 0;

  get seconds(): number {
    return this.#seconds + (this.#depth > 0 ? threadSeconds() - this.#enteredAt : 0);
  }

  /** The rest of this thread's CPU time. */
  get otherSeconds(): number {
    return (this.#depth > 0 ? this.#enteredAt : threadSeconds()) - this.#seconds;
  }

  /** Counts the synchronous part of these methods. */
  count<Target extends object>(target: Target, ...names: (keyof Target)[]): void {
    for (const name of names) {
      const method = (target[name] as (...args: unknown[]) => unknown).bind(target);
      Reflect.set(target, name, (...args: unknown[]) => {
        if (this.#depth++ === 0) this.#enteredAt = threadSeconds();
        try {
          return method(...args);
        } finally {
          if (--this.#depth === 0) this.#seconds += threadSeconds() - this.#enteredAt;
        }
      });
    }
  }
}
