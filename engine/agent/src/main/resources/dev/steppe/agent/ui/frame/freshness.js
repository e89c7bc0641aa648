// Tells the user whether the page is up to date.
import { Notice, Status } from './components.js';
import { isSampling } from './events.js';
import { clockTime, duration } from './format.js';
import { useNow, useRead } from './live.js';
import { html, useEffect, useRef } from './preact.js';
import { refreshAll } from './reads.js';
import { currentRegion } from './router.js';
import { useStore } from './store.js';

const PROBE_MS = 5_000;
/** Without a response for this long, the data count as old even before a request has failed. */
const OLD_MS = 12_000;

/** `{ isOld, isSampled, reason, readAtMs }`. A quiet stream proves nothing, so the region is asked for its leader. */
export function useFreshness() {
  const { error, readAtMs } = useRead('/v1/status/leader', { everyMs: PROBE_MS });
  const ageMs = useNow() - readAtMs;
  const isOld = Boolean(error) || ageMs > OLD_MS;
  return { isOld, isSampled: useStore(isSampling), reason: error?.message, readAtMs };
}

export function FreshnessBadge() {
  const { isOld, isSampled } = useFreshness();
  if (isOld) return html`<${Status} tone="bad" label="Out of date" />`;
  return isSampled ? html`<${Status} tone="wait" label="Every 10 s" />` : html`<${Status} tone="ok" label="Live" />`;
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
