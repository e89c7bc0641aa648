// The leader's times and queues.
import { Card, Empty, Sparkline, Table } from '../../frame/components.js';
import { count, duration, latency, plural } from '../../frame/format.js';
import { html } from '../../frame/preact.js';
import { BROADCAST_SHARE_MAX } from './health.js';
import { stageTimes } from './metrics.js';

const PERCENTILES = [['p50', 'Median'], ['p99', '99 %'], ['p999', '99.9 %']];
const SCALE_FROM_S = 1e-5;

const STAGES = [
  ['queue', 'waits for a planner'],
  ['snapshot', 'awaits the state'],
  ['plan', 'chooses nodes'],
  ['planQueue', 'waits for the applier'],
  ['verify', 'checks the fit'],
  ['append', 'writes the entry'],
  ['quorum', 'waits for a majority'],
  ['apply', 'publishes the result'],
];

const QUEUES = [
  ['http', 'HTTP requests without a thread'],
  ['requests', 'Requests to the leader'],
  ['proposals', 'Uncommitted commands'],
  ['evaluations', 'Evaluations without a planner'],
  ['leases', 'Evaluations with planners'],
  ['plans', 'Plans before the applier'],
];

const bar = (from, to, tone) => html`
  <div class="bar tone-${tone}" style=${{ marginLeft: `${from * 100}%`, width: `${(to - from) * 100}%` }} />`;

export function Broadcast({ scrape }) {
  const timeoutS = scrape.value('steppe_raft_election_timeout_seconds');
  const limitS = timeoutS * BROADCAST_SHARE_MAX;
  const measured = PERCENTILES
    .map(([name, label]) => ({ label, seconds: scrape.value(`steppe_raft_broadcast_${name}_seconds`) }))
    .filter(({ seconds }) => seconds > 0)
    .map((row) => ({ ...row, tone: row.seconds > limitS ? 'wait' : 'ok' }));
  const maxS = Math.max(timeoutS, ...measured.map((row) => row.seconds));
  const position = (seconds) => Math.max(0, Math.log(seconds / SCALE_FROM_S) / Math.log(maxS / SCALE_FROM_S));
  const limit = html`<div class="limit" style=${{ left: `${position(limitS) * 100}%` }} />`;
  return html`
    <${Card} title="Broadcast against the election timeout">
      ${measured.length === 0 ? html`<${Empty}>The leader has not measured a broadcast yet.<//>` : html`
        <div class="bars">
          ${[...measured, { label: 'Timeout', seconds: timeoutS, tone: 'idle' }].map(({ label, seconds, tone }) => html`
            <span>${label}</span>
            <div class="track">${bar(0, position(seconds), tone)}${limit}</div>
            <span class="numeric">${latency(seconds)}</span>`)}
        </div>`}
      <p class="muted small">
        ${`From an entry's append until a majority has it, on a logarithmic scale. The leader is stable while broadcasts
        stay left of the line, at ${latency(limitS)}.`}
      </p>
    <//>`;
}

export function Backlog({ scrapes }) {
  const depths = (queue) => scrapes.map((scrape) => scrape.value('steppe_backlog', { queue }) ?? 0);
  return html`
    <${Card} title="Queues">
      <div class="bars queues">
        ${QUEUES.map(([queue, label]) => html`
          <span>${label}</span>
          <${Sparkline} values=${depths(queue)} label="At most ${Math.max(...depths(queue))} recently" />
          <span class="numeric">${count(depths(queue).at(-1))}</span>`)}
      </div>
    <//>`;
}

/** Covers the scrapes if plans were committed meanwhile, and else the server's whole life. */
export function Stages({ scrapes }) {
  const scrape = scrapes.at(-1);
  const base = stageTimes(scrape, scrapes[0], 'total').count > 0 ? scrapes[0] : undefined;
  const total = stageTimes(scrape, base, 'total');
  let elapsedS = 0;
  const rows = STAGES.map(([name, meaning]) => {
    const times = stageTimes(scrape, base, name);
    const from = elapsedS / total.mean;
    elapsedS += times.mean;
    return { name, meaning, times, bar: bar(from, Math.min(1, elapsedS / total.mean), 'busy') };
  });
  rows.push({ name: 'total', times: total, bar: bar(0, 1, 'idle') });
  const period = base ? `in the last ${duration(scrape.atMs - base.atMs)}` : 'since the server started';
  return html`
    <${Card} title="Placement latency by stage" flush
      actions=${html`<span class="muted small">${plural(total.count, 'plan')} ${period}</span>`}>
      <div class="stages">
        <${Table} rows=${total.count > 0 ? rows : []} rowKey=${(row) => row.name} columns=${STAGE_COLUMNS}
          empty="This leader has committed no plan yet." />
      </div>
    <//>`;
}

const atMost = (row, fraction) => `≤ ${latency(row.times.percentile(fraction))}`;

const STAGE_COLUMNS = [
  {
    title: 'Stage',
    cell: (row) => html`<strong>${row.name}</strong> <span class="muted optional">${row.meaning}</span>`,
  },
  { title: 'Share', cell: (row) => row.bar },
  { title: 'Mean', numeric: true, cell: (row) => latency(row.times.mean) },
  { title: 'Median', numeric: true, optional: true, cell: (row) => atMost(row, 0.5) },
  { title: '99 %', numeric: true, cell: (row) => atMost(row, 0.99) },
];
