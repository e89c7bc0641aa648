// The list of jobs. The server filters and pages, so the number of jobs does not matter here.
import { html, useEffect, useState } from '../../frame/preact.js';
import { Ago, Card, Loaded, Page, Search, Table, Tabs } from '../../frame/components.js';
import { count, plural } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { href, jobHref, queryString, setQuery } from '../../frame/router.js';
import { can } from '../../frame/session.js';
import { CONDITIONS, JobStatus, NextLaunch, PAGE_ROWS, Pager, Progress, Select, When, sum } from './parts.js';

const TYPING_PAUSE_MS = 200;
const REFRESH_MS = 5000;
const QUEUE_PLACES_MAX = 200;
const UNFOLDED_MAX = 5;
const TYPES = [['', 'All types'], ...['service', 'batch', 'system', 'sysbatch'].map((type) => [type, type])];

export function JobList({ query, namespace }) {
  const search = query.search ?? '';
  const showsQueue = query.show === 'waiting';
  const run = can('plan-job', '*') && html`<a class="button primary" href=${href(['run'])}>Run a job</a>`;
  return html`
    <${Page} title="Jobs" actions=${run}>
      <${Tabs} tabs=${[
        ['Jobs', href(['jobs'], { search }), !showsQueue],
        ['Queue', href(['jobs'], { search, show: 'waiting' }), showsQueue],
      ]} />
      <div class="row">
        <${Search} label="Search jobs" value=${search} onInput=${(text) => setQuery({ search: text, page: '' })} />
        ${!showsQueue && html`
          <${Select} label="Type" value=${query.type ?? ''} options=${TYPES}
            onChange=${(type) => setQuery({ type, page: '' })} />`}
      </div>
      <${showsQueue ? WaitingJobs : AllJobs} namespace=${namespace} search=${search} query=${query} />
    <//>`;
}

function useAfterPause(text) {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}

/** No topic: in a busy region, events would repeat the read every second. */
const useJobs = (query) => useRead('/v1/jobs/conditions', { query, everyMs: REFRESH_MS });

function kindOf(job) {
  return job.Periodic ? `${job.Type}, periodic` : job.ParameterizedJob ? `${job.Type}, parameterized` : job.Type;
}

const link = (job, label = job.ID) => html`<a href=${jobHref(job.ID, job.Namespace)}>${label}</a>`;

function Name({ job }) {
  const [isOpen, setOpen] = useState(false);
  const total = sum(Object.values(job.Launches), Number);
  return html`
    ${link(job)}
    <div class="muted small">${job.Reason}</div>
    ${job.NextLaunch && html`<div class="muted small"><${NextLaunch} time=${job.NextLaunch} /></div>`}
    ${total > 0 && html`
      <details class="small" onToggle=${(event) => setOpen(event.target.open)}>
        <summary>${plural(total, 'launch', 'launches')}</summary>
        ${isOpen && html`<${NewestLaunches} parent=${job} />`}
      </details>`}`;
}

function NewestLaunches({ parent }) {
  const read = useJobs({ namespace: parent.Namespace, parent: parent.ID, per_page: UNFOLDED_MAX });
  return html`
    <div class="job-launches">
      <${Loaded} read=${read}>${({ Jobs: jobs }) => jobs.map((job) => html`
        <div class="row">${link(job, job.ID.slice(parent.ID.length + 1))}<${JobStatus} job=${job} /></div>`)}
      <//>
      ${read.nextToken && link(parent, 'All launches')}
    </div>`;
}

function allocationsOf(job) {
  const launches = Object.entries(job.Launches).map(([condition, amount]) => `${count(amount)} ${condition}`);
  return job.Periodic || job.ParameterizedJob
    ? html`<span class="small">${launches.length > 0 ? launches.join(', ') : 'no launches'}</span>`
    : html`<${Progress} groups=${job.Groups} />`;
}

