// The page on which a job file is pasted, validated, planned, rehearsed and run.
import { html, useEffect, useRef, useState } from '../../frame/preact.js';
import { Card, Notice, Page } from '../../frame/components.js';
import { href } from '../../frame/router.js';
import { can, session } from '../../frame/session.js';
import { NO_FILE, check, load, messagesOf, plan } from './job-file.js';
import { Select } from './parts.js';
import { Plans } from './plan.js';
import { Rehearsal } from './rehearsal.js';

const KINDS = [['flag', '-var'], ['environment', 'NOMAD_VAR_'], ['file', 'file()']];

/** The last pasted file survives a visit to another view, but not a reload or another token: it may hold secrets. */
let draft = { file: NO_FILE };

function useFile(isPasted) {
  const owner = session.value.token?.AccessorID;
  const [file, setFile] = useState(isPasted && draft.owner === owner ? draft.file : NO_FILE);
  useEffect(() => {
    draft = isPasted ? { owner, file } : draft;
  }, [file]);
  return [file, setFile];
}

export function Editor({ query, region, namespace }) {
  const page = { region, namespace: namespace === '*' ? 'default' : namespace, isEdit: Boolean(query.job) };
  const [file, setFile] = useFile(!query.job);
  const [result, setResult] = useState({});
  const textarea = useRef();
  useEffect(() => {
    if (query.job) {
      load(query.job, page, query.as === 'json')
        .then(setFile, (error) => setResult({ file, errors: messagesOf(error.message) }));
    }
  }, [query.job, query.as]);

  const examine = (withPlans) => async () => {
    setResult({ file, isBusy: true });
    try {
      const checked = await check(file, page);
      setResult({ file, checked, plans: withPlans && await plan(checked) });
    } catch (error) {
      setResult({ file, errors: messagesOf(error.message) });
    }
  };
  // An edit outdates the result, so only the text that was planned can be run.
  const { isBusy, checked, plans, errors = [] } = result.file === file ? result : {};
  const isIdle = !isBusy && file.text.trim() !== '';
  return html`
    <${Page} title=${query.job ? `Edit ${query.job}` : 'Run a job'} crumbs=${[['Jobs', href(['jobs'])]]}
      actions=${query.job && !query.as && html`
        <a class="button" href=${href(['run'], { job: query.job, as: 'json' })}>Edit as JSON</a>`}
      subtitle="Region ${region} and namespace ${page.namespace}${query.job ? '' : ', unless the file names others'}">
      ${!can('plan-job', '*') ? html`<${Notice} tone="wait">This token may not plan jobs.<//>` : html`
        <${Card}>
          <div class="stack">
            <${Source} textarea=${textarea} text=${file.text} errors=${errors}
              onInput=${(text) => setFile({ ...file, text })} />
            <${Variables} text=${file.variables} onInput=${(variables) => setFile({ ...file, variables })} />
            <${Values} rows=${file.values} onChange=${(values) => setFile({ ...file, values })} />
            <div class="row">
              <button class=${plans ? '' : 'primary'} disabled=${!isIdle} onClick=${examine(true)}>Plan</button>
              <button disabled=${!isIdle} onClick=${examine(false)}>Validate</button>
              <span class="muted small">Neither changes anything.</span>
            </div>
            <div class="stack job-messages" role="status">
              ${errors.map((error) => html`<${Problem} error=${error} textarea=${textarea} />`)}
              ${checked?.warnings.map((warning) => html`<${Notice} tone="wait">${warning}<//>`)}
              ${checked && !plans && html`<${Notice} tone="ok">The job ${checked.id} is valid.<//>`}
            </div>
          </div>
        <//>`}
      ${plans && html`<${Plans} checked=${checked} plans=${plans} /><${Rehearsal} checked=${checked} />`}
    <//>`;
}

/** A text area with line numbers, in which the lines of errors are marked. */
function Source({ textarea, text, errors, onInput }) {
  const gutter = useRef();
  const numbers = text.split('\n')
    .map((line, at) => `${errors.some((error) => error.line === at + 1) ? '▶ ' : ''}${at + 1}`);
  return html`
    <div class="job-source mono">
      <div ref=${gutter} aria-hidden="true">${numbers.join('\n')}</div>
      <textarea ref=${textarea} aria-label="Job file" placeholder="Paste a job file, in HCL or JSON" wrap="off"
        spellcheck=${false} autocapitalize="off" value=${text} onInput=${(event) => onInput(event.target.value)}
        onScroll=${(event) => { gutter.current.scrollTop = event.target.scrollTop; }} />
    </div>`;
}

function Variables({ text, onInput }) {
  return html`
    <label class="job-variables">
      <span class="muted small">Variable files, in HCL or JSON; a later value wins</span>
      <textarea class="mono" name="variables" rows="2" placeholder='port = "8080"' spellcheck=${false}
        autocapitalize="off" value=${text} onInput=${(event) => onInput(event.target.value)} />
    </label>`;
}

/** What a command takes from its options, its environment and the files that the job reads. */
function Values({ rows, onChange }) {
  const line = (row, at) => {
    const set = (field, value) => onChange(rows.with(at, { ...row, [field]: value }));
    return html`
      <div class="job-value">
        <${Select} label="Kind" value=${row.kind} options=${KINDS} onChange=${(kind) => set('kind', kind)} />
        <input class="mono" aria-label="Name" placeholder="name" spellcheck=${false} autocapitalize="off"
          value=${row.name} onInput=${(event) => set('name', event.target.value)} />
        <textarea class="mono" aria-label="Value" placeholder="value" rows="1" spellcheck=${false}
          autocapitalize="off" value=${row.value} onInput=${(event) => set('value', event.target.value)} />
        <button onClick=${() => onChange(rows.toSpliced(at, 1))}>Remove</button>
      </div>`;
  };
  return html`
    ${rows.map(line)}
    <div class="row">
      <button onClick=${() => onChange([...rows, { kind: 'flag', name: '', value: '' }])}>Add a value</button>
      <span class="muted small">As with -var or NOMAD_VAR_, or the text of a file that the job reads.</span>
    </div>`;
}

function selectLine(textarea, number) {
  const lines = textarea.value.split('\n');
  const start = lines.slice(0, number - 1).reduce((offset, line) => offset + line.length + 1, 0);
  textarea.focus();
  textarea.setSelectionRange(start, start + (lines[number - 1]?.length ?? 0));
  textarea.scrollTop = number * parseFloat(getComputedStyle(textarea).lineHeight) - textarea.clientHeight / 2;
}

function Problem({ error: { line, text }, textarea }) {
  return html`
    <${Notice} tone="bad">
      <span>
        ${line && html`
          <button class="job-line" onClick=${() => selectLine(textarea.current, line)}>Line ${line}</button>`}
        ${text}
      </span>
    <//>`;
}
