// The page of a node: what is allocated on it, its allocations, and what its client has found.
import { html } from '../../frame/preact.js';
import { path } from '../../frame/api.js';
import { Ago, Card, Facts, Loaded, Meter, Notice, Page, Status, Table } from '../../frame/components.js';
import { count, mebibytes, megahertz } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { href, jobHref } from '../../frame/router.js';
import { can } from '../../frame/session.js';
import { AllocationTable, hasEnded } from '../jobs/allocations.js';
import { MEASURES, amountsText, useNodeUse } from './fleet.js';
import { NodeActions } from './node-actions.js';

const REFRESH_MS = 1000;
const ALLOCATION_ROWS_MAX = 200;

function statusOf(node) {
  if (node.Status !== 'ready') {
    return node.Status;
  }
  return node.Drain ? 'draining' : node.SchedulingEligibility === 'eligible' ? 'ready' : 'ineligible';
}

export function NodePage({ params: { id } }) {
  const read = useRead(path`/v1/node/${id}`, { topics: [`Node:${id}`] });
  const node = read.data;
  const use = useNodeUse(id);
  return html`
    <${Page} title=${node?.Name ?? 'Node'} crumbs=${[['Fleet', href(['clients'])]]}
      badge=${node && html`<${Status} status=${statusOf(node)} />`}
      subtitle=${node && `Pool ${node.NodePool}, datacenter ${node.Datacenter}`}
      actions=${node && can('node:write') && html`
        <${NodeActions} node=${node} allocationCount=${use?.allocationCount} />`}>
      <${Loaded} read=${read}>${() => html`
        ${node.StatusDescription && html`<${Notice} tone="wait"><span>${node.StatusDescription}</span><//>`}
        ${node.DrainStrategy && html`<${Drain} id=${id} strategy=${node.DrainStrategy} />`}
        <div class="grid">
          <${Card} title="Allocated">${use && html`<${Allocated} use=${use} />`}<//>
          <${Details} node=${node} />
        </div>
        <${Allocations} id=${id} />
        <${Pairs} title="Meta" pairs=${node.Meta} />
        <${Pairs} title="Attributes" pairs=${node.Attributes} />`}
      <//>
    <//>`;
}

function Drain({ id, strategy }) {
  const read = useRead(path`/v1/node/${id}/drain/obstacles`, { topics: [`Node:${id}`], everyMs: REFRESH_MS });
  const [first, ...others] = read.data ?? [];
  const more = others.length > 0 ? ` It waits for ${count(others.length)} more.` : '';
  const obstacle = first ? ` It waits for ${first.Name}: ${first.Reason}.${more}` : '';
  const deadline = strategy.Deadline === 0 ? 'It has no deadline.'
    : `What remains is stopped at ${new Date(strategy.ForceDeadline).toLocaleString()}.`;
  return html`
    <${Notice} tone="wait">
      <span>The drain began <${Ago} ms=${Date.parse(strategy.StartedAt)} />. ${deadline}${obstacle}</span>
    <//>`;
}

function Allocated({ use }) {
  return html`
    <div class="stack">
      ${MEASURES.filter(({ field }) => use.capacity[field] > 0).map((measure) => html`
        <div class="job-gauge">
          <div class="spread"><span>${measure.label}</span><span>${amountsText(use, measure)}</span></div>
          <${Meter} value=${use.allocated[measure.field]} max=${use.capacity[measure.field]} label=${measure.label} />
        </div>`)}
    </div>`;
}

function Details({ node }) {
  const drivers = Object.entries(node.Drivers).map(([name, driver]) => driver.Healthy ? name : `${name} (unhealthy)`);
  const devices = node.NodeResources.Devices
    .map((group) => `${group.Instances.length} × ${group.Vendor} ${group.Name}`);
  const drain = node.LastDrain;
  return html`
    <${Card} title="Details">
      <${Facts} facts=${[
        ['ID', html`<span class="mono">${node.ID}</span>`],
        ['Address', node.HTTPAddr || node.Address],
        ['Class', node.NodeClass],
        ['Eligibility', node.SchedulingEligibility],
        ['Drivers', drivers.join(', ')],
        ['Devices', devices.join(', ')],
        ['Host volumes', Object.keys(node.HostVolumes).join(', ')],
        ['Last drain', drain && !node.Drain
          ? html`${drain.Status}, <${Ago} ms=${Date.parse(drain.UpdatedAt)} />` : ''],
      ]} />
    <//>`;
}

const COLUMNS = [
  { title: 'Job', cell: (row) => html`<a href=${jobHref(row.JobID, row.Namespace)}>${row.JobID}</a>` },
  { title: 'CPU', numeric: true, cell: (row) => megahertz(row.Resources.CPU) },
  { title: 'Memory', numeric: true, cell: (row) => mebibytes(row.Resources.MemoryMB) },
];

function Allocations({ id }) {
  const read = useRead(path`/v1/node/${id}/allocations`, { topics: [`Node:${id}`], everyMs: REFRESH_MS });
  const liveFirst = (first, second) => hasEnded(first) - hasEnded(second) || second.CreateIndex - first.CreateIndex;
  const note = read.data?.length > ALLOCATION_ROWS_MAX
    && html`<span class="muted small">${ALLOCATION_ROWS_MAX} of ${count(read.data.length)}</span>`;
  return html`
    <${Card} title="Allocations" actions=${note} flush>
      <${Loaded} read=${read}>${(rows) => html`
        <${AllocationTable} rows=${[...rows].sort(liveFirst).slice(0, ALLOCATION_ROWS_MAX)} columns=${COLUMNS}
          empty="The node has no allocations that you may see." />`}
      <//>
    <//>`;
}

function Pairs({ title, pairs }) {
  const rows = Object.entries(pairs);
  const columns = [{ title: 'Name', cell: ([name]) => name }, { title: 'Value', cell: ([, value]) => value }];
  return rows.length > 0 && html`
    <${Card} title=${title} flush>
      <div class="fleet-pairs"><${Table} rows=${rows} rowKey=${([name]) => name} columns=${columns} /></div>
    <//>`;
}
