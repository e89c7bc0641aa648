// The versions of a job that the region keeps, each with its difference from the one before.
import { html } from '../../frame/preact.js';
import { path } from '../../frame/api.js';
import { Card, Loaded } from '../../frame/components.js';
import { useRead } from '../../frame/live.js';
import { Diff } from './diff.js';
import { When, ofJob } from './parts.js';

/** No event of the job tells that a version has become stable. */
const REFRESH_MS = 10_000;

export function JobVersions({ job }) {
  const read = useRead(path`/v1/job/${job.ID}/versions`, {
    ...ofJob(job, 'Job'),
    query: { namespace: job.Namespace, diffs: true },
    everyMs: REFRESH_MS,
  });
  return html`
    <${Loaded} read=${read}>${({ Versions: versions, Diffs: diffs }) => versions.map((version, at) => html`
      <${Version} key=${version.Version} version=${version} diff=${diffs[at]} isNewest=${at === 0} />`)}
    <//>`;
}

function Version({ version, diff, isNewest }) {
  const tags = [isNewest && 'current', version.Stable && 'stable', version.Stop && 'stopped', version.VersionTag?.Name];
  const notes = html`
    ${tags.filter(Boolean).map((tag) => html`<span class="tag">${tag}</span>`)}
    <span class="muted small"><${When} nanos=${version.SubmitTime} /></span>`;
  return html`
    <${Card} title="Version ${version.Version}" actions=${notes}>
      ${diff ? html`<${Diff} diff=${diff} />` : html`<p class="muted">No earlier version is kept.</p>`}
    <//>`;
}
