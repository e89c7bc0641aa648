// The page of a job: its heading, its actions, and the choice of a tab.
import { html, useLayoutEffect, useState } from '../../frame/preact.js';
import { path, request } from '../../frame/api.js';
import { Card, Loaded, Page, Tabs } from '../../frame/components.js';
import { Action } from '../../frame/confirm.js';
import { useRead } from '../../frame/live.js';
import { address, href, jobHref, navigate } from '../../frame/router.js';
import { can, isGlobal } from '../../frame/session.js';
import { JobAllocations } from './allocations.js';
import { JobDeployments } from './deployments.js';
import { JobEvaluations } from './evaluations.js';
import { regionsOf } from './job-file.js';
import { JobOverview } from './job-overview.js';
import { JobStatus, isFaulty, isParent, ofJob } from './parts.js';
import { Run, isUnsuccessful, runsToEnd, useRun } from './run.js';
import { JobVersions } from './versions.js';

const CONDITION_REFRESH_MS = 5000;

const TABS = [
  { segment: '', label: 'Overview', view: JobOverview },
  { segment: 'allocations', label: 'Allocations', view: JobAllocations },
  { segment: 'deployments', label: 'Deployments', view: JobDeployments },
  { segment: 'versions', label: 'Versions', view: JobVersions },
  { segment: 'evaluations', label: 'Evaluations', view: JobEvaluations },
  { segment: 'definition', label: 'Definition', view: Definition },
];

/** The nomad command leaves the slashes in the ID of a launched job unescaped, which would show the job's parent. */
export function JobPage(props) {
  const [, ...segments] = address.value.segments;
  const tab = segments.length > 1 && TABS.some(({ segment }) => segment === segments.at(-1)) ? [segments.pop()] : [];
  const isSplit = segments.length > 1 && !segments[0].includes('@');
  useLayoutEffect(() => {
    if (isSplit) {
      navigate(href(['jobs', segments.join('/'), ...tab]), { replace: true });
    }
  });
  return !isSplit && html`<${Job} ...${props} />`;
}

function Job({ params, query, region, namespace }) {
  const key = { ID: params.job, Namespace: namespace };
  const read = useRead(path`/v1/job/${key.ID}`, ofJob(key, 'Job', 'Evaluation', 'Allocation'));
  const job = read.data;
  // A job has no event when one of several dependencies is met.
  const [awaitsSeveral, setAwaitsSeveral] = useState(false);
  const hasRun = job ? runsToEnd(job) && !isParent(job) : read.error?.status === 404;
  const run = useRun(key, hasRun, awaitsSeveral ? CONDITION_REFRESH_MS : undefined);
  useLayoutEffect(() => setAwaitsSeveral(run?.Outcome === 'unfinished' && run.AwaitedCount > 1), [run]);
  // A parent has no event when a launch ends, or when the time of the next one has passed.
  const condition = useRead(path`/v1/job/${key.ID}/condition`, {
    ...ofJob(key, 'Job', 'Evaluation', 'Allocation', 'Deployment'),
    everyMs: awaitsSeveral || (job && isParent(job)) ? CONDITION_REFRESH_MS : undefined,
  }).data;
  const current = TABS.find((tab) => tab.segment === params.rest[0]) ?? TABS[0];
  const tabs = TABS.map(({ segment, label }) =>
    [label, segment ? jobHref(key.ID, namespace, segment) : jobHref(key.ID, namespace), segment === current.segment]);
  return html`
    <${Page} title=${key.ID} crumbs=${[['Jobs', href(['jobs'])]]}
      badge=${condition && html`<${JobStatus} job=${condition} />`}
      subtitle=${job && `Version ${job.Version} of a ${job.Type} job in namespace ${namespace}`}
      actions=${job && html`<${JobActions} job=${job} condition=${condition} run=${run} region=${region} />`}>
      <${Loaded} read=${read}>${() => html`
        <${Tabs} tabs=${tabs} />
        <${current.view} key=${key.ID} job=${job} condition=${condition} run=${run} query=${query} />`}
      <//>
      ${!job && run?.Gone && html`<${Run} run=${run} />`}
    <//>`;
}

