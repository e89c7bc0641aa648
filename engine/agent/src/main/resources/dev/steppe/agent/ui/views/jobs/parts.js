// Small parts that the views of jobs and nodes share.
import { html } from '../../frame/preact.js';
import { Ago, Status } from '../../frame/components.js';
import { count, shortId } from '../../frame/format.js';
import { href, jobHref } from '../../frame/router.js';
import { can } from '../../frame/session.js';

export const PAGE_ROWS = 50;
export const NANOS_PER_MILLI = 1e6;

export const sum = (rows, amount) => rows.reduce((total, row) => total + amount(row), 0);

/** The query for reads of a job, and the topics of its events. */
export const ofJob = (job, ...topics) => ({
  query: { namespace: job.Namespace },
  topics: topics.map((topic) => `${topic}:${job.ID}`),
});

/** The way from the list of jobs to a row's job. */
export const crumbsOf = (row) => [['Jobs', href(['jobs'])], [row.JobID, jobHref(row.JobID, row.Namespace)]];

export const evaluationHref = (id) => href(['evaluations'], { currentEval: id });

export const IdLink = ({ id, to }) => html`<a class="mono id" href=${to}>${shortId(id)}</a>`;

export const When = ({ nanos }) => nanos > 0 && html`<${Ago} ms=${nanos / NANOS_PER_MILLI} />`;

export function NodeLink({ id, name }) {
  const label = name || shortId(id);
  return can('node:read') ? html`<a href=${href(['clients', id])}>${label}</a>` : label;
}

/** The tone of each condition of a job. */
export const CONDITIONS = {
  failed: 'bad', degraded: 'wait', waiting: 'idle', running: 'busy', complete: 'ok', stopped: 'idle',
};

export const isParent = (job) => Boolean(job.Periodic || (job.ParameterizedJob && !job.Dispatched));

export const isFaulty = (job) => job.Condition === 'failed' || job.Condition === 'degraded';

export function JobStatus({ job: { Condition: condition } }) {
  const shape = { degraded: 'warning', waiting: 'wait', stopped: 'stopped' }[condition];
  return html`<${Status} status=${condition} tone=${CONDITIONS[condition]} shape=${shape} />`;
}

export function NextLaunch({ time }) {
  const ms = Date.parse(time);
  const text = new Date(ms).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'long' });
  return html`Next launch: <time datetime=${time}>${text}</time>`;
}

const SEGMENTS = [
  ['Running', 'running', 'busy'],
  ['Starting', 'starting', 'idle'],
  ['Queued', 'unplaced', 'wait'],
  ['Unknown', 'unknown', 'wait'],
  ['Failed', 'failed', 'bad'],
  ['Lost', 'lost', 'bad'],
  ['Complete', 'complete', 'ok'],
];

/** The allocations of some groups of a job's summary. Ended allocations enter the bar only if none is left. */
export function Progress({ groups }) {
  const segments = SEGMENTS
    .map(([field, word, tone]) => ({ word, tone, amount: sum(groups, (group) => group[field]) }))
    .filter((segment) => segment.amount > 0);
  if (segments.length === 0) {
    return html`<span class="muted">none</span>`;
  }
  const live = segments.filter((segment) => segment.tone !== 'bad' && segment.tone !== 'ok');
  return html`
    <div class="job-progress">
      <div class="job-bar" aria-hidden="true">
        ${(live.length > 0 ? live : segments).map(({ tone, amount }) => html`
          <span class="tone-${tone}" style=${{ flexGrow: amount }} />`)}
      </div>
      <span class="small">${segments.map(({ word, amount }) => `${count(amount)} ${word}`).join(', ')}</span>
    </div>`;
}

/** Links to the pages of a list. `hrefOf` gets a page's token, which is empty for the first page. */
export function Pager({ page, nextToken, hrefOf }) {
  return (page || nextToken) && html`
    <nav class="row job-pager" aria-label="Pages">
      ${page && html`<a class="button" href=${hrefOf('')}>First page</a>`}
      ${nextToken && html`<a class="button" href=${hrefOf(nextToken)}>Next page</a>`}
    </nav>`;
}

/** `options`: pairs of value and label. */
export function Select({ label, value, options, onChange }) {
  return html`
    <select aria-label=${label} value=${value} onChange=${(event) => onChange(event.target.value)}>
      ${options.map(([option, text]) => html`<option value=${option}>${text}</option>`)}
    </select>`;
}
