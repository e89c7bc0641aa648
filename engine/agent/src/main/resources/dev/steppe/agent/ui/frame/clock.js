// The time, and whether anybody is looking.
import { agent } from '../agent.js';
import { useEffect, useReducer } from './preact.js';
import { Store, useStore } from './store.js';

/** Smaller differences are the time that the page took to load. */
const SKEW_MIN_MS = 2_000;
const differenceMs = agent.nowMs - Date.now();
const skewMs = Math.abs(differenceMs) < SKEW_MIN_MS ? 0 : differenceMs;

/** The agent's time in Unix milliseconds, even if the browser's clock is wrong. */
export const nowMs = () => Date.now() + skewMs;

export const visible = new Store(!document.hidden);
document.addEventListener('visibilitychange', () => visible.set(!document.hidden));

export const useVisible = () => useStore(visible);

export function useNow(everyMs = 1_000) {
  const [, tick] = useReducer((count) => count + 1, 0);
  const isVisible = useVisible();
  useEffect(() => {
    const timer = isVisible ? setInterval(tick, everyMs) : undefined;
    return () => clearInterval(timer);
  }, [everyMs, isVisible]);
  return nowMs();
}

/** Resolves after `ms`, or as soon as `signal` aborts. */
export function sleep(ms, signal) {
  return new Promise((resolve) => {
    const wake = () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', wake);
      resolve();
    };
    const timer = setTimeout(wake, signal.aborted ? 0 : ms);
    signal.addEventListener('abort', wake);
  });
}
