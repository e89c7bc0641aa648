// Deployments of one region, with their promotion and their failure by an operator.
import { html } from '../../frame/preact.js';
import { path, request } from '../../frame/api.js';
import { Card, Empty, Loaded, Meter, Page, Status, Table } from '../../frame/components.js';
import { Action } from '../../frame/confirm.js';
import { count, shortId } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { can } from '../../frame/session.js';
import { When, crumbsOf, ofJob } from './parts.js';

const ENDED = ['successful', 'failed', 'cancelled'];

export function JobDeployments({ job }) {
  const read = useRead(path`/v1/job/${job.ID}/deployments`, ofJob(job, 'Deployment'));
  return html`
    <${Loaded} read=${read}>${(rows) => rows.length === 0
      ? html`<${Card}><${Empty}>The job has no deployments.<//><//>`
      : rows.map((row) => html`<${Deployment} key=${row.ID} deployment=${row} />`)}
    <//>`;
}

export function DeploymentPage({ params: { id } }) {
  const read = useRead(path`/v1/deployment/${id}`, { topics: [`Deployment:${id}`] });
  return html`
    <${Page} title="Deployment ${shortId(id)}" crumbs=${read.data && crumbsOf(read.data)}>
      <${Loaded} read=${read}>${(row) => html`<${Deployment} deployment=${row} />`}<//>
    <//>`;
}

const canaries = (group) => group.DesiredCanaries === 0 ? '–'
  : group.Promoted ? 'promoted' : `${group.PlacedCanaries.length} of ${group.DesiredCanaries}`;

const health = (group) => html`
  <div class="job-progress">
    <${Meter} value=${group.HealthyAllocs} max=${group.DesiredTotal} tone="ok" label="Healthy allocations" />
    <span class="small">
      ${count(group.HealthyAllocs)} of ${count(group.DesiredTotal)}
      ${group.UnhealthyAllocs > 0 && `; ${count(group.UnhealthyAllocs)} unhealthy`}
    </span>
  </div>`;

const COLUMNS = [
  { title: 'Group', cell: (group) => group.name },
  { title: 'Healthy', cell: health },
  { title: 'Placed', numeric: true, optional: true, cell: (group) => count(group.PlacedAllocs) },
  { title: 'Canaries', numeric: true, cell: canaries },
];

export function Deployment({ deployment }) {
  const groups = Object.entries(deployment.TaskGroups).map(([name, group]) => ({ ...group, name }));
  const actions = !ENDED.includes(deployment.Status) && html`<${Actions} deployment=${deployment} groups=${groups} />`;
  return html`
    <${Card} title="Deployment of version ${deployment.JobVersion}" actions=${actions} flush>
      <div class="row job-card-note">
        <${Status} status=${deployment.Status} />
        ${deployment.StatusDescription !== deployment.Status && html`<span>${deployment.StatusDescription}</span>`}
        <span class="muted small"><${When} nanos=${deployment.ModifyTime} /></span>
      </div>
      <div class="job-deployment">
        <${Table} rows=${groups} rowKey=${(group) => group.name} columns=${COLUMNS} />
      </div>
    <//>`;
}

function Actions({ deployment: { ID: id, JobVersion: version, Namespace: namespace, ...deployment }, groups }) {
  const change = (verb, body) => () => request('PUT', path`/v1/deployment/${verb}/${id}`, { body });
  const waiting = groups.filter((group) => group.DesiredCanaries > 0 && !group.Promoted);
  const isPromotable = waiting.length > 0 && waiting.every((group) => group.HealthyAllocs >= group.DesiredCanaries);
  const failure = [
    `No more allocations are updated to version ${version}.`,
    groups.some((group) => group.AutoRevert)
      ? 'The job reverts to its last stable version, if it has one.'
      : 'Updated allocations keep running.',
    deployment.IsMultiregion ? 'Other regions follow the job’s on_failure.' : '',
  ].join(' ');
  return html`
    ${isPromotable && can('promote-deployment', namespace) && html`
      <${Action} label="Promote" primary title="Promote version ${version}?" verb="Promote" done="Promoted"
        body="Version ${version} replaces the other allocations of ${waiting.map((group) => group.name).join(', ')}."
        action=${change('promote', { All: true })} />`}
    ${can('fail-deployment', namespace) && html`
      <${Action} label="Fail" danger title="Fail the deployment of version ${version}?" body=${failure} verb="Fail"
        action=${change('fail')} done="The deployment has failed" />`}`;
}
