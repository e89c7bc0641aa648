// Why the tasks of an allocation failed: how each ended, and the last lines of its stderr.
import { html } from '../../frame/preact.js';
import { path } from '../../frame/api.js';
import { Card, Loaded } from '../../frame/components.js';
import { useRead } from '../../frame/live.js';
import { href } from '../../frame/router.js';
import { AllocationStatus, hasEnded } from './allocations.js';
import { mayReadLogs, withoutColours } from './logs.js';
import { IdLink, NodeLink, When } from './parts.js';

const TAIL_BYTES = 4000;
const TAIL_LINES = 12;
const REFRESH_MS = 5000;
/** These only follow from a cause. */
const CONSEQUENCES = ['Restarting', 'Not Restarting', 'Killing', 'Killed', 'Received', 'Task Setup', 'Started'];

const isFailing = ([, task]) => task.Failed || (task.State === 'pending' && task.Restarts > 0);

export const hasFailed = (row) => row.ClientStatus === 'failed' || row.DeploymentStatus?.Healthy === false
  || (!hasEnded(row) && Object.entries(row.TaskStates ?? {}).some(isFailing));

export function FailureOf({ id }) {
  const { data } = useRead(path`/v1/allocation/${id}`, { topics: [`Allocation:${id}`] });
  return data && html`<${Failure} allocation=${data} />`;
}

export function Failure({ allocation: row }) {
  const all = Object.entries(row.TaskStates ?? {}).filter(([, task]) => task.Events?.length > 0);
  const tasks = all.some(isFailing) ? all.filter(isFailing) : all;
  const place = html`
    <${IdLink} id=${row.ID} to=${href(['allocations', row.ID])} />
    <span>on <${NodeLink} id=${row.NodeID} name=${row.NodeName} /></span><${AllocationStatus} allocation=${row} />`;
  return html`
    <${Card} title="What went wrong in ${row.Name}" actions=${place}>
      ${row.DesiredDescription && html`<p>Stopped because: ${row.DesiredDescription}</p>`}
      ${tasks.length === 0 && html`<p class="muted">Its node has reported no exit of a task.</p>`}
      ${tasks.map(([name, task]) => html`<${Task} key=${name} allocation=${row} name=${name} task=${task} />`)}
    <//>`;
}

/** The event that failed a task can precede its exit, as when it is killed for being unhealthy. */
function Task({ allocation, name, task: { Events: events } }) {
  const causes = events.filter((event) => !CONSEQUENCES.includes(event.Type));
  const last = causes.at(-1) ?? events.at(-1);
  const exit = causes.findLast((event) => event.Type === 'Terminated');
  const shown = events.filter((event) => event === last || event === exit || event.FailsTask);
  return html`
    <div class="job-failure">
      <h3>Task ${name}</h3>
      ${shown.map((event) => html`
        <p>
          <${event === exit ? 'strong' : 'span'}>${event !== exit && `${event.Type}: `}${event.DisplayMessage}<//>
          ${' '}<span class="muted small"><${When} nanos=${event.Time} /></span>
        </p>`)}
      ${mayReadLogs(allocation) && (exit || events.some((event) => event.Type === 'Started')) && html`
        <${Stderr} allocation=${allocation} task=${name} />`}
    </div>`;
}

function Stderr({ allocation, task }) {
  const read = useRead(path`/v1/client/fs/logs/${allocation.ID}`, {
    query: { task, type: 'stderr', plain: true, origin: 'end', offset: TAIL_BYTES },
    text: true,
    everyMs: hasEnded(allocation) ? undefined : REFRESH_MS,
  });
  const tail = (text) => withoutColours(text).trimEnd().split('\n').slice(-TAIL_LINES).join('\n');
  if (read.error) return html`<p class="muted">Its stderr cannot be read: ${read.error.message}</p>`;
  return html`
    <${Loaded} read=${read}>${(text) => (tail(text)
      ? html`<span class="muted small">The last lines of stderr</span><pre>${tail(text)}</pre>`
      : html`<p class="muted">It has written nothing to stderr.</p>`)}
    <//>`;
}
