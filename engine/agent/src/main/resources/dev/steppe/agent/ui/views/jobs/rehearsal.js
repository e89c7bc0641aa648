// Simulates the rollout of a planned job under a fault, and shows a time line for each region.
import { html, useState } from '../../frame/preact.js';
import { request } from '../../frame/api.js';
import { Card, Notice, Status, Table, toneOf } from '../../frame/components.js';
import { duration } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { regionsOf } from './job-file.js';
import { Select } from './parts.js';

const FAULTS = [
  ['fail', 'the new version is unhealthy'],
  ['cut', 'the connections are lost'],
  ['kill-leader', 'the leader is lost'],
  ['', 'nothing goes wrong'],
];
const MOMENTS = ['pending', 'running', 'blocked', 'unblocking'].map((status) => [status, `once it is ${status}`]);
const OUTCOMES = {
  successful: ['ok', 'The rollout succeeds everywhere'],
  held: ['wait', 'The rollout is held for an operator'],
  failed: ['bad', 'The rollout fails'],
};
/** The last status of a region gets this much room beyond the last event. */
const LANE_STRETCH = 1.1;

export function Rehearsal({ checked }) {
  const regions = regionsOf(checked.job);
  const isAvailable = useRead('/v1/rehearsal').data?.Available;
  const [fault, setFault] = useState({ Kind: 'fail', Region: regions[1] ?? regions[0], At: 'running' });
  const [attempt, setAttempt] = useState({});
  if (!isAvailable) {
    return null;
  }
  if (regions.length === 0) {
    return html`<p class="muted small">A job with a multiregion block can also be rehearsed under failures.</p>`;
  }
  const rehearse = () => {
    setAttempt({ fault, isBusy: true });
    const body = { Job: checked.job, Faults: fault.Kind ? [fault] : [] };
    request('PUT', '/v1/rehearsal', { query: checked.query, body })
      .then((result) => setAttempt({ fault, result }), (error) => setAttempt({ fault, error }));
  };
  const choice = (field, label, options) => html`
    <${Select} label=${label} value=${fault[field]} options=${options}
      onChange=${(value) => setFault({ ...fault, [field]: value })} />`;
  const { result, error } = attempt.fault === fault ? attempt : {};
  return html`
    <${Card} title="Rehearsal">
      <div class="stack">
        <p class="muted">Rolls the job out as an update in simulated regions, with the real scheduler. No task runs.</p>
        <div class="row">
          <span>What if</span>
          ${choice('Kind', 'Fault', FAULTS)}
          ${fault.Kind && choice('Region', 'Region of the fault', regions.map((name) => [name, `in ${name}`]))}
          ${fault.Kind && choice('At', 'Moment of the fault', MOMENTS)}
          <button disabled=${attempt.isBusy} onClick=${rehearse}>
            ${attempt.isBusy ? 'Rehearsing…' : 'Rehearse'}
          </button>
        </div>
        ${error && html`<${Notice} tone="bad">${error.message}<//>`}
        ${result && html`<${Outcome} result=${result} fault=${fault} />`}
      </div>
    <//>`;
}

const EVENT_COLUMNS = [
  { title: 'After', numeric: true, cell: (event) => duration(event.AtMs) },
  { title: 'Region', cell: (event) => event.Region },
  { title: 'Event', cell: (event) => event.Detail },
];

function Outcome({ result, fault }) {
  const [tone, words] = OUTCOMES[result.Outcome];
  const isMissed = fault.Kind && !result.Events.some((event) => event.Fault);
  const endMs = Math.max(1, ...result.Events.map((event) => event.AtMs)) * LANE_STRETCH;
  return html`
    <${Notice} tone=${tone}>
      ${words}, after ${duration(result.ElapsedMs)} of simulated time.
      ${isMissed && ` The fault did not happen, because ${fault.Region} was never ${fault.At}.`}
    <//>
    ${result.Regions.map((region) => html`
      <${Lane} region=${region} endMs=${endMs} events=${result.Events.filter((row) => row.Region === region.Name)} />`)}
    <div class="spread muted small" aria-hidden="true"><span>submitted</span><span>${duration(endMs)}</span></div>
    <details>
      <summary>All events</summary>
      <${Table} rows=${result.Events} columns=${EVENT_COLUMNS} />
    </details>`;
}

function Lane({ region, events, endMs }) {
  const share = (ms) => `${100 * ms / endMs}%`;
  const statuses = events.filter((event) => event.Status);
  return html`
    <div class="job-lane">
      <div class="row">
        <strong>${region.Name}</strong>
        <${Status} status=${region.Status} />
        <span class="muted small">
          ${region.StatusDescription}${region.RevertStatus && ` (rollback ${region.RevertStatus})`}
        </span>
      </div>
      <div class="job-lane-track" aria-hidden="true">
        ${statuses.map(({ Status: status, AtMs: atMs }, at) => html`
          <span class="tone-${toneOf(status)}" title="${status} after ${duration(atMs)}"
            style=${{ left: share(atMs), width: share((statuses[at + 1]?.AtMs ?? endMs) - atMs) }}>${status}</span>`)}
        ${events.filter((event) => event.Fault).map((event) => html`
          <i title=${event.Detail} style=${{ left: share(event.AtMs) }} />`)}
      </div>
    </div>`;
}
