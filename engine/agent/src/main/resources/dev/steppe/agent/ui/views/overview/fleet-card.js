// How much of the fleet is allocated.
import { Card, Empty, Loaded, Meter, Status } from '../../frame/components.js';
import { count, mebibytes, megahertz, percent } from '../../frame/format.js';
import { html } from '../../frame/preact.js';
import { href } from '../../frame/router.js';
import { useFleetColumns } from '../fleet/fleet.js';

const EVERY_MS = 10_000;
const NEARLY_FULL = 0.9;
const RESOURCES = [['CPU', 'CPU', megahertz], ['MemoryMB', 'Memory', mebibytes], ['GPUs', 'GPUs', count]];
/** Nodes in other states run nothing, so their capacity does not count. */
const WORKING = ['ready', 'draining', 'ineligible'];

export function FleetCard() {
  const read = useFleetColumns({ topics: ['Node'], everyMs: EVERY_MS });
  const show = (fleet) => html`<${Fill} nodes=${fleet.Nodes} allocated=${fleet.Allocated} />`;
  return html`
    <${Card} title="How full is the fleet?" actions=${html`<a href=${href(['clients'])}>All nodes</a>`}>
      <${Loaded} read=${read}>${show}<//>
    <//>`;
}

function Fill({ nodes, allocated }) {
  if (!nodes?.Status.length) return html`<${Empty}>No node has joined yet.<//>`;
  const sum = (column) => column.reduce((all, value, at) => all + (WORKING.includes(nodes.Status[at]) ? value : 0), 0);
  const badge = ([status, { length }]) => html`<${Status} status=${status} label="${count(length)} ${status}" />`;
  return html`
    <div class="row">${[...Map.groupBy(nodes.Status, (status) => status)].map(badge)}</div>
    ${RESOURCES.map(([column, label, format]) => {
      const [used, capacity] = [sum(allocated[column]), sum(nodes.Capacity[column])];
      return capacity > 0 && html`
        <div class="fill">
          <div class="spread">
            <span><strong>${label}</strong> ${percent(used / capacity)}</span>
            <span class="muted small">${format(used)} of ${format(capacity)}</span>
          </div>
          <${Meter} value=${used} max=${capacity} label=${label}
            tone=${used > NEARLY_FULL * capacity ? 'wait' : 'busy'} />
        </div>`;
    })}`;
}
