// The difference between two versions of a job, nested like the job file.
import { html } from '../../frame/preact.js';
import { duration } from '../../frame/format.js';
import { NANOS_PER_MILLI } from './parts.js';

const MARKS = { Added: ['+', 'ok'], Deleted: ['−', 'bad'], Edited: ['~', 'busy'] };
const DURATION_ENDINGS = ['Deadline', 'Delay', 'Duration', 'Interval', 'Stagger', 'Time', 'Timeout'];

const changed = (parts) => (parts ?? []).filter((part) => part.Type !== 'None');

export function Diff({ diff }) {
  return diff.Type === 'None'
    ? html`<p class="muted">The specification is unchanged.</p>`
    : html`<div class="job-diff mono"><${Content} part=${diff} /></div>`;
}

function Content({ part }) {
  const blocks = (parts, keyword) => changed(parts).map((block) => html`
    <${Line} part=${block}><strong>${keyword ? `${keyword} "${block.Name}"` : block.Name}</strong><//>
    <div class="job-diff-block"><${Content} part=${block} /></div>`);
  return html`
    ${changed(part.Fields).map((field) => html`<${Line} part=${field}>${field.Name}: ${values(field)}<//>`)}
    ${blocks(part.Objects)}${blocks(part.TaskGroups, 'group')}${blocks(part.Tasks, 'task')}`;
}

function Line({ part, children }) {
  const [mark, tone] = MARKS[part.Type];
  return html`
    <div class="job-diff-line tone-${tone}">
      <span role="img" aria-label=${part.Type}>${mark}</span>
      <span>${children}${part.Annotations?.map((note) => html` <span class="tag">${note}</span>`)}</span>
    </div>`;
}

function values({ Type: type, Name: name, Old: before, New: after }) {
  const text = (value) => {
    const isDuration = DURATION_ENDINGS.some((ending) => name.endsWith(ending)) && Number(value) >= NANOS_PER_MILLI;
    return isDuration ? `${value} (${duration(value / NANOS_PER_MILLI)})` : value || '""';
  };
  return type === 'Edited'
    ? html`<del>${text(before)}</del> → <ins>${text(after)}</ins>`
    : text(type === 'Added' ? after : before);
}
