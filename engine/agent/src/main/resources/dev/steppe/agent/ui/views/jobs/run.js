// The run of a batch job: what it awaits, how far it has come, and how it has ended.
import { html } from '../../frame/preact.js';
import { path } from '../../frame/api.js';
import { Card, Facts, Status } from '../../frame/components.js';
import { count } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { jobHref } from '../../frame/router.js';
import { ofJob } from './parts.js';

const TONES = { succeeded: 'ok', failed: 'bad', drained: 'wait', canceled: 'bad', stopped: 'idle' };

export const runsToEnd = (job) => job.Type === 'batch' || job.Type === 'sysbatch';

export const isUnsuccessful = (run) => ['failed', 'drained', 'canceled'].includes(run?.Outcome);

/** Undefined unless `isWanted`, and the agent knows a run of the job. */
export function useRun(key, isWanted, everyMs) {
  const options = { ...ofJob(key, 'Job', 'Evaluation', 'Allocation'), everyMs };
  return useRead(isWanted ? path`/v1/job/${key.ID}/progress` : null, options).data;
}

export function Run({ run }) {
  const isOver = run.Outcome !== 'unfinished';
  const link = (id) => html`<a href=${jobHref(id, run.Namespace)}>${id}</a>`;
  const awaited = (kind) => {
    const ids = run.Awaited.filter((each) => each.Kind === kind).map((each) => each.JobID);
    return !isOver && ids.length > 0 && ids.map((id, at) => [at > 0 && ', ', link(id)]);
  };
  const unlistedCount = isOver ? 0 : run.AwaitedCount - run.Awaited.length;
  const work = ['Succeeded', 'Running', 'Waiting', 'Failed', 'Drained']
    .filter((field) => run[field] > 0)
    .map((field) => `${count(run[field])} ${field.toLowerCase()}`);
  return html`
    <${Card} title=${run.Gone ? 'Last run' : 'Run'}>
      <${Facts} facts=${[
        ['Outcome', isOver && html`<${Status} status=${run.Outcome} tone=${TONES[run.Outcome]} />`],
        ['Reason', run.Message],
        ['Canceled because of', run.FailedDependency && link(run.FailedDependency)],
        ['Awaits the success of', awaited('success')],
        ['Awaits the end of', awaited('end')],
        ['Also awaits', unlistedCount > 0 && `${count(unlistedCount)} more`],
        ['Work', work.join(', ') || 'none'],
      ]} />
    <//>`;
}
