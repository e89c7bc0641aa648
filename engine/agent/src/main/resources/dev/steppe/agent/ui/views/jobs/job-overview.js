// The first tab of a job: what went wrong, its run, what is not placed, the deployment under way, and the groups.
import { html } from '../../frame/preact.js';
import { path } from '../../frame/api.js';
import { Card, Facts, Loaded, Notice, Table } from '../../frame/components.js';
import { count, mebibytes, megahertz } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { jobHref } from '../../frame/router.js';
import { Deployment } from './deployments.js';
import { FailureOf } from './failure.js';
import { AllJobs } from './job-list.js';
import { CONDITIONS, NextLaunch, Progress, When, isFaulty, isParent, ofJob, sum } from './parts.js';
import { Unplaced } from './placement.js';
import { Run } from './run.js';

/** The server plans the job again for each read, and capacity changes without an event of this job. */
const PLACEMENT_REFRESH_MS = 10000;

const runsOnEveryNode = (job) => job.Type === 'system' || job.Type === 'sysbatch';

export function JobOverview({ job, condition, run, query }) {
  const summary = useRead(path`/v1/job/${job.ID}/summary`, ofJob(job, 'Allocation', 'Evaluation')).data?.Summary;
  const deployment = useRead(path`/v1/job/${job.ID}/deployment`, ofJob(job, 'Deployment')).data;
  const mayLackNodes = runsOnEveryNode(job) || Object.values(summary ?? {}).some((group) => group.Queued > 0);
  const isGated = condition?.Held || run?.AwaitedCount > 0 || run?.Outcome === 'canceled';
  return html`
    ${condition?.Reason && html`
      <${Notice} tone=${condition.FaultTime && !isFaulty(condition) ? 'wait' : CONDITIONS[condition.Condition]}>
        ${condition.Reason}
      <//>`}
    ${condition?.NextLaunch && html`<p><${NextLaunch} time=${condition.NextLaunch} /></p>`}
    ${condition?.AllocationID && html`<${FailureOf} id=${condition.AllocationID} />`}
    ${run && html`<${Run} run=${run} />`}
    ${mayLackNodes && !isGated && !isParent(job) && html`<${Placement} job=${job} />`}
    ${deployment && html`<${Deployment} deployment=${deployment} />`}
    ${isParent(job) && html`<${AllJobs} namespace=${job.Namespace} parent=${job.ID} query=${query} />`}
    <${Groups} job=${job} summary=${summary} />
    <${Details} job=${job} />`;
}

function Placement({ job }) {
  const read = useRead(path`/v1/job/${job.ID}/placement`, {
    ...ofJob(job, 'Evaluation'),
    everyMs: PLACEMENT_REFRESH_MS,
  });
  return html`
    <${Loaded} read=${read}>${(placement) => placement.Unplaced.length > 0 && html`
      <${Card} title="Why it is not placed"><${Unplaced} groups=${placement.Unplaced} queue=${placement.Queue} /><//>`}
    <//>`;
}

function Groups({ job, summary }) {
  const total = (group, field) => sum(group.Tasks, (task) => task.Resources?.[field] ?? 0);
  const processors = (group) => [
    total(group, 'Cores') > 0 && `${total(group, 'Cores')} cores`,
    total(group, 'CPU') > 0 && megahertz(total(group, 'CPU')),
  ].filter(Boolean).join(' + ');
  const tasks = (group) => group.Tasks.map((task) => `${task.Name} (${task.Driver})`).join(', ');
  const columns = [
    { title: 'Group', cell: (group) => group.Name },
    { title: 'Count', numeric: true, cell: (group) => runsOnEveryNode(job) ? 'each node' : count(group.Count) },
    { title: 'Allocations', cell: ({ Name }) => summary?.[Name] && html`<${Progress} groups=${[summary[Name]]} />` },
    { title: 'Tasks', optional: true, cell: tasks },
    { title: 'CPU each', optional: true, numeric: true, cell: processors },
    { title: 'Memory each', optional: true, numeric: true, cell: (group) => mebibytes(total(group, 'MemoryMB')) },
  ];
  return html`
    <${Card} title="Groups" flush>
      <${Table} rows=${job.TaskGroups} rowKey=${(group) => group.Name} columns=${columns} />
    <//>`;
}

function Details({ job }) {
  const meta = Object.entries(job.Meta ?? {});
  return html`
    <div class="grid">
      <${Card} title="Details">
        <${Facts} facts=${[
          ['Name', job.Name === job.ID ? '' : job.Name],
          ['Launched by', job.ParentID && html`<a href=${jobHref(job.ParentID, job.Namespace)}>${job.ParentID}</a>`],
          ['Priority', job.Priority],
          ['Node pool', job.NodePool],
          ['Datacenters', job.Datacenters?.join(', ')],
          ['Submitted', job.SubmitTime ? html`<${When} nanos=${job.SubmitTime} />` : ''],
        ]} />
      <//>
      ${meta.length > 0 && html`<${Card} title="Meta"><${Facts} facts=${meta} /><//>`}
    </div>`;
}
