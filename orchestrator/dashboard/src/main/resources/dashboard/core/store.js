import { useLayoutEffect, useState } from "preact/hooks";

/**
 * A value that several components show.
 * @template T
 */
export class Store {
  /** @type {Set<(value: T) => void>} */
  #listeners = new Set();

  /** @param {T} value */
  constructor(value) {
    this.value = value;
  }

  /** @param {T} value */
  set(value) {
    this.value = value;
    for (const listener of this.#listeners) listener(value);
  }

  /** A hook that returns the value, and renders the component again when it changes. */
  use() {
    const [, show] = useState(this.value);
    useLayoutEffect(() => {
      this.#listeners.add(show);
      show(this.value);
      return () => this.#listeners.delete(show);
    }, []);
    return this.value;
  }
}
