// Why allocations find no node: the place in the queue, the smallest change that would fit, and the reasons by node.
import { html } from '../../frame/preact.js';
import { Ago, Meter, Notice, Table } from '../../frame/components.js';
import { count, mebibytes, megahertz, plural } from '../../frame/format.js';
import { NodeLink, sum } from './parts.js';

const RESOURCE_REASONS = new Map([['cpu', 'CPU'], ['memory', 'memory'], ['disk', 'disk']]);
const RESERVED_NODES_MAX = 5;

/** `queue` is the job's entry in the queue or, for a plan, the place that it would get. */
export function Unplaced({ groups, queue }) {
  return html`
    <div class="stack">
      ${queue && html`<${QueuePlace} queue=${queue} />`}
      ${groups.map((group) => html`<${Group} key=${group.Name} group=${group} />`)}
    </div>`;
}

function QueuePlace({ queue }) {
  const reserved = queue.ReservedNodes ?? [];
  return html`
    <p>
      ${queue.JobID ? 'The job is ' : 'The job would be '}
      <strong>number ${count(queue.Place)} of ${count(queue.QueueLength)}</strong>
      ${` in the queue of node pool ${queue.NodePool}`}
      ${queue.Since && html`; it began to wait <${Ago} ms=${Date.parse(queue.Since)} />`}.
      ${reserved.length > 0 && html`
        ${` It holds ${plural(reserved.length, 'node')}: `}
        ${reserved.slice(0, RESERVED_NODES_MAX).map((id, at) => html`${at > 0 && ', '}<${NodeLink} id=${id} />`)}
        ${reserved.length > RESERVED_NODES_MAX ? ' and others.' : '.'}`}
      ${queue.ExpectedStart && ` It should start by ${new Date(queue.ExpectedStart).toLocaleString()}.`}
      ${queue.NoExpectedStart && ` Its start is not known: ${queue.NoExpectedStart.Description}.`}
    </p>`;
}

function Group({ group }) {
  const { Requested: requested, Obstacles: obstacles } = group;
  const nodeCount = sum(obstacles, (obstacle) => obstacle.NodeCount);
  return html`
    <section class="stack job-unplaced">
      <div>
        <h3>
          Group ${group.Name}${group.Allocations > 0 && `: no node for ${plural(group.Allocations, 'allocation')}`}
        </h3>
        <p class="muted">
          ${requested
            ? `Each requests ${megahertz(requested.CPU)}, ${mebibytes(requested.MemoryMB)} of memory`
              + ` and ${mebibytes(requested.DiskMB)} of disk.`
            : 'No node in the job’s datacenters and pool is ready.'}
        </p>
      </div>
      ${group.QuotaExhausted && html`<${Notice} tone="wait">The quota is used up: ${group.QuotaExhausted}<//>`}
      ${group.Restrictions?.length > 0 && html`
        <${Notice} tone="wait">It has to wait: ${group.Restrictions.join('; ')}<//>`}
      ${group.Remedy && html`<${Remedy} remedy=${group.Remedy} />`}
      <div>
        ${obstacles.map((obstacle) => html`
          <${Obstacle} key=${obstacle.Reasons.join()} obstacle=${obstacle} nodeCount=${nodeCount} />`)}
      </div>
    </section>`;
}

/** The amounts are exact, so that they can be copied into the job file. */
function Remedy({ remedy }) {
  const { Less: less, WithoutConstraints: constraints, Node: node } = remedy;
  const named = (amounts, words) => Object.entries(amounts ?? {}).map(([name, amount]) => [amount, words + name]);
  const changes = [
    ...constraints.map((constraint) => html`without the constraint <code>${constraint}</code>`),
    ...[[less.CPU, 'MHz less CPU'], [less.MemoryMB, 'MiB less memory'], [less.DiskMB, 'MiB less disk']]
      .concat([[remedy.LessCores, remedy.LessCores === 1 ? 'core less' : 'cores less']])
      .concat(named(remedy.LessDevices, 'less of device '))
      .concat(named(remedy.LessAmounts, 'less '), named(remedy.LessLimits, 'less of limit '))
      .filter(([amount]) => amount > 0)
      .map(([amount, words]) => html`with <strong>${count(amount)} ${words}</strong>`),
  ];
  return html`
    <${Notice} tone="busy">
      <span>
        One more allocation would fit${node && html` on <${NodeLink} id=${node.ID} name=${node.Name} />`}
        ${changes.map((change, at) => [at > 0 ? ' and ' : ' ', change])}.
      </span>
    <//>`;
}

function reasonText(reasons) {
  return reasons.every((reason) => RESOURCE_REASONS.has(reason))
    ? `Too little ${reasons.map((reason) => RESOURCE_REASONS.get(reason)).join(' and ')}`
    : reasons.join('; ');
}

function Obstacle({ obstacle: { Reasons: reasons, NodeCount: own, Nodes: nodes }, nodeCount }) {
  const heading = html`
    <span>${reasonText(reasons)}</span>
    <${Meter} value=${own} max=${nodeCount} tone="wait" label="Share of the nodes" />
    <span class="muted">${plural(own, 'node')}</span>`;
  if (nodes.length === 0) {
    return html`<div class="job-obstacle"><div class="job-obstacle-heading">${heading}</div></div>`;
  }
  const columns = [
    { title: 'Node', cell: (node) => html`<${NodeLink} id=${node.ID} name=${node.Name} />` },
    { title: 'Free CPU', numeric: true, cell: (node) => megahertz(node.Free.CPU) },
    { title: 'Free memory', numeric: true, cell: (node) => mebibytes(node.Free.MemoryMB) },
    { title: 'Free disk', numeric: true, optional: true, cell: (node) => mebibytes(node.Free.DiskMB) },
  ];
  return html`
    <details class="job-obstacle">
      <summary class="job-obstacle-heading">${heading}</summary>
      <${Table} rows=${nodes} rowKey=${(node) => node.ID} columns=${columns} />
      ${own > nodes.length && html`<p class="muted small">These ${nodes.length} nodes lack least.</p>`}
    </details>`;
}
