// The page of an allocation: its use, ports, services, logs, and the events of its tasks.
import { html, useEffect, useState } from '../../frame/preact.js';
import { path, request } from '../../frame/api.js';
import { Card, Facts, Loaded, Meter, Page, Sparkline, Status, Table } from '../../frame/components.js';
import { Action } from '../../frame/confirm.js';
import { bytes, megahertz, plural, shortId } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { href } from '../../frame/router.js';
import { can } from '../../frame/session.js';
import { AllocationStatus, hasEnded } from './allocations.js';
import { Failure, hasFailed } from './failure.js';
import { Logs, mayReadLogs } from './logs.js';
import { IdLink, NodeLink, When, crumbsOf, evaluationHref } from './parts.js';

const USE_REFRESH_MS = 2000;
const USE_SAMPLES_MAX = 60;
const SERVICES_REFRESH_MS = 5000;
const MEBIBYTE = 2 ** 20;

export function AllocationPage({ params: { id, rest } }) {
  const read = useRead(path`/v1/allocation/${id}`, { topics: [`Allocation:${id}`] });
  const row = read.data;
  return html`
    <${Page} title="Allocation ${shortId(id)}" subtitle=${row?.Name} crumbs=${row && crumbsOf(row)}
      badge=${row && html`<${AllocationStatus} allocation=${row} />`}
      actions=${row && html`<${Stop} allocation=${row} />`}>
      <${Loaded} read=${read}>${() => html`<${Allocation} key=${id} allocation=${row} task=${rest[0]} />`}<//>
    <//>`;
}

function Stop({ allocation }) {
  const isLive = !hasEnded(allocation) && allocation.DesiredStatus === 'run';
  return isLive && can('alloc-lifecycle', allocation.Namespace) && html`
    <${Action} label="Stop" danger title="Stop ${allocation.Name}?" verb="Stop" done="The allocation stops"
      body="Its tasks are shut down, and the job is evaluated again. A service gets a replacement."
      action=${() => request('PUT', path`/v1/allocation/${allocation.ID}/stop`)} />`;
}

function Allocation({ allocation, task }) {
  const tasks = Object.entries(allocation.TaskStates ?? {});
  const group = allocation.Job?.TaskGroups.find((candidate) => candidate.Name === allocation.TaskGroup);
  const hasServices = group && [group, ...group.Tasks].some((part) => part.Services?.length > 0);
  const ports = allocation.AllocatedResources.Shared.Ports;
  // Simulated tasks have no events, and no logs.
  const logged = tasks.filter(([, state]) => state.Events?.length > 0).map(([name]) => name);
  return html`
    ${hasFailed(allocation) && html`<${Failure} allocation=${allocation} />`}
    <div class="grid">
      <${Details} allocation=${allocation} />
      ${allocation.ClientStatus === 'running' && html`<${Use} allocation=${allocation} />`}
      ${ports.length > 0 && html`<${Ports} ports=${ports} />`}
    </div>
    ${hasServices && html`<${Services} id=${allocation.ID} />`}
    ${mayReadLogs(allocation) && logged.length > 0 && html`
      <${Logs} allocation=${allocation} tasks=${logged} first=${task} />`}
    ${tasks.map(([name, state]) => html`<${Task} key=${name} name=${name} state=${state} />`)}`;
}

function Details({ allocation: row }) {
  const other = (id) => id && html`<${IdLink} id=${id} to=${href(['allocations', id])} />`;
  return html`
    <${Card} title="Details">
      <${Facts} facts=${[
        ['Node', html`<${NodeLink} id=${row.NodeID} name=${row.NodeName} />`],
        ['Job version', row.Job && String(row.Job.Version)],
        ['State', row.ClientDescription],
        ['Stopped because', row.DesiredDescription],
        ['Replaces', other(row.PreviousAllocation)],
        ['Replaced by', other(row.NextAllocation)],
        ['Preempted by', other(row.PreemptedByAllocation)],
        ['Evaluation', row.EvalID && html`<${IdLink} id=${row.EvalID} to=${evaluationHref(row.EvalID)} />`],
        ['Created', html`<${When} nanos=${row.CreateTime} />`],
      ]} />
    <//>`;
}

