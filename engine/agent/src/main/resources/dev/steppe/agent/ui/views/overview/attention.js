// What is broken: the jobs of all regions, and the nodes and servers of this one.
import { Card, Status } from '../../frame/components.js';
import { list, plural } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { html } from '../../frame/preact.js';
import { href } from '../../frame/router.js';
import { can, isGlobal } from '../../frame/session.js';
import { useFleetColumns } from '../fleet/fleet.js';
import { JobStatus, When, isFaulty, sum } from '../jobs/parts.js';
import { problemsOf } from '../servers/health.js';
import { useLeaderScrapes } from '../servers/metrics.js';

const JOBS_MAX = 8;
const NAMES_MAX = 3;
const JOBS_EVERY_MS = 5_000;
const EVERY_MS = 10_000;
const REGIONS_EVERY_MS = 60_000;

/** A local token is valid only in the page's region. The key keeps the number of reads of `Attention` constant. */
export function AttentionCard({ region, namespace }) {
  const { data: all } = useRead('/v1/regions', { query: { region: '' }, everyMs: REGIONS_EVERY_MS });
  const others = isGlobal() ? all?.filter((name) => name !== region) ?? [] : [];
  const regions = can('list-jobs', namespace) || can('read-job', namespace) ? [region, ...others] : [];
  return html`<${Attention} key=${regions.join()} regions=${regions} namespace=${namespace} isListed=${all} />`;
}

function Attention({ regions, namespace, isListed }) {
  const reads = regions.map((region, at) => ({
    region,
    ...useRead('/v1/jobs/attention', {
      query: { namespace, limit: JOBS_MAX, ...(at > 0 && { region }) },
      everyMs: at > 0 ? EVERY_MS : JOBS_EVERY_MS,
      source: at > 0 ? 'remote' : 'local',
    }),
  }));
  const fleet = useFleetColumns({ topics: ['Node'], everyMs: EVERY_MS }, can('node:read'));
  const scrapes = useLeaderScrapes();
  const health = useRead('/v1/agent/health', { query: { region: '' }, everyMs: EVERY_MS });
  const problems = [...scrapes.data ? problemsOf(scrapes.data.at(-1)) : [], ...agentProblems(health)];
  const serverRows = (tone, label) => problems.filter((problem) => problem.tone === tone).map(({ text }) =>
    row(html`<${Status} tone=${tone} label=${label} />`, 'Servers', href(['servers']), text));
  const rows = [
    ...reads.filter((read) => read.error).map(({ region, error }) =>
      row(html`<${Status} status="unknown" />`, `Region ${region}`, href([], { region }), error.message)),
    ...serverRows('bad', 'failing'),
    ...jobRows(reads, namespace),
    ...['down', 'disconnected'].flatMap((status) => nodeRows(fleet.data?.Nodes, status)),
    ...serverRows('wait', 'warning'),
  ];
  const isKnown = isListed && ![...reads, fleet, scrapes, health].some((read) => read.loading);
  const unread = Object.entries({ jobs: reads[0], nodes: fleet, servers: scrapes })
    .flatMap(([name, read]) => (read?.data && !read.error ? [] : [name]));
  const isWell = isKnown && rows.length === 0 && unread.length === 0;
  return html`
    <${Card} title="What needs attention?">
      ${rows.length > 0 && html`<ul class="attention">${rows}</ul>`}
      ${isWell && html`<p><${Status} tone="ok" label="Nothing" /></p>`}
      ${!isKnown && rows.length === 0 && html`<p class="muted">Loading…</p>`}
      ${isKnown && unread.length > 0 && html`<p class="muted">This page cannot read: ${list(unread)}.</p>`}
    <//>`;
}

const row = (status, title, to, text, notes) => html`
  <li key="${to} ${text}">
    <span>${status}</span>
    <span><a href=${to}><strong>${title}</strong></a> <span class="muted small">${notes}</span></span>
    <span>${text}</span>
  </li>`;

/** An agent that does not work responds with status 500, and the same body. */
function agentProblems({ data, error }) {
  const { server, client, problems = [] } = error?.data ?? data ?? {};
  return [...[server, client].filter((part) => part?.ok === false), ...problems].map(({ severity, message }) =>
    ({ tone: severity === 'warning' ? 'wait' : 'bad', text: `This agent: ${message}` }));
}

/** A job has one row, which leads to the region that knows the cause. */
function jobRows(reads, namespace) {
  const rank = (job) => (job.Condition === 'failed' ? 2 : Number(isFaulty(job)));
  const all = reads.flatMap(({ region, data }) => data?.Jobs.map((job) => ({ ...job, region })) ?? [])
    .sort((a, b) => rank(b) - rank(a) || b.FaultTime - a.FaultTime);
  const rows = [...Map.groupBy(all, (job) => `${job.ID}@${job.Namespace}`)].map(([key, jobs]) => {
    const job = jobs.find(({ AllocationID }) => AllocationID) ?? jobs[0];
    const places = [
      job.Namespace !== 'default' && job.Namespace,
      reads.length > 1 && list([job, ...jobs.filter((other) => other !== job)].map(({ region }) => region)),
      job.FaultTime > 0 && html`<${When} nanos=${job.FaultTime} />`,
    ];
    const status = isFaulty(job)
      ? html`<${JobStatus} job=${job} />`
      : html`<${Status} tone="wait" label=${job.AwaitsDecision ? 'waits for you' : 'rolled back'} />`;
    return row(status, job.ID, href(['jobs', key], job.region === reads[0].region ? {} : { region: job.region }),
      [...new Set([job, ...jobs.filter((other) => other.AwaitsDecision)].map(({ Reason }) => Reason))].join(' '),
      places.filter(Boolean).flatMap((place) => [' · ', place]));
  });
  const more = reads.flatMap(({ region, data }) => {
    const restCount = data ? sum(Object.values(data.Counts), Number) - data.Jobs.length : 0;
    const status = data?.Counts.failed > JOBS_MAX ? 'failed' : data?.Counts.degraded && 'degraded';
    const to = href(['jobs'], { region, namespace, status });
    return restCount > 0 ? [row('', plural(restCount, 'more job'), to, '', `in ${region}`)] : [];
  });
  return [...rows, ...more];
}

function nodeRows(nodes, status) {
  const found = nodes?.Status.flatMap((own, at) => (own === status ? [at] : [])) ?? [];
  const names = found.slice(0, NAMES_MAX).map((at) => nodes.Name[at]);
  const to = href(found.length === 1 ? ['clients', nodes.ID[found[0]]] : ['clients']);
  const text = list(found.length > NAMES_MAX ? [...names, 'others'] : names);
  return found.length > 0 ? [row(html`<${Status} status=${status} />`, plural(found.length, 'node'), to, text)] : [];
}
