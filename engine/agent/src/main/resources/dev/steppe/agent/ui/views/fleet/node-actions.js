// Drain and eligibility of a node.
import { html, useMemo } from '../../frame/preact.js';
import { path, request } from '../../frame/api.js';
import { Action } from '../../frame/confirm.js';
import { plural } from '../../frame/format.js';

const MINUTE_NS = 60e9;
/** As the API has them: 0 is no deadline, and a negative deadline has passed. */
const DEADLINES = [
  [60 * MINUTE_NS, 'after 1 hour'],
  [10 * MINUTE_NS, 'after 10 minutes'],
  [240 * MINUTE_NS, 'after 4 hours'],
  [-1, 'at once'],
  [0, 'never'],
];

export function NodeActions({ node, allocationCount }) {
  const change = (route, body) => () => request('PUT', path`/v1/node/${node.ID}/${route}`, { body });
  // The dialog's fields write into this object.
  const drain = useMemo(() => ({ Deadline: DEADLINES[0][0], IgnoreSystemJobs: false }), [node.ID]);
  if (node.Drain) {
    return html`
      <${Action} label="End drain" title="End the drain of ${node.Name}?" verb="End drain" done="The drain has ended"
        body="The remaining allocations stay, and the node takes new ones again. Moved allocations do not return."
        action=${change('drain', { MarkEligible: true })} />`;
  }
  const eligibility = node.SchedulingEligibility === 'eligible'
    ? ['ineligible', 'The node takes no new allocations. Its current allocations stay.']
    : ['eligible', 'The node takes new allocations again.'];
  const [wanted, effect] = eligibility;
  return html`
    <${Action} label="Make ${wanted}" title="Make ${node.Name} ${wanted}?" body=${effect} verb="Make ${wanted}"
      action=${change('eligibility', { Eligibility: wanted })} done="The node is ${wanted}" />
    <${Action} label="Drain" danger title="Drain ${node.Name}?" verb="Drain" done="The drain has begun"
      body=${html`<${DrainForm} drain=${drain} allocationCount=${allocationCount} />`}
      action=${change('drain', { DrainSpec: drain })} />`;
}

function DrainForm({ drain, allocationCount }) {
  return html`
    <div class="stack">
      <p>
        ${allocationCount !== undefined && `The node has ${plural(allocationCount, 'allocation')}. `}
        Services move to other nodes at the pace of their migrate blocks, and batch jobs may finish. The node takes no
        ${' '}new allocations until it is made eligible again.
      </p>
      <label class="row">
        Stop what remains
        <select onChange=${(event) => { drain.Deadline = Number(event.target.value); }}>
          ${DEADLINES.map(([nanos, text]) => html`
            <option value=${nanos} selected=${nanos === drain.Deadline}>${text}</option>`)}
        </select>
      </label>
      <label class="row">
        <input type="checkbox" defaultChecked=${drain.IgnoreSystemJobs}
          onChange=${(event) => { drain.IgnoreSystemJobs = event.target.checked; }} />
        Keep system jobs running
      </label>
    </div>`;
}
