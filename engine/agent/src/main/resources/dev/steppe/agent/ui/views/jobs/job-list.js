// The list of jobs. The server searches and pages, so the number of jobs does not matter here.
import { html, useEffect, useState } from '../../frame/preact.js';
import { Ago, Card, Loaded, Page, Search, Table, Tabs } from '../../frame/components.js';
import { count, plural } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { href, jobHref, setQuery } from '../../frame/router.js';
import { can } from '../../frame/session.js';
import { JobStatus, PAGE_ROWS, Pager, Progress, When } from './parts.js';

const TYPING_PAUSE_MS = 200;
const REFRESH_MS = 5000;
const QUEUE_PLACES_MAX = 200;

export function JobList({ query, namespace }) {
  const search = query.search ?? '';
  const showsQueue = query.show === 'waiting';
  const run = can('plan-job', '*') && html`<a class="button primary" href=${href(['run'])}>Run a job</a>`;
  return html`
    <${Page} title="Jobs" actions=${run}>
      <${Tabs} tabs=${[
        ['All', href(['jobs'], { search }), !showsQueue],
        ['Waiting', href(['jobs'], { search, show: 'waiting' }), showsQueue],
      ]} />
      <div class="row">
        <${Search} label="Search jobs" value=${search} onInput=${(text) => setQuery({ search: text, page: '' })} />
      </div>
      <${showsQueue ? WaitingJobs : AllJobs} namespace=${namespace} search=${search} page=${query.page} />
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

function kindOf(job) {
  return job.Periodic ? `${job.Type}, periodic` : job.ParameterizedJob ? `${job.Type}, parameterized` : job.Type;
}

function allocationsOf({ Periodic, ParameterizedJob, JobSummary: { Summary, Children } }) {
  return Periodic || ParameterizedJob
    ? plural(Children.Pending + Children.Running, 'active launch', 'active launches')
    : html`<${Progress} groups=${Object.values(Summary)} />`;
}

const JOB_COLUMNS = [
  { title: 'Job', cell: (job) => html`<a href=${jobHref(job.ID, job.Namespace)}>${job.ID}</a>` },
  { title: 'Namespace', optional: true, cell: (job) => job.Namespace },
  { title: 'Type', optional: true, cell: kindOf },
  { title: 'Status', cell: (job) => html`<${JobStatus} job=${job} />` },
  { title: 'Allocations', cell: allocationsOf },
  { title: 'Priority', optional: true, numeric: true, cell: (job) => job.Priority },
  { title: 'Submitted', optional: true, cell: (job) => html`<${When} nanos=${job.SubmitTime} />` },
];

/** A page of jobs: those that contain `search`, or begin with `prefix`. */
export function AllJobs({ namespace, search = '', prefix, page, hrefOf }) {
  const read = useRead('/v1/jobs', {
    query: { namespace, prefix, search: useAfterPause(search), per_page: PAGE_ROWS, next_token: page },
    everyMs: REFRESH_MS, // No topic: in a busy region, events would repeat the read every second.
  });
  const empty = search ? `No job's ID contains “${search}”.` : 'There are no jobs.';
  return html`
    <${Card} flush>
      <${Loaded} read=${read}>${(jobs) => html`
        <${Table} rows=${jobs} rowKey=${(job) => `${job.Namespace} ${job.ID}`} columns=${JOB_COLUMNS}
          empty=${empty} />`}
      <//>
    <//>
    <${Pager} page=${page} nextToken=${read.nextToken}
      hrefOf=${hrefOf ?? ((token) => href(['jobs'], { search, page: token }))} />`;
}

const QUEUE_COLUMNS = [
  { title: 'Job', cell: (job) => html`<a href=${jobHref(job.JobID, job.Namespace)}>${job.JobID}</a>` },
  { title: 'Namespace', optional: true, cell: (job) => job.Namespace },
  { title: 'Pool', optional: true, cell: (job) => job.NodePool },
  { title: 'Place', cell: (job) => `${count(job.Place)} of ${count(job.QueueLength)}` },
  { title: 'Waits for', cell: (job) => job.WaitsFor.join(', ') },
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
