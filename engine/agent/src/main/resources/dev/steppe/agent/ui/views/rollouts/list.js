// The newest rollouts, and the deployments that are under way in this region alone.
import { Ago, Card, Empty, Loaded, Meter, Page, Status, Table, toneOf } from '../../frame/components.js';
import { count } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { html } from '../../frame/preact.js';
import { href, jobHref, setQuery } from '../../frame/router.js';
import { hasEnded, servingOf, statusOf, summaryOf, useRollout } from './model.js';

const ROWS_MAX = 50;
/** Each rollout that is shown in full is read from all of its regions. */
const SHOWN_MAX = 8;
const EVERY_MS = 3_000;
const ENDED_EVERY_MS = 10_000;

const keyOf = (deployment) => `${deployment.JobID}@${deployment.Namespace}`;

export function useDeployments(namespace, selection) {
  const query = { namespace, ...selection, reverse: true, per_page: ROWS_MAX };
  return useRead('/v1/deployments', { query, topics: ['Deployment'] });
}

/** The newest deployment of each job that belongs to a rollout; those that are open here come first. */
export function newestRollouts(deployments) {
  const newestFirst = deployments.filter((row) => row.IsMultiregion).sort((a, b) => b.CreateIndex - a.CreateIndex);
  return newestFirst
    .filter((row, index) => newestFirst.findIndex((other) => keyOf(other) === keyOf(row)) === index)
    .sort((a, b) => hasEnded(a) - hasEnded(b));
}

export function RolloutList({ namespace, region, query }) {
  const active = useDeployments(namespace, { active: true });
  const recent = useDeployments(namespace, { multiregion: true });
  const shownCount = Number(query.shown) || SHOWN_MAX;
  const showRollouts = (deployments) => {
    const rollouts = newestRollouts([...(active.data ?? []), ...deployments]);
    if (rollouts.length === 0) {
      return html`<${Empty}>No job of several regions is here. Give a job a <code>multiregion</code> block.<//>`;
    }
    return html`
      ${rollouts.slice(0, shownCount).map((row) => html`<${RolloutStrip} key=${keyOf(row)} deployment=${row} />`)}
      ${rollouts.length > shownCount && html`
        <${Empty}>
          <button type="button" onClick=${() => setQuery({ shown: shownCount + SHOWN_MAX })}>More</button>
        <//>`}`;
  };
  return html`
    <${Page} title="Rollouts">
      <${Card} title="Across regions" flush><${Loaded} read=${recent}>${showRollouts}<//><//>
      <${Card} title="Under way in ${region} alone" flush>
        <${Loaded} read=${active}>
          ${(rows) => html`<${DeploymentTable} deployments=${rows.filter((row) => !row.IsMultiregion)} />`}
        <//>
        ${active.nextToken && html`<${Empty}>Only the newest ${ROWS_MAX} deployments are shown.<//>`}
      <//>
    <//>`;
}

/** A rollout in one row: its regions in order, and what it waits for. */
export function RolloutStrip({ deployment }) {
  const read = useRollout(deployment.JobID, deployment.Namespace, EVERY_MS, ENDED_EVERY_MS);
  const summary = read.data && summaryOf(read.data);
  return html`
    <article class="strip">
      <div class="row">
        <h3><a href=${href(['rollouts', keyOf(deployment)])}>${deployment.JobID}</a></h3>
        ${summary && html`
          <span class="muted">version ${read.data.JobVersion}</span>
          <${Status} status=${summary.status} />
          <span>${summary.text}</span>`}
        <span class="muted small begun"><${Ago} ms=${deployment.CreateTime / 1e6} /></span>
      </div>
      <${Loaded} read=${read}>${({ Regions: parts }) => html`<ol class="stops">${parts.map(stop)}</ol>`}<//>
    </article>`;
}

const stop = (part) => html`
  <li key=${part.Region}>
    <${Meter} value=${part.Healthy} max=${part.Desired} tone=${toneOf(part.Status)} label="Updated in ${part.Region}" />
    <div class="row">
      <strong>${part.Region}</strong>
      <${Status} status=${part.isAway ? 'unreachable' : statusOf(part)} />
      <span class="muted small">${servingOf(part)}</span>
    </div>
  </li>`;

const sum = (deployment, field) => Object.values(deployment.TaskGroups).reduce((all, group) => all + group[field], 0);

const COLUMNS = [
  { title: 'Job', cell: (row) => html`<a href=${jobHref(row.JobID, row.Namespace, 'deployments')}>${row.JobID}</a>` },
  { title: 'Version', optional: true, cell: (row) => row.JobVersion },
  { title: 'Status', cell: (row) => html`<${Status} status=${row.Status} />` },
  { title: 'Detail', optional: true, cell: (row) => row.StatusDescription !== row.Status && row.StatusDescription },
  { title: 'Begun', optional: true, cell: (row) => html`<${Ago} ms=${row.CreateTime / 1e6} />` },
  {
    title: 'Healthy',
    numeric: true,
    cell: (row) => `${count(sum(row, 'HealthyAllocs'))} of ${count(sum(row, 'DesiredTotal'))}`,
  },
];

export function DeploymentTable({ deployments }) {
  return html`<${Table} rows=${deployments} rowKey=${(row) => row.ID} columns=${COLUMNS} empty="None." />`;
}
