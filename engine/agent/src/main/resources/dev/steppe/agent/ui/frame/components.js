// The parts from which views are built.
import { useNow } from './clock.js';
import { clockTime, duration } from './format.js';
import { html, useEffect, useRef } from './preact.js';
import { href, useTitle } from './router.js';
import { Icon } from './status.js';

export { Status, toneOf } from './status.js';

/** The root of a view. `crumbs` are `[label, href]` pairs. */
export function Page({ title, crumbs = [], badge, subtitle, actions, children }) {
  useTitle(title);
  return html`
    <div class="stack">
      <header class="page-head">
        <div>
          ${crumbs.length > 0 && html`
            <nav class="crumbs" aria-label="Breadcrumbs">
              ${crumbs.map(([label, url]) => html`<a href=${url}>${label}</a>`)}
            </nav>`}
          <div class="row"><h1>${title}</h1>${badge}</div>
          ${subtitle && html`<p class="muted">${subtitle}</p>`}
        </div>
        ${actions && html`<div class="row">${actions}</div>`}
      </header>
      ${children}
    </div>`;
}

export function Card({ title, actions, flush, children }) {
  return html`
    <section class="card ${flush ? 'flush' : ''}">
      ${(title || actions) && html`<header class="spread"><h2>${title}</h2><div class="row">${actions}</div></header>`}
      ${children}
    </section>`;
}

/** Calls its child with the data of `read`, once there are any. */
export function Loaded({ read: { data, error, readAtMs }, children }) {
  if (data !== undefined) {
    const age = error && html`<p class="stale small">As of ${clockTime(readAtMs)}: ${error.message}</p>`;
    return [age, children(data)];
  }
  if (!error) return html`<p class="empty loading" aria-busy="true">Loading…</p>`;
  if (error.status === 403) {
    return html`<${Notice} tone="idle">Your token may not read this. <a href=${href(['sign-in'])}>Sign in</a><//>`;
  }
  return html`<${Notice} tone=${error.status === 404 ? 'idle' : 'bad'}>${error.message}<//>`;
}

/** A column is `{ title, cell, numeric, optional }`; narrow screens leave out the optional ones. */
export function Table({ rows, rowKey, columns, empty = 'There are none.' }) {
  if (rows.length === 0) return html`<${Empty}>${empty}<//>`;
  const classOf = (column) => `${column.numeric ? 'numeric' : ''} ${column.optional ? 'optional' : ''}`;
  return html`
    <div class="table">
      <table>
        <thead>
          <tr>${columns.map((column) => html`<th scope="col" class=${classOf(column)}>${column.title}</th>`)}</tr>
        </thead>
        <tbody>
          ${rows.map((row) => html`
            <tr key=${rowKey?.(row)}>
              ${columns.map((column) => html`<td class=${classOf(column)}>${column.cell(row)}</td>`)}
            </tr>`)}
        </tbody>
      </table>
    </div>`;
}

export function Tabs({ tabs }) {
  const tab = ([label, url, isCurrent]) => html`<a href=${url} aria-current=${isCurrent ? 'page' : null}>${label}</a>`;
  return html`<nav class="tabs">${tabs.map(tab)}</nav>`;
}

export function Facts({ facts }) {
  const known = facts.filter(([, value]) => value || value === 0);
  const fact = ([label, value]) => html`<div><dt>${label}</dt><dd>${value}</dd></div>`;
  return html`<dl class="facts">${known.map(fact)}</dl>`;
}

export function Meter({ value, max, label, tone = 'busy' }) {
  const fraction = max > 0 ? Math.min(1, value / max) : 0;
  return html`
    <div class="meter tone-${tone}" role="meter" aria-label=${label} aria-valuenow=${value} aria-valuemax=${max}>
      ${value > 0 && html`<div style=${{ width: `${fraction * 100}%` }} />`}
    </div>`;
}

export function Stat({ label, value, note }) {
  return html`
    <div class="stat">
      <div class="muted small">${label}</div>
      <div class="value">${value}</div>
      ${note && html`<div class="muted small">${note}</div>`}
    </div>`;
}

export function Notice({ tone = 'idle', children }) {
  return html`<div class="notice tone-${tone}"><${Icon} shape=${tone} /><div>${children}</div></div>`;
}

export const Empty = ({ children }) => html`<p class="empty">${children}</p>`;

export function Ago({ ms }) {
  const ageMs = useNow() - ms;
  const text = ageMs < 1_000 ? 'just now' : `${duration(ageMs).split(' ', 2).join(' ')} ago`;
  return html`<time title=${new Date(ms).toLocaleString('en-GB')}>${text}</time>`;
}

/** The course of `values` from zero to their maximum, without axes. */
export function Sparkline({ values, label }) {
  const max = Math.max(...values, Number.MIN_VALUE);
  const step = 100 / Math.max(1, values.length - 1);
  const points = values.map((value, index) => `${index * step},${28 - (value / max) * 26}`).join(' ');
  return html`
    <svg class="sparkline" viewBox="0 0 100 30" preserveAspectRatio="none" role="img" aria-label=${label}>
      ${values.length > 1 && html`<polygon points="0,30 ${points} 100,30" /><polyline points=${points} />`}
    </svg>`;
}

/** The key `/` moves the focus here. */
export function Search({ value, onInput, label }) {
  const input = useRef();
  useEffect(() => {
    const onKey = (event) => {
      if (event.key === '/' && !event.target.closest('input, textarea, select, dialog')) {
        event.preventDefault();
        input.current.focus();
      }
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  return html`
    <input type="search" ref=${input} value=${value ?? ''} placeholder=${label} aria-label=${label}
      onInput=${(event) => onInput(event.target.value)} />`;
}
