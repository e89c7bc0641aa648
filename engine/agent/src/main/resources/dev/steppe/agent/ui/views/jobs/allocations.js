// Tables of allocations, for a job and for a node.
import { html } from '../../frame/preact.js';
import { path } from '../../frame/api.js';
import { Card, Loaded, Status, Table } from '../../frame/components.js';
import { useRead } from '../../frame/live.js';
import { href } from '../../frame/router.js';
import { IdLink, NodeLink, PAGE_ROWS, Pager, When, ofJob, sum } from './parts.js';

export const hasEnded = (allocation) => ['complete', 'failed', 'lost'].includes(allocation.ClientStatus);

export function AllocationStatus({ allocation }) {
  if (allocation.Outcome === 'timed out') {
    return html`<${Status} status="failed" label="timed out" />`;
  }
  // A server of an earlier release sends no outcome.
  const isStopped = allocation.Outcome ? allocation.Outcome === 'stopped' : allocation.DesiredStatus !== 'run';
  if (allocation.ClientStatus === 'complete' && isStopped) {
    return html`<${Status} status="stopped" />`;
  }
  if (hasEnded(allocation)) {
    return html`<${Status} status=${allocation.ClientStatus} />`;
  }
  if (allocation.DesiredStatus !== 'run') {
    return html`<${Status} status="pending" label="stopping" />`;
  }
  return allocation.DeploymentStatus?.Healthy === false
    ? html`<${Status} status="failed" label="unhealthy" />`
    : html`<${Status} status=${allocation.ClientStatus} />`;
}

const name = (row) => html`${row.Name}${row.DeploymentStatus?.Canary && html` <span class="tag">canary</span>`}`;
const status = (row) => html`
  <${AllocationStatus} allocation=${row} />
  ${row.DesiredDescription && html`<div class="muted small">${row.DesiredDescription}</div>`}`;
const restarts = (row) => sum(Object.values(row.TaskStates ?? {}), (task) => task.Restarts);

/** `columns` follow the status. */
export function AllocationTable({ rows, columns, empty }) {
  return html`
    <${Table} rows=${rows} rowKey=${(row) => row.ID} empty=${empty} columns=${[
      { title: 'ID', cell: (row) => html`<${IdLink} id=${row.ID} to=${href(['allocations', row.ID])} />` },
      { title: 'Name', cell: name },
      { title: 'Status', cell: status },
      ...columns.map((column) => ({ ...column, optional: true })),
      { title: 'Restarts', optional: true, numeric: true, cell: restarts },
      { title: 'Created', optional: true, cell: (row) => html`<${When} nanos=${row.CreateTime} />` },
    ]} />`;
}

const JOB_COLUMNS = [
  { title: 'Node', cell: (row) => html`<${NodeLink} id=${row.NodeID} name=${row.NodeName} />` },
  { title: 'Version', numeric: true, cell: (row) => row.JobVersion },
];

export function JobAllocations({ job, query }) {
  const read = useRead(path`/v1/job/${job.ID}/allocations`, {
    ...ofJob(job, 'Allocation'),
    query: { namespace: job.Namespace, per_page: PAGE_ROWS, next_token: query.page },
  });
  return html`
    <${Card} flush>
      <${Loaded} read=${read}>${(rows) => html`
        <${AllocationTable} rows=${rows} columns=${JOB_COLUMNS} empty="The job has no allocations." />`}
      <//>
    <//>
    <${Pager} page=${query.page} nextToken=${read.nextToken}
      hrefOf=${(page) => href(['jobs', `${job.ID}@${job.Namespace}`, 'allocations'], { page })} />`;
}
