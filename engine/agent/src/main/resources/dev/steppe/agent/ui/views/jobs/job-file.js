// The requests behind the editor: from the text of a job file to its plan and its submission.
import { path, request } from '../../frame/api.js';

export const regionsOf = (job) => job.Multiregion?.Regions?.map((region) => region.Name) ?? [];

const isJson = (text) => text.trimStart().startsWith('{');
const linesOf = (text) => (text ?? '').split('\n').filter((line) => line.trim());

/** The messages in `text`; one about the job file has its `line`. */
export function messagesOf(text) {
  return linesOf(text).map((message) => {
    const [, rest, line] = /^JobHCL: (.*) \(line (\d+),? column \d+\)$/.exec(message) ?? [];
    return line ? { line: Number(line), text: rest } : { text: message.replace(/^JobHCL: /, '') };
  });
}

function parseJson(text) {
  try {
    const document = JSON.parse(text);
    return document.Job ?? document;
  } catch (error) {
    throw new Error(`JobHCL: ${error.message}`); // Browsers end it with line and column, as the agent does.
  }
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
  const body = { JobHCL: file.text, Variables: file.variables };
  const job = isJson(file.text)
    ? parseJson(file.text)
    : await request('PUT', '/v1/jobs/parse', { query: { namespace: page.namespace }, body });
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
  const source = isJson(file.text)
    ? { Source: file.text, Format: 'json' }
    : { Source: file.text, Format: 'hcl2', Variables: file.variables };
  return request('PUT', '/v1/jobs', { query, body: { Job: job, Submission: source, ...condition } });
}

/** The file of a stored job; the job itself if its file is not kept. */
export async function load(id, namespace) {
  const query = { namespace };
  try {
    const source = await request('GET', path`/v1/job/${id}/submission`, { query });
    const flags = Object.entries(source.VariableFlags ?? {})
      .map(([name, value]) => `${name} = ${JSON.stringify(value)}`);
    return { text: source.Source, variables: [source.Variables, ...flags].filter(Boolean).join('\n') };
  } catch (error) {
    if (error.status !== 404) {
      throw error;
    }
    return { text: JSON.stringify(await request('GET', path`/v1/job/${id}`, { query }), null, 2), variables: '' };
  }
}
