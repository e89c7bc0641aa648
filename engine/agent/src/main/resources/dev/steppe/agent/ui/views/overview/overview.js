// The first view: one card for each question that an operator has.
import { Card, Empty, Loaded, Page, Stat } from '../../frame/components.js';
import { count, latency, plural } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { html } from '../../frame/preact.js';
import { href, jobHref } from '../../frame/router.js';
import { can } from '../../frame/session.js';
import { DeploymentTable, newestRollouts, RolloutStrip, useDeployments } from '../rollouts/list.js';
import { LogProblems, LogStatus } from '../servers/health.js';
import { useLeaderScrapes } from '../servers/metrics.js';
import { Voters } from '../servers/servers.js';
import { AttentionCard } from './attention.js';
import { FleetCard } from './fleet-card.js';

const ROLLOUTS_MAX = 3;
const ROWS_MAX = 5;
const QUEUE_EVERY_MS = 5_000;

export function Overview({ region, namespace, query }) {
  return html`
    <${Page} title="Overview" subtitle="Region ${region}">
      <${AttentionCard} region=${region} namespace=${query.namespace || '*'} />
      ${can('read-job', namespace) && html`<${RolloutsCard} namespace=${namespace} />`}
      <div class="grid">
        ${can('read-job') && html`<${QueueCard} />`}
        ${can('node:read') && html`<${FleetCard} />`}
        <${LogCard} />
      </div>
    <//>`;
}

function RolloutsCard({ namespace }) {
  const active = useDeployments(namespace, { active: true });
  const recent = useDeployments(namespace, { multiregion: true });
  const show = (deployments) => {
    const rollouts = newestRollouts([...deployments, ...(recent.data ?? [])]).slice(0, ROLLOUTS_MAX);
    const local = deployments.filter((row) => !row.IsMultiregion).slice(0, ROWS_MAX);
    if (rollouts.length + local.length === 0) {
      const run = can('register-job', namespace) && html` <a href=${href(['run'])}>Run a job</a>.`;
      return html`<${Empty}>Nothing is being rolled out.${run}<//>`;
    }
    return html`
      ${rollouts.map((row) => html`<${RolloutStrip} key="${row.JobID}@${row.Namespace}" deployment=${row} />`)}
      ${local.length > 0 && html`<${DeploymentTable} deployments=${local} />`}`;
  };
  return html`
    <${Card} title="Where are my rollouts?" flush actions=${html`<a href=${href(['rollouts'])}>All rollouts</a>`}>
      <${Loaded} read=${active}>${show}<//>
    <//>`;
}

/** Jobs of all namespaces share the queue of their node pool. */
function QueueCard() {
  const read = useRead('/v1/queue', { query: { limit: ROWS_MAX }, everyMs: QUEUE_EVERY_MS });
  const show = ({ Jobs: jobs, Demand: demand }) => {
    if (jobs.length > 0) return html`<ol class="waiting">${jobs.slice(0, ROWS_MAX).map(waitingJob)}</ol>`;
    const isHidden = demand.length > 0 || !can('node:read');
    return html`<${Empty}>${isHidden ? 'None of your jobs is at the head of a queue.' : 'No job waits.'}<//>`;
  };
  return html`<${Card} title="What is not placed, and why?"><${Loaded} read=${read}>${show}<//><//>`;
}

const waitingJob = (job) => html`
  <li key="${job.JobID}@${job.Namespace}">
    <div class="spread">
      <a href=${jobHref(job.JobID, job.Namespace)}><strong>${job.JobID}</strong></a>
      <span class="muted small">${count(job.Place)} of ${count(job.QueueLength)} in pool ${job.NodePool}</span>
    </div>
    ${plural(job.Allocations, 'allocation waits', 'allocations wait')} for ${job.WaitsFor.join(', ') || 'a node'}
  </li>`;

function LogCard() {
  const read = useLeaderScrapes();
  const show = (scrapes) => {
    const scrape = scrapes.at(-1);
    const broadcastS = scrape.value('steppe_raft_broadcast_p99_seconds');
    return html`
      <div class="stats">
        <${Voters} scrape=${scrape} />
        <${Stat} label="Broadcast, 99 %" value=${broadcastS > 0 ? latency(broadcastS) : '–'}
          note="timeout ${latency(scrape.value('steppe_raft_election_timeout_seconds'))}" />
      </div>
      <${LogProblems} scrape=${scrape} />`;
  };
  return html`
    <${Card} title="Is the log healthy?" actions=${html`<a href=${href(['servers'])}>All servers</a>`}>
      <div><${LogStatus} read=${read} /></div>
      <${Loaded} read=${read}>${show}<//>
    <//>`;
}