function JobActions({ job, condition, run, region }) {
  const namespace = job.Namespace;
  const regions = regionsOf(job);
  const stop = (global) => () => request('DELETE', path`/v1/job/${job.ID}`, { query: { namespace, global } });
  const effect = (place) => `The allocations of ${job.ID} stop in ${place}. Its versions are kept.`;
  const mayStop = !job.Stop && can('deregister-job', namespace);
  const change = (verb, body) => () => request('PUT', path`/v1/job/${job.ID}/${verb}`, { query: { namespace }, body });
  const mayStart = job.Stop && can('revert-job', namespace) && (regions.length === 0 || isGlobal());
  const mayRetry = !isParent(job) && condition && isFaulty(condition) && can('evaluate-job', namespace);
  const mayResume = isUnsuccessful(run) && regions.length === 0 && can('register-job', namespace);
  const isHoldable = ['service', 'batch'].includes(job.Type) && !isParent(job) && regions.length === 0;
  const mayHold = isHoldable && condition && can('submit-job', namespace);
  const isOver = job.Stop || (run && run.Outcome !== 'unfinished');
  const start = regions.length > 0
    ? `Version ${job.Version} of region ${region} is rolled out to ${regions.join(', ')}.`
    : `Version ${job.Version} ${isParent(job) ? 'launches jobs' : 'runs'} again in region ${region}.`;
  return html`
    ${regions.length > 0 && html`<a class="button" href=${href(['rollouts', `${job.ID}@${namespace}`])}>Rollout</a>`}
    ${can('plan-job', namespace) && !job.ParentID && html`
      <a class="button" href=${href(['run'], { job: job.ID, namespace })}>Edit</a>`}
    ${mayRetry && html`
      <${Action} label="Reschedule" title="Reschedule ${job.ID}?" done="The job is evaluated"
        body="Failed allocations are replaced now, whatever their delays and attempts."
        action=${change('evaluate', { EvalOptions: { ForceReschedule: true } })} />`}
    ${mayResume && html`
      <${Action} label="Resume" title="Resume the pipeline of ${job.ID}?" done="The pipeline is resumed"
        body="Each job of the pipeline that has failed, or was stopped or canceled, runs again. Finished work does not."
        action=${change('resume')} />`}
    ${mayHold && !condition.Held && !isOver && html`
      <${Action} label="Hold" title="Hold ${job.ID}?" done="The job is held" action=${change('hold')}
        body="The job starts no allocation until it is released, not even a replacement. What runs goes on." />`}
    ${mayHold && condition.Held && html`
      <${Action} label="Release" primary title="Release ${job.ID}?" done="The job is released"
        body="The job may start allocations again." action=${change('release')} />`}
    ${mayStart && html`
      <${Action} label="Start" primary title="Start ${job.ID}?" body=${start} done="The job starts"
        action=${change('revert', { JobVersion: job.Version, EnforcePriorVersion: job.Version })} />`}
    ${mayStop && html`
      <${Action} label=${regions.length > 0 ? 'Stop here' : 'Stop'} danger title="Stop ${job.ID}?"
        body=${effect(`region ${region}`)} verb="Stop" action=${stop()} done="The job stops" />`}
    ${mayStop && regions.length > 0 && isGlobal() && html`
      <${Action} label="Stop everywhere" danger title="Stop ${job.ID} in all regions?"
        body=${effect(regions.join(', '))} verb="Stop everywhere" action=${stop(true)} done="The job stops" />`}`;
}

function Definition({ job }) {
  const query = { namespace: job.Namespace, version: job.Version };
  const source = useRead(path`/v1/job/${job.ID}/submission`, { query }).data;
  return html`
    ${source && html`<${Card} title="Job file"><pre class="job-text" tabindex="0">${source.Source}</pre><//>`}
    <${Card} title="As stored"><pre class="job-text" tabindex="0">${JSON.stringify(job, null, 2)}</pre><//>`;
}
