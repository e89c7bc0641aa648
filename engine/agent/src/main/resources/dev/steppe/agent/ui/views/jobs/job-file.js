// The requests behind the editor: from the text of a job file to its plan and its submission.
import { exchange, path, request, urlOf } from '../../frame/api.js';
import { can } from '../../frame/session.js';

export const NO_FILE = { text: '', variables: '', values: [] };

export const regionsOf = (job) => job.Multiregion?.Regions?.map((region) => region.Name) ?? [];

/** The agent decides the same way: by the first character behind blanks and comments. */
function isJson(text) {
  const [first] = text.replace(/\/\*[^]*?(\*\/|$)|(#|\/\/).*/g, '').trimStart();
  return first === '{';
}

const linesOf = (text) => (text ?? '').split('\n').filter((line) => line.trim());

/** The messages in `text`; one about the job file has its `line`. */
export function messagesOf(text) {
  return linesOf(text).map((message) => {
    const [, rest, line] = /^JobHCL: (.*) \(line (\d+),? column \d+\)$/.exec(message) ?? [];
    return line ? { line: Number(line), text: rest } : { text: message.replace(/^JobHCL: /, '') };
  });
}

/** A number keeps its digits, which a double may not, if the browser can do that. */
const parseExactly = (text) => JSON.parse(text, (key, value, context) =>
  (typeof value === 'number' && context && String(value) !== context.source ? JSON.rawJSON(context.source) : value));

async function requestExactly(method, url, query, body) {
  return parseExactly((await exchange(method, urlOf(url, query), { body })).text);
}

/** The values of one kind, by name. */
const valuesOf = (file, kind, prefix = '') => Object.fromEntries(
  file.values.filter((row) => row.kind === kind && row.name).map(({ name, value }) => [prefix + name, value]));

function parse(file, namespace) {
  if (isJson(file.text) && !can('parse-job', namespace) && !can('register-job', namespace)) {
    const document = parseExactly(file.text.trim());
    return document.Job ?? document;
  }
  return requestExactly('PUT', '/v1/jobs/parse', { namespace }, {
    JobHCL: file.text,
    Variables: file.variables,
    VariableFlags: valuesOf(file, 'flag'),
    Environment: valuesOf(file, 'environment', 'NOMAD_VAR_'),
    Files: valuesOf(file, 'file'),
  });
}

function requireSame(setting, ofFile, ofJob) {
  if (ofFile !== ofJob) {
    throw new Error(`The file names ${setting} ${ofFile}, but the job that you edit is in ${ofJob}. `
      + `Change the file's ${setting}, or paste the file into Run a job.`);
  }
}

/**
 * Parses and validates `file`, or throws its errors. The file's own namespace and region take precedence over the
 * page's, as they do for the commands. If `page.isEdit`, they must be the page's.
 */
export async function check(file, page) {
  const job = await parse(file, page.namespace);
  const regions = regionsOf(job);
  const named = job.Region && job.Region !== 'global' ? job.Region : page.region;
  const region = regions.length === 0 || regions.includes(named) ? named : regions[0];
  const query = { namespace: job.Namespace || page.namespace, region };
  if (page.isEdit) {
    requireSame('namespace', query.namespace, page.namespace);
    if (regions.length === 0) requireSame('region', region, page.region);
  }
  const validation = await request('PUT', '/v1/validate/job', { query, body: { Job: job } });
  if (validation.Error) {
    throw new Error(validation.Error);
  }
  return { file, job, id: job.ID || job.Name, query, warnings: linesOf(validation.Warnings) };
}

/** The plan of a checked job in each of its regions. */
export function plan({ job, id, query }) {
  const body = { Job: job, Diff: true, Explain: true };
  const regions = regionsOf(job);
  return Promise.all((regions.length > 0 ? regions : [query.region]).map((region) =>
    request('PUT', path`/v1/job/${id}/plan`, { query: { ...query, region }, body }).then(
      (result) => ({ ...result, region }),
      (error) => Promise.reject(new Error(`Region ${region}: ${error.message}`)))));
}

/** Submits a checked job, on condition that it is still as `plans` found it. */
export function run({ file, job, query }, plans) {
  const condition = regionsOf(job).length > 0
    ? { CheckIndexes: Object.fromEntries(plans.map(({ region, CheckIndex }) => [region, CheckIndex])) }
    : { EnforceIndex: true, JobModifyIndex: plans[0].JobModifyIndex };
  const flags = { ...valuesOf(file, 'environment'), ...valuesOf(file, 'flag') };
  const source = isJson(file.text)
    ? { Source: file.text, Format: 'json' }
    : { Source: file.text, Format: 'hcl2', Variables: file.variables, VariableFlags: flags };
  return request('PUT', '/v1/jobs', { query, body: { Job: job, Submission: source, ...condition } });
}

/** The file of a stored job; the job itself if its file is not kept, or `asJson`. */
export async function load(id, page, asJson) {
  const query = { namespace: page.namespace };
  const source = !asJson && await request('GET', path`/v1/job/${id}/submission`, { query })
    .catch((error) => (error.status === 404 ? null : Promise.reject(error)));
  if (!source) {
    const job = await requestExactly('GET', path`/v1/job/${id}`, query);
    return { ...NO_FILE, text: JSON.stringify({ ...job, Stop: false }, null, 2) };
  }
  const values = Object.entries(source.VariableFlags ?? {}).map(([name, value]) => ({ kind: 'flag', name, value }));
  const file = { text: source.Source, variables: source.Variables, values };
  return isJson(file.text) ? { ...NO_FILE, text: file.text } : withOrigins(file, page);
}

/**
 * The nomad command stores the values of NOMAD_VAR_ among those of -var, although they may be undeclared, and yield to
 * variable files. A value counts as one of the environment if the file then differs less from the stored job.
 */
async function withOrigins(stored, page) {
  const moved = (file, name) =>
    ({ ...file, values: file.values.map((row) => (row.name === name ? { ...row, kind: 'environment' } : row)) });
  const differences = (file) => check(file, page).then(plan)
    .then((plans) => JSON.stringify(plans.map(({ Diff }) => Diff)).split(/"Type":"(?!None)/).length, () => Infinity);
  const refusal = stored.values.length > 0 && await check(stored, page).then(() => '', (error) => error.message);
  let file = stored;
  for (const { name } of stored.values) {
    file = refusal.includes(`--var ${name}: `) ? moved(file, name) : file;
  }
  for (const { name } of file.values.filter((row) => row.kind === 'flag' && stored.variables.includes(row.name))) {
    const other = moved(file, name);
    file = await differences(other) < await differences(file) ? other : file;
  }
  return file;
}
