// The cells of one pool and datacenter, for pointer and keyboard, and their legend.
import { html, useLayoutEffect, useMemo, useRef, useState } from '../../frame/preact.js';
import { percent, plural } from '../../frame/format.js';
import { href, navigate } from '../../frame/router.js';
import { Grid, MARKS, SHADES, paint } from './cells.js';
import { amountsText, shareOf, totalOf } from './fleet.js';

/** A group is so wide that its cells have this height, as far as the page allows. */
const WANTED_HEIGHT_PX = 120;

function useWidth(element) {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry.contentRect.width));
    observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return width;
}

function describe(node, measure) {
  const use = Number.isNaN(shareOf(node, measure))
    ? `no ${measure.label}`
    : `${measure.label} ${amountsText(node, measure)}`;
  return `${node.name}: ${node.status}, ${use}, ${plural(node.allocationCount, 'allocation')}`;
}

export function FleetMap({ group: { pool, datacenter, nodes }, pitch, measure, matches }) {
  const frame = useRef();
  const canvas = useRef();
  const width = useWidth(frame);
  const grid = useMemo(() => new Grid(nodes.length, width, pitch), [nodes.length, width, pitch]);
  const share = useMemo(() => shareOf(totalOf(nodes), measure), [nodes, measure]);
  const [cursor, setCursor] = useState();
  useLayoutEffect(() => {
    const repaint = () => width > 0 && paint(canvas.current, grid, nodes, measure, matches);
    repaint();
    addEventListener('themechange', repaint);
    return () => removeEventListener('themechange', repaint);
  }, [grid, nodes, measure, matches]);

  const open = (index) => nodes[index] && navigate(href(['clients', nodes[index].id]));
  const pointed = (event) => grid.indexAt(event.offsetX, event.offsetY);
  const onKeyDown = (event) => {
    const steps = {
      ArrowLeft: -1,
      ArrowRight: 1,
      ArrowUp: -grid.columns,
      ArrowDown: grid.columns,
      Home: -Infinity,
      End: Infinity,
    };
    if (event.key === 'Enter') {
      open(cursor);
    } else if (event.key in steps && !event.altKey) {
      event.preventDefault();
      requestAnimationFrame(() => frame.current?.querySelector('.fleet-tip').scrollIntoView({ block: 'nearest' }));
      setCursor((index) => Math.max(0, Math.min(nodes.length - 1, (index ?? 0) + steps[event.key])));
    }
  };
  const node = nodes[cursor];
  const [left, top] = grid.cornerOf(cursor ?? 0);
  const summary = plural(nodes.length, 'node') + (Number.isNaN(share) ? '' : `, ${percent(share)} allocated`);
  return html`
    <section class="fleet-group" style=${{ flexBasis: nodes.length * pitch ** 2 / WANTED_HEIGHT_PX }}>
      <div class="row">
        <h3><span class="muted">${pool} / </span>${datacenter}</h3>
        <span class="muted small">${summary}</span>
      </div>
      <div class="fleet-cells" ref=${frame}>
        <canvas ref=${canvas} tabindex="0" role="application" aria-roledescription="map of nodes"
          aria-label="Pool ${pool}, datacenter ${datacenter}: ${summary}. Arrow keys choose a node, Enter opens it."
          style=${{ width: width > 0 ? grid.width : 0, height: width > 0 ? grid.height : 0 }}
          onPointerMove=${(event) => setCursor(pointed(event))} onPointerLeave=${() => setCursor()}
          onFocus=${() => setCursor((index) => index ?? 0)} onBlur=${() => setCursor()}
          onClick=${(event) => open(pointed(event))} onKeyDown=${onKeyDown} />
        ${node && html`<div class="fleet-cursor" style=${{ left, top, width: grid.size, height: grid.size }} />`}
        <div class="fleet-tip small" aria-live="polite"
          style=${{ top: top + pitch, left: `${100 * left / width}%`, translate: `${-100 * left / width}%` }}>
          ${node && describe(node, measure)}
        </div>
      </div>
    </section>`;
}

/** Explains the shades, and the marks of the `statuses` that occur. */
export function Legend({ measure, statuses }) {
  const shade = (bound, at) => html`<i style=${{ background: `var(--shade-${at})` }} />`;
  const mark = ([status, { tone, strokes }]) => html`
    <span>
      <svg class="tone-${tone}" viewBox="0 0 1 1" aria-hidden="true">
        ${strokes.map(([x1, y1, x2, y2]) => html`<line ...${{ x1, y1, x2, y2 }} />`)}
      </svg>
      ${status}
    </span>`;
  return html`
    <div class="row fleet-legend muted small">
      <span>${measure.label}: idle ${SHADES.map(shade)} over ${percent(SHADES.at(-2))} allocated</span>
      ${measure.key === 'gpus' && html`<span><i class="fleet-hollow" /> no GPUs</span>`}
      ${Object.entries(MARKS).filter(([status]) => statuses.includes(status)).map(mark)}
    </div>`;
}