const JOB_COLUMNS = [
  { title: 'Job', cell: (job) => html`<${Name} job=${job} />` },
  { title: 'Status', cell: (job) => html`<${JobStatus} job=${job} />` },
  { title: 'Namespace', optional: true, cell: (job) => job.Namespace },
  { title: 'Type', optional: true, cell: kindOf },
  { title: 'Allocations', optional: true, cell: allocationsOf },
  { title: 'Priority', optional: true, numeric: true, cell: (job) => job.Priority },
  { title: 'Submitted', optional: true, cell: (job) => html`<${When} nanos=${job.SubmitTime} />` },
];

/** A page of the jobs that the address selects; with `parent`, of the launches of that job. */
export function AllJobs({ namespace, search = '', parent, query }) {
  const { status = '', type, page } = query;
  const read = useJobs({
    namespace, parent, type, condition: status, search: useAfterPause(search), per_page: PAGE_ROWS, next_token: page,
  });
  const hrefWith = (changes) => location.pathname + queryString({ ...query, ...changes });
  const counts = read.data?.Counts;
  const choice = (value) => html`
    <a class="button" href=${hrefWith({ status: value, page: '' })} aria-current=${value === status ? 'true' : null}>
      ${value || 'all'}${' '}
      <span class="muted">${counts && count(value ? counts[value] ?? 0 : sum(Object.values(counts), Number))}</span>
    </a>`;
  const empty = search || status || type ? 'No job matches.' : `There are no ${parent ? 'launches' : 'jobs'}.`;
  return html`
    <nav class="row job-filter" aria-label="Status">${['', ...Object.keys(CONDITIONS)].map(choice)}</nav>
    <${Card} title=${parent && 'Launches, newest first'} flush>
      <${Loaded} read=${read}>${({ Jobs: jobs }) => html`
        <${Table} rows=${jobs} rowKey=${(job) => `${job.Namespace} ${job.ID}`} columns=${JOB_COLUMNS}
          empty=${empty} />`}
      <//>
    <//>
    <${Pager} page=${page} nextToken=${read.nextToken} hrefOf=${(token) => hrefWith({ page: token })} />`;
}

function expectedStart({ ExpectedStart: time, NoExpectedStart: none }) {
  return time
    ? new Date(time).toLocaleString()
    : none && html`<span class="muted" title=${none.Description}>${none.Reason.replaceAll('-', ' ')}</span>`;
}

const QUEUE_COLUMNS = [
  { title: 'Job', cell: (job) => html`<a href=${jobHref(job.JobID, job.Namespace)}>${job.JobID}</a>` },
  { title: 'Namespace', optional: true, cell: (job) => job.Namespace },
  { title: 'Pool', optional: true, cell: (job) => job.NodePool },
  { title: 'Place', cell: (job) => `${count(job.Place)} of ${count(job.QueueLength)}` },
  { title: 'Waits for', cell: (job) => job.WaitsFor.join(', ') },
  { title: 'Expected start', optional: true, cell: expectedStart },
  { title: 'Unplaced', optional: true, numeric: true, cell: (job) => count(job.Allocations) },
  { title: 'Since', optional: true, cell: (job) => job.Since && html`<${Ago} ms=${Date.parse(job.Since)} />` },
];

function WaitingJobs({ namespace, search }) {
  const read = useRead('/v1/queue', { query: { limit: QUEUE_PLACES_MAX }, everyMs: REFRESH_MS });
  const isWanted = (job) => (namespace === '*' || job.Namespace === namespace)
    && job.JobID.toLowerCase().includes(search.toLowerCase());
  return html`
    <${Card} flush>
      <${Loaded} read=${read}>${(queue) => html`
        <${Table} rows=${queue.Jobs.filter(isWanted)} rowKey=${(job) => `${job.Namespace} ${job.JobID}`}
          columns=${QUEUE_COLUMNS} empty="No such job waits for capacity." />`}
      <//>
    <//>
    ${read.data?.Jobs.some((job) => job.QueueLength > QUEUE_PLACES_MAX) && html`
      <p class="muted small">Only the first ${QUEUE_PLACES_MAX} places of each pool are shown and searched.</p>`}`;
}
