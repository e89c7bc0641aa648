// Evaluations: those of a job, the newest of the region, and one with the reasons that it recorded.
import { html } from '../../frame/preact.js';
import { path } from '../../frame/api.js';
import { Card, Facts, Loaded, Page, Status, Table } from '../../frame/components.js';
import { plural, shortId } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { href, jobHref } from '../../frame/router.js';
import { IdLink, NodeLink, PAGE_ROWS, When, crumbsOf, evaluationHref, ofJob } from './parts.js';

const REFRESH_MS = 10000;

const link = (id) => id && html`<${IdLink} id=${id} to=${evaluationHref(id)} />`;
const failures = (row) => Object.entries(row.FailedTGAllocs ?? {});
const unplaced = ([group, failure]) => `${failure.CoalescedFailures + 1} of ${group}`;

const COLUMNS = [
  { title: 'Evaluation', cell: (row) => link(row.ID) },
  { title: 'Trigger', cell: (row) => row.TriggeredBy },
  { title: 'Status', cell: (row) => html`<${Status} status=${row.Status} />` },
  { title: 'Unplaced', optional: true, cell: (row) => failures(row).map(unplaced).join(', ') },
  { title: 'Created', optional: true, cell: (row) => html`<${When} nanos=${row.CreateTime} />` },
];

function EvaluationTable({ read, columns }) {
  return html`
    <${Card} flush>
      <${Loaded} read=${read}>${(rows) => html`
        <${Table} rows=${rows.slice(0, PAGE_ROWS)} rowKey=${(row) => row.ID} columns=${columns}
          empty="No evaluations are kept." />`}
      <//>
    <//>
    ${read.data?.length > PAGE_ROWS && html`<p class="muted small">Only the newest ${PAGE_ROWS} are shown.</p>`}`;
}

export function JobEvaluations({ job }) {
  const read = useRead(path`/v1/job/${job.ID}/evaluations`, ofJob(job, 'Evaluation'));
  return html`<${EvaluationTable} read=${read} columns=${COLUMNS} />`;
}

export function EvaluationPage({ query }) {
  return query.currentEval ? html`<${Evaluation} id=${query.currentEval} />` : html`<${NewestEvaluations} />`;
}

function NewestEvaluations() {
  const query = { namespace: '*', reverse: true, per_page: PAGE_ROWS + 1 };
  const read = useRead('/v1/evaluations', { query, everyMs: REFRESH_MS });
  const job = { title: 'Job', cell: (row) => html`<a href=${jobHref(row.JobID, row.Namespace)}>${row.JobID}</a>` };
  return html`
    <${Page} title="Evaluations" crumbs=${[['Jobs', href(['jobs'])]]}>
      <${EvaluationTable} read=${read} columns=${[COLUMNS[0], job, ...COLUMNS.slice(1)]} />
    <//>`;
}

function Evaluation({ id }) {
  const read = useRead(path`/v1/evaluation/${id}`, { topics: [`Evaluation:${id}`] });
  return html`
    <${Page} title="Evaluation ${shortId(id)}" crumbs=${read.data && crumbsOf(read.data)}
      badge=${read.data && html`<${Status} status=${read.data.Status} />`} subtitle=${read.data?.StatusDescription}>
      <${Loaded} read=${read}>${(row) => html`
        <div class="grid">
          <${Card} title="Details">
            <${Facts} facts=${[
              ['Trigger', row.TriggeredBy],
              ['Priority', row.Priority],
              ['Node', row.NodeID && html`<${NodeLink} id=${row.NodeID} />`],
              ['Previous', link(row.PreviousEval)],
              ['Waits as', link(row.BlockedEval)],
              ['Delayed until', row.WaitUntil && new Date(row.WaitUntil).toLocaleString()],
              ['Created', html`<${When} nanos=${row.CreateTime} />`],
            ]} />
          <//>
          ${failures(row).map(([group, failure]) => html`<${Failure} group=${group} failure=${failure} />`)}
        </div>`}
      <//>
    <//>`;
}

// The API has Nomad's words, which read as if the node had no such device.
const reword = (reason) => reason.replace('no devices match request', 'matching devices are in use');

function Failure({ group, failure }) {
  const nodesBy = (counts, prefix) =>
    Object.entries(counts).map(([reason, nodeCount]) => [prefix + reword(reason), plural(nodeCount, 'node')]);
  return html`
    <${Card} title="Group ${group}: no node for ${plural(failure.CoalescedFailures + 1, 'allocation')}">
      <${Facts} facts=${[
        ['Evaluated', plural(failure.NodesEvaluated, 'node')],
        ...nodesBy(failure.ConstraintFiltered, 'Filtered: '),
        ...nodesBy(failure.DimensionExhausted, 'Exhausted: '),
        ['Quota', failure.QuotaExhausted.join(', ')],
      ]} />
    <//>`;
}
