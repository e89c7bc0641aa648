// Follows the event stream to learn when to read again. Events are never applied to data, so no gap can corrupt any.
import { stream } from './api.js';
import { sleep } from './clock.js';
import { Store } from './store.js';

/** A region that sends more than FLOOD_CHARS within REST_MS is left alone for REST_MS. */
const FLOOD_CHARS = 64_000;
export const REST_MS = 10_000;
const RETRY_MS = 2_000;
/** The agent sends a heartbeat every ten seconds. */
const SILENCE_MAX_MS = 25_000;
/** All tabs share a browser's six connections to a host, so only this many may hold a stream. */
const SLOTS = [1, 2, 3];

/** Whether changes show only at intervals, because the region is busy or there is no stream. */
export const isSampling = new Store(false);

/**
 * Calls `onEvent(event)` for the events of `topics`, and `onGap()` whenever some may have been missed, until `signal`
 * aborts. It never asks for a replay: that would cost a busy server more than the reads do.
 */
export async function followEvents(topics, listener, signal) {
  const sampler = setInterval(() => isSampling.value && listener.onGap(), REST_MS);
  signal.addEventListener('abort', () => clearInterval(sampler));
  while (!signal.aborted) {
    const pauseMs = await withSlot(() => followOnce(topics, listener, signal));
    if (signal.aborted) return;
    isSampling.set(true);
    await sleep(pauseMs, signal);
  }
}

/** Returns the pause before the next attempt. */
async function withSlot(follow) {
  if (!navigator.locks) return follow();
  for (const slot of SLOTS) {
    const pauseMs = await navigator.locks.request(`events-${slot}`, { ifAvailable: true }, (lock) => lock && follow());
    if (pauseMs) return pauseMs;
  }
  return REST_MS;
}

async function followOnce(topics, { onEvent, onGap }, outerSignal) {
  const own = new AbortController();
  const signal = AbortSignal.any([outerSignal, own.signal]);
  let watchdog = setTimeout(() => own.abort(), SILENCE_MAX_MS);
  // The agent begins with a heartbeat, which a proxy that buffers holds back.
  let badgeTimer = setTimeout(() => isSampling.set(true), RETRY_MS);
  let recent = null;
  let partialLine = '';
  try {
    for await (const chunk of stream('/v1/event/stream', { query: { topic: topics, namespace: '*' }, signal })) {
      clearTimeout(watchdog);
      watchdog = setTimeout(() => own.abort(), SILENCE_MAX_MS);
      if (!recent) {
        clearTimeout(badgeTimer);
        badgeTimer = setTimeout(() => isSampling.set(false), RETRY_MS);
        onGap();
      }
      if (!recent || performance.now() - recent.sinceMs > REST_MS) recent = { sinceMs: performance.now(), chars: 0 };
      recent.chars += chunk.length;
      if (recent.chars > FLOOD_CHARS) return REST_MS;
      const lines = (partialLine + chunk).split('\n');
      partialLine = lines.pop();
      lines.flatMap((line) => JSON.parse(line).Events ?? []).forEach(onEvent);
    }
    return RETRY_MS;
  } catch (error) {
    return error.isTransient ? RETRY_MS : REST_MS;
  } finally {
    clearTimeout(watchdog);
    clearTimeout(badgeTimer);
    own.abort();
  }
}
