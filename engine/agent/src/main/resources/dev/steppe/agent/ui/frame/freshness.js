// Tells the user whether the page is up to date.
import { Notice, Status } from './components.js';
import { clockTime, duration } from './format.js';
import { useNow, useRead } from './live.js';
import { html, useEffect, useRef } from './preact.js';
import { currency, refreshAll } from './reads.js';
import { currentRegion } from './router.js';

const PROBE_MS = 1_000;
/** A read that is repeated after a second is this old at times. */
const LIVE_MS = 2_000;
const BADGE_EVERY_MS = 500;
/** Without a response for this long, the data count as old even before a request has failed. */
const OLD_MS = 12_000;

/** `{ isOld, reason, readAtMs }`. A quiet stream proves nothing, so the region is asked for its leader. */
export function useFreshness() {
  const { error, readAtMs } = useRead('/v1/status/leader', { everyMs: PROBE_MS, source: 'probe' });
  const ageMs = useNow() - readAtMs;
  const isOld = Boolean(error) || ageMs > OLD_MS;
  return { isOld, reason: error?.message, readAtMs };
}

/** Says Live only while every read of the view is current, and would show a change in about a second. */
export function FreshnessBadge() {
  const { isOld } = useFreshness();
  useNow(BADGE_EVERY_MS);
  const { ageMs, isPrompt } = currency();
  if (isOld) return html`<${Status} tone="bad" label="Out of date" />`;
  if (isPrompt && ageMs <= LIVE_MS) return html`<${Status} tone="ok" label="Live" />`;
  const age = duration(Math.round(ageMs / 1_000) * 1_000);
  return html`<${Status} tone=${ageMs > OLD_MS ? 'wait' : 'idle'} label="Up to ${age} old" />`;
}

export function FreshnessBanner() {
  const { isOld, reason, readAtMs } = useFreshness();
  const now = useNow();
  const wasOld = useRef(false);
  useEffect(() => {
    if (wasOld.current && !isOld) refreshAll();
    wasOld.current = isOld;
  }, [isOld]);
  const age = readAtMs ? `What you see is from ${clockTime(readAtMs)}, ${duration(now - readAtMs)} ago. ` : '';
  return isOld && html`
    <div class="outdated">
      <${Notice} tone="bad">
        <strong role="alert">No news from region ${currentRegion()}${reason ? `: ${reason}` : ''}. </strong>
        ${age}The page keeps trying.
      <//>
    </div>`;
}
