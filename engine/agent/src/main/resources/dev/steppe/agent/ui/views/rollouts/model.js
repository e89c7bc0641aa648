// Reads a rollout, and sums it up. A part is the rollout in one region, as `/v1/rollout/JOB` describes it.
import { path } from '../../frame/api.js';
import { count, list } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { useMemo, useRef } from '../../frame/preact.js';
import { currentRegion } from '../../frame/router.js';

/** Several ticks of the watcher, which responds from what it has read during the last one. */
const AGE_MAX_MS = 20_000;

export const hasEnded = (part) => ['successful', 'failed', 'cancelled'].includes(part.Status);
/** The rollout has no deployment in a region that it defers or drops. */
export const isOutside = (part) => ['deferred', 'dropped'].includes(part.Status);
export const isOpen = (part) => part.Status !== '' && !hasEnded(part) && !isOutside(part);
export const statusOf = (part) => part.Status || (part.AgeMs < 0 ? 'unknown' : 'no part');
export const namesOf = (parts) => list(parts.map((part) => part.Region));

/** What serves in the region now, such as "v3 serves: 2 of 2 healthy". */
export function servingOf({ Serving: serving }) {
  if (!serving) return 'It is not known what serves';
  if (serving.Versions.length === 0 && serving.Stopped) return 'Stopped: nothing serves';
  const versions = list(serving.Versions.map(({ JobVersion }) => `v${JobVersion}`)) || 'Nothing';
  const verb = serving.Versions.length > 1 ? 'serve' : 'serves';
  return `${versions} ${verb}: ${count(serving.Healthy)} of ${count(serving.Desired)} healthy`;
}

/** Other regions send no events here, so the rollout is polled as well. */
export function useRollout(job, namespace, everyMs, endedEveryMs) {
  const isOver = useRef(false);
  const read = useRead(path`/v1/rollout/${job}`, {
    query: { namespace },
    topics: [`Deployment:${job}`],
    source: 'watcher',
    everyMs: isOver.current ? endedEveryMs : everyMs,
    ageOf,
  });
  const data = useMemo(() => read.data && withAbsences(read.data), [read.data]);
  isOver.current = data?.Regions.every((part) => !isOpen(part) && part.Status !== '' && !part.isAway) ?? false;
  return { ...read, data };
}

/** The regions of a rollout report their changes to each other at once, but not to a region without a part. */
function ageOf(rollout) {
  const parts = withAbsences(rollout).Regions;
  const isTold = parts.some((part) => part.Region === currentRegion());
  return Math.max(0, ...parts.filter((part) => part.isAway || !isTold).map((part) => part.AgeMs));
}

/** Adds `isAway` to each part. All regions are read together, so one that is older than the others was missed. */
function withAbsences(rollout) {
  const freshMs = Math.min(AGE_MAX_MS, ...rollout.Regions.map((part) => part.AgeMs).filter((ageMs) => ageMs >= 0));
  const marked = (part) => ({ ...part, isAway: part.AgeMs < 0 || part.AgeMs > freshMs });
  return { ...rollout, Regions: rollout.Regions.map(marked) };
}

/** `{ status, text }` for the rollout as a whole: what an operator needs to know first. */
export function summaryOf({ Regions: parts }) {
  const { status, text } = progressOf(parts.filter((part) => !isOutside(part)));
  const outside = parts.filter(isOutside).map((part) => ` ${part.Region} is ${part.Status}.`);
  return { status, text: text + outside.join('') };
}

function progressOf(parts) {
  const having = (...statuses) => parts.filter((part) => statuses.includes(part.Status));
  const open = parts.filter(isOpen);
  const away = parts.filter((part) => part.isAway && !hasEnded(part));
  const [failed, paused, running] = [having('failed'), having('paused'), having('running')];
  if (away.length > 0) return { status: 'unreachable', text: `${namesOf(away)} cannot be reached.` };
  if (failed.length > 0) {
    const rest = open.length > 0 ? ` Still open in ${namesOf(open)}.` : '';
    return { status: 'failed', text: `Failed in ${namesOf(failed)}.${rest}` };
  }
  if (paused.length > 0) return { status: 'paused', text: `An operator has paused ${namesOf(paused)}.` };
  if (running.length > 0) {
    const texts = running.map((part) => `${part.Region} waits for ${part.WaitsFor}.`);
    return { status: 'running', text: running.length > 2 ? `Updating ${namesOf(running)}.` : texts.join(' ') };
  }
  if (open.length > 0) return { status: open[0].Status, text: `${open[0].Region} waits for ${open[0].WaitsFor}.` };
  const cancelled = having('cancelled');
  return cancelled.length > 0
    ? { status: 'cancelled', text: `Cancelled in ${namesOf(cancelled)}.` }
    : { status: 'successful', text: `Complete in ${namesOf(having('successful'))}.` };
}
