// Draws the changes of a region on the time axis that all lanes share. A span is `{ fromMs, toMs }`.
import { toneOf } from '../../frame/components.js';
import { clockTime, duration } from '../../frame/format.js';
import { html } from '../../frame/preact.js';
import { Icon } from '../../frame/status.js';
import { hasEnded } from './model.js';

const STEPS_S = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400];
const TICKS_MAX = 6;
const SPAN_MIN_MS = 5_000;

/** From the first change until now or, if the rollout has ended, until its last change. */
export function spanOf(changesOfLanes, isOver, nowMs) {
  const times = changesOfLanes.flat().map((change) => change.atMs);
  const fromMs = Math.min(nowMs, ...times);
  return { fromMs, toMs: Math.max(fromMs + SPAN_MIN_MS, ...times, isOver ? 0 : nowMs) };
}

const share = (ms, span) => `${(100 * ms) / (span.toMs - span.fromMs)}%`;

export function Axis({ span }) {
  const leastS = (span.toMs - span.fromMs) / 1_000 / TICKS_MAX;
  const stepMs = 1_000 * (STEPS_S.find((step) => step >= leastS) ?? Math.ceil(leastS / 86_400) * 86_400);
  const ticks = Array.from({ length: Math.ceil((0.92 * (span.toMs - span.fromMs)) / stepMs) }, (_, n) => n * stepMs);
  return html`
    <div class="axis small muted" aria-hidden="true">
      ${ticks.map((ms) => html`
        <span style=${{ left: share(ms, span) }}>${ms === 0 ? clockTime(span.fromMs) : `+${duration(ms)}`}</span>`)}
    </div>`;
}

/** `untilMs` ends the last status: now, or when a region that is away was last read. */
export function Timeline({ changes, span, untilMs }) {
  const drawn = changes.map(({ status, atMs }, index) => {
    const left = share(atMs - span.fromMs, span);
    if (hasEnded({ Status: status })) {
      const title = `${status} at ${clockTime(atMs)}`;
      const tone = toneOf(status);
      return html`<li class="end tone-${tone}" style=${{ left }} title=${title}><${Icon} shape=${tone} /></li>`;
    }
    const lengthMs = Math.max(0, (changes[index + 1]?.atMs ?? untilMs) - atMs);
    const text = `${status} ${duration(lengthMs)}`;
    return html`
      <li class="phase ${status} tone-${toneOf(status)}" style=${{ left, width: share(lengthMs, span) }}
        title="${text}, from ${clockTime(atMs)}"><span>${text}</span></li>`;
  });
  return html`<ol class="timeline" aria-label="Time line">${drawn}</ol>`;
}
