import { useLayoutEffect, useReducer } from './preact.js';

/** A value outside the components that notifies its subscribers of each change. */
export class Store {
  #value;
  #listeners = new Set();

  constructor(value) {
    this.#value = value;
  }

  get value() {
    return this.#value;
  }

  set(value) {
    if (value !== this.#value) {
      this.#value = value;
      [...this.#listeners].forEach((listener) => listener(value));
    }
  }

  /** Returns the function that unsubscribes. */
  subscribe(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

/** The store's value; the component renders again when it changes. */
export function useStore(store) {
  const [, rerender] = useReducer((count) => count + 1, 0);
  const rendered = store.value;
  useLayoutEffect(() => {
    if (store.value !== rendered) rerender();
    return store.subscribe(rerender);
  }, [store]);
  return rendered;
}
