// A status is a word and a shape; its colour only repeats them.
import { html } from './preact.js';

const TONES = {
  ok: ['successful', 'complete', 'ready', 'alive', 'healthy', 'eligible', 'success', 'passing'],
  busy: ['running', 'starting', 'unblocking', 'initializing'],
  wait: ['blocked', 'paused', 'draining', 'queued', 'ineligible', 'disconnected', 'unknown', 'unreachable'],
  bad: ['failed', 'lost', 'down', 'unhealthy', 'failure', 'critical'],
};

export const toneOf = (status) => Object.keys(TONES).find((tone) => TONES[tone].includes(status)) ?? 'idle';

const SHAPES = {
  ok: 'M3 8.5l3.5 3.5 6.5-7.5',
  busy: 'M5 3.5v9l7.5-4.5z',
  wait: 'M4 2.5h8L8 8l4 5.5H4L8 8z',
  bad: 'M4 4l8 8M12 4l-8 8',
  idle: 'M8 3.5a4.5 4.5 0 1 0 .01 0z',
  warning: 'M8 3v6M8 12.5v.01',
  stopped: 'M4 4h8v8H4z',
  paused: 'M5.5 3.5v9M10.5 3.5v9',
};

export function Icon({ shape }) {
  return html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${SHAPES[shape]} /></svg>`;
}

export function Status({
  status, label = status, tone = toneOf(status), shape = status === 'paused' ? status : tone,
}) {
  return html`<span class="status tone-${tone}"><${Icon} shape=${shape} />${label}</span>`;
}