function Use({ allocation }) {
  const read = useRead(path`/v1/client/allocation/${allocation.ID}/stats`, { everyMs: USE_REFRESH_MS });
  const [samples, setSamples] = useState([]);
  useEffect(() => {
    if (read.data) {
      setSamples((earlier) => [...earlier, read.data.ResourceUsage].slice(-USE_SAMPLES_MAX));
    }
  }, [read.data]);
  return html`
    <${Card} title="Use">
      <${Loaded} read=${read}>${() => samples.length > 0 && html`
        <div class="stack">
          <${Gauge} label="CPU" format=${megahertz} reserved=${allocation.Resources.CPU}
            values=${samples.map((usage) => Math.round(usage.CpuStats.TotalTicks))} />
          <${Gauge} label="Memory" format=${bytes} reserved=${allocation.Resources.MemoryMB * MEBIBYTE}
            values=${samples.map((usage) => usage.MemoryStats.Usage)} />
        </div>`}
      <//>
    <//>`;
}

function Gauge({ label, format, reserved, values }) {
  return html`
    <div class="job-gauge">
      <div class="spread"><span>${label}</span><span>${format(values.at(-1))} of ${format(reserved)}</span></div>
      <${Meter} value=${values.at(-1)} max=${reserved} label=${label} />
      ${values.length > 1 && html`<${Sparkline} values=${values} label="${label} since the page was opened" />`}
    </div>`;
}

function address(host, port) {
  return html`<span class="mono">${host.includes(':') ? `[${host}]` : host}${port > 0 && `:${port}`}</span>`;
}

function Ports({ ports }) {
  const target = (port) => html`${address(port.HostIP, port.Value)}${port.To > 0 && ` → ${port.To}`}`;
  return html`<${Card} title="Ports"><${Facts} facts=${ports.map((port) => [port.Label, target(port)])} /><//>`;
}

const TONES = { passing: 'ok', warning: 'wait', critical: 'bad' };

const SERVICE_COLUMNS = [
  { title: 'Service', cell: (service) => service.ServiceName },
  { title: 'Address', cell: (service) => address(service.Address, service.Port) },
  { title: 'Health', cell: (service) => html`<${Status} status=${service.Health} tone=${TONES[service.Health]} />` },
  { title: 'Tags', optional: true, cell: (service) => service.Tags?.join(', ') },
];

function Services({ id }) {
  const read = useRead(path`/v1/allocation/${id}/services`, {
    topics: [`Allocation:${id}`],
    everyMs: SERVICES_REFRESH_MS,
  });
  return html`
    <${Card} title="Services" flush>
      <${Loaded} read=${read}>${(services) => html`
        <${Table} rows=${services ?? []} rowKey=${(service) => service.ID} columns=${SERVICE_COLUMNS}
          empty="Steppe's own catalog has no service of this allocation." />`}
      <//>
    <//>`;
}

const EVENT_COLUMNS = [
  { title: 'When', cell: (event) => html`<${When} nanos=${event.Time} />` },
  { title: 'Event', cell: (event) => event.Type },
  { title: 'Message', cell: (event) => event.DisplayMessage },
];

function Task({ name, state }) {
  const notes = html`
    ${state.Restarts > 0 && html`<span class="muted small">${plural(state.Restarts, 'restart')}</span>`}
    <${Status} status=${state.Failed ? 'failed' : state.State} />`;
  const events = [...state.Events ?? []].reverse();
  return html`
    <${Card} title="Task ${name}" actions=${notes} flush>
      <${Table} rows=${events} columns=${EVENT_COLUMNS} empty="No events were reported." />
    <//>`;
}
