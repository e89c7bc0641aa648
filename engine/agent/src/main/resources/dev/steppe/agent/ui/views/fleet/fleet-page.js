// The fleet: its totals, a cell for each node, and the same nodes as a table.
import { html, useMemo } from '../../frame/preact.js';
import { Card, Empty, Loaded, Meter, Page, Search, Stat, Status, Table } from '../../frame/components.js';
import { count, percent, plural } from '../../frame/format.js';
import { href, setQuery } from '../../frame/router.js';
import { isManager } from '../../frame/session.js';
import { Select, sum } from '../jobs/parts.js';
import { MARKS, pitchFor } from './cells.js';
import { MEASURES, amountsText, byFullness, groupsOf, shareOf, totalOf, useFleet } from './fleet.js';
import { FleetMap, Legend } from './fleet-map.js';

const TABLE_ROWS = 25;
const ORDERS = [['', 'Cells in order of joining'], ['fullest', 'Fullest first'], ['emptiest', 'Emptiest first']];

export function FleetPage({ query }) {
  return html`
    <${Page} title="Fleet" actions=${isManager() && html`<a class="button" href=${href(['moves'])}>Rebalance</a>`}>
      <${Loaded} read=${useFleet()}>${(nodes) => nodes.length === 0
        ? html`<${Card}><${Empty}>No node has registered in this region.<//><//>`
        : html`<${Fleet} nodes=${nodes} query=${query} />`}
      <//>
    <//>`;
}

const matcher = (search, status) => (node) => (!status || node.status === status)
  && (!search || `${node.name} ${node.id} ${node.pool} ${node.datacenter}`.toLowerCase().includes(search));

/** With an order, the groups follow it as well as the nodes of each. */
function orderedGroups(nodes, measure, order) {
  if (!order) return groupsOf(nodes);
  const isRising = order === 'emptiest';
  const groups = groupsOf(byFullness(nodes, measure, isRising));
  return byFullness(groups, measure, isRising, (group) => totalOf(group.nodes));
}

function Fleet({ nodes, query: { by, order = '', search = '', status = '', page } }) {
  const total = useMemo(() => totalOf(nodes), [nodes]);
  const measures = MEASURES.filter(({ key, field }) => key !== 'gpus' || total.capacity[field] > 0);
  const measure = measures.find(({ key }) => key === by) ?? measures[0];
  const groups = useMemo(() => orderedGroups(nodes, measure, order), [nodes, measure, order]);
  const matches = useMemo(() => matcher(search.toLowerCase(), status), [search, status]);
  const statusCounts = ['ready', ...Object.keys(MARKS)]
    .map((name) => [name, sum(nodes, (node) => node.status === name ? 1 : 0)])
    .filter(([name, amount]) => amount > 0 || name === status);
  const statuses = statusCounts.map(([name]) => name);
  const switches = measures.map((choice) => html`
    <button aria-pressed=${choice === measure} class=${choice === measure ? 'primary' : ''}
      onClick=${() => setQuery({ by: choice.key, page: '' })}>${choice.label}</button>`);
  return html`
    <div class="stats">
      <${Stat} label="Nodes" value=${count(nodes.length)}
        note=${statusCounts.map(([name, amount]) => `${count(amount)} ${name}`).join(', ')} />
      ${measures.map((choice) => html`
        <${Stat} label="${choice.label} allocated" value=${percent(shareOf(total, choice) || 0)}
          note=${amountsText(total, choice)} />`)}
      <${Stat} label="Allocations" value=${count(sum(nodes, (node) => node.allocationCount))} />
    </div>
    <div class="row">
      <${Search} label="Search nodes" value=${search} onInput=${(text) => setQuery({ search: text, page: '' })} />
      <${Select} label="Status" value=${status} onChange=${(name) => setQuery({ status: name, page: '' })}
        options=${[['', 'Any status'], ...statuses.map((name) => [name, name])]} />
      <${Select} label="Order" value=${order} options=${ORDERS}
        onChange=${(name) => setQuery({ order: name, page: '' })} />
    </div>
    <${Card} title="By pool and datacenter" actions=${switches}>
      <div class="stack">
        <${Legend} measure=${measure} statuses=${statuses} />
        <div class="fleet-groups">
          ${groups.map((group) => html`
            <${FleetMap} key=${group.key} group=${group} pitch=${pitchFor(nodes.length)} measure=${measure}
              matches=${matches} />`)}
        </div>
      </div>
    <//>
    <${NodeTable} ...${{ nodes, measures, measure, matches }} isRising=${order === 'emptiest'}
      page=${Number(page) || 0} />`;
}

function shareCell(node, measure) {
  const share = shareOf(node, measure);
  return !Number.isNaN(share) && html`
    <div class="fleet-share" title=${amountsText(node, measure)}>
      <${Meter} value=${share} max=${1} label=${measure.label} />
      <span class="small">${percent(share)}</span>
    </div>`;
}

function NodeTable({ nodes, measures, measure, matches, isRising, page }) {
  const rows = useMemo(() => byFullness(nodes.filter(matches), measure, isRising), [nodes, measure, matches, isRising]);
  const columns = [
    { title: 'Node', cell: (node) => html`<a href=${href(['clients', node.id])}>${node.name}</a>` },
    { title: 'Pool', optional: true, cell: (node) => node.pool },
    { title: 'Datacenter', optional: true, cell: (node) => node.datacenter },
    { title: 'Status', cell: (node) => html`<${Status} status=${node.status} />` },
    ...measures.map((choice) =>
      ({ title: choice.label, optional: choice !== measure, cell: (node) => shareCell(node, choice) })),
    { title: 'Allocations', optional: true, numeric: true, cell: (node) => count(node.allocationCount) },
  ];
  const first = page * TABLE_ROWS;
  const turn = (label, target) => html`<button onClick=${() => setQuery({ page: target || '' })}>${label}</button>`;
  const pager = html`
    ${page > 0 && turn('Previous', page - 1)}${first + TABLE_ROWS < rows.length && turn('Next', page + 1)}`;
  return html`
    <${Card} title="${plural(rows.length, 'node')}, the ${isRising ? 'emptiest' : 'fullest'} first" actions=${pager}
      flush>
      <${Table} rows=${rows.slice(first, first + TABLE_ROWS)} rowKey=${(node) => node.id} columns=${columns}
        empty="No node matches." />
    <//>`;
}
