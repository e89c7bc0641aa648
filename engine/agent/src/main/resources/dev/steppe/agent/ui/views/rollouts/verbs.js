// The buttons that steer a rollout. Each is offered only where it has an effect, and says what that is.
import { path, request } from '../../frame/api.js';
import { Action } from '../../frame/confirm.js';
import { list, plural } from '../../frame/format.js';
import { html } from '../../frame/preact.js';
import { can, isGlobal } from '../../frame/session.js';
import { isOpen, isOutside, namesOf } from './model.js';

const FAILURE_POLICIES = {
  fail_all: 'Its on_failure is fail_all, so every other region fails too.',
  fail_local: 'Its on_failure is fail_local, so the other regions go on, and then stay blocked.',
  '': 'Later regions fail too. Earlier regions keep the new version, and stay blocked.',
};

const isReleasable = ({ Status, Healthy, Desired }) =>
  ['blocked', 'unblocking'].includes(Status) || (Status === 'running' && Healthy >= Desired);

/**
 * `explain` gets the parts that the verb concerns, and `{ version, onFailure, isOfOneRegion }`. `send` gets the rollout
 * and those parts, and replaces the plain request.
 */
const VERBS = [
  {
    label: 'Hold',
    needs: 'pause-deployment',
    concerns: (part) => isOpen(part) && part.Status !== 'paused',
    explain: (parts) => [
      `Nothing is started, updated or released in ${namesOf(parts)} until you resume.`,
      'Allocations keep running. A paused region keeps its place, so no later region starts instead.',
    ],
  },
  {
    label: 'Resume',
    needs: 'pause-deployment',
    concerns: (part) => part.Status === 'paused',
    explain: (parts) => [`The rollout goes on in ${namesOf(parts)} from where it was paused.`],
  },
  {
    label: 'Release',
    needs: 'unblock-deployment',
    concerns: isReleasable,
    send: release,
    explain: (parts, { version }) => parts.map(({ Region, Status }) => (Status === 'running'
      ? `${Region} no longer waits for its bake time or an approval, and the next region may start.`
      : `${Region} succeeds with version ${version} now, whatever becomes of the other regions.`)),
  },
  {
    label: 'Retry',
    needs: 'register-job',
    isOfWhole: true,
    send: retry,
    concerns: (part) => part.Status === 'failed',
    explain: (parts, { version }) => [
      `Version ${version} is submitted again under a new number, and rolled out from the first region on.`,
      'Regions that already run it replace no allocation.',
    ],
  },
  {
    label: 'Defer',
    needs: 'register-job',
    isOfWhole: true,
    send: (rollout, away) => retry(rollout, away, { DeferredRegions: away.map((part) => part.Region) }),
    concerns: (part) => part.isAway && !isOutside(part) && part.Status !== 'successful',
    explain: (parts, { version }) => [
      `Version ${version} is submitted again under a new number, and rolled out without ${namesOf(parts)}.`,
      'A deferred region keeps serving, and catches up once the rollout has succeeded and it can be reached.',
    ],
  },
  {
    label: 'Abort',
    needs: 'fail-deployment',
    danger: true,
    concerns: isOpen,
    explain: (parts, { onFailure, isOfOneRegion }) => [
      `The rollout fails in ${namesOf(parts)}. This cannot be undone, but you can retry.`,
      'A region that has started returns to its stable version if the job has auto_revert. Otherwise its allocations '
        + 'stay as they are.',
      isOfOneRegion && (FAILURE_POLICIES[onFailure] ?? 'The job\'s on_failure decides about the other regions.'),
    ],
  },
];

const paragraphs = (texts) => texts.filter(Boolean).map((text) => html`<p>${text}</p>`);

/** The verbs for the whole rollout or, given `part`, for that region. */
export function Verbs({ rollout, part, onFailure }) {
  const { JobID: job, Namespace: namespace, JobVersion: version } = rollout;
  const offered = VERBS.filter((verb) => isGlobal() && can(verb.needs, namespace) && !(part && verb.isOfWhole));
  return offered.map(({ label, danger, concerns, explain, send }) => {
    const parts = (part ? [part] : rollout.Regions).filter(concerns);
    const where = part ? ` in ${part.Region}` : '';
    const action = () => (send ? send(rollout, parts) : steer(rollout, label.toLowerCase(), part?.Region));
    return parts.length > 0 && html`
      <${Action} key=${label} label=${label} name="${label}${where}" danger=${danger}
        title="${label} version ${version} of ${job}${where}?"
        body=${paragraphs(explain(parts, { version, onFailure, isOfOneRegion: Boolean(part) }))}
        action=${action} />`;
  });
}

/**
 * With the ID, the server refuses the verb if a newer rollout has begun since the dialog opened. A leader of release
 * 0.3.0 ignores the ID and its agents refuse the field, so the page also looks for itself.
 */
async function sendVerb({ JobID: job, Namespace: namespace, ID: id }, verb, body, query) {
  const newest = await request('GET', path`/v1/rollout/${job}`, { query: { namespace } });
  if (newest.ID !== id) {
    throw new Error(`Job ${job} now has rollout ${newest.ID} (version ${newest.JobVersion}), not ${id}. `
      + 'Nothing was changed: look at the newest rollout first.');
  }
  const send = (fields) =>
    request('PUT', path`/v1/rollout/${job}/${verb}`, { query: { namespace, ...query }, body: fields });
  const isUnknownField = (error) => error.status === 400
    && (error.message.includes('RolloutID') || error.message.includes('Wait'));
  return send({ ...body, RolloutID: id })
    .catch((error) => (isUnknownField(error) ? send({ ...body, Wait: undefined }) : Promise.reject(error)));
}

async function steer(rollout, verb, region, wait) {
  const result = await sendVerb(rollout, verb, { Region: region, Wait: wait });
  if (result.Problem) throw new Error(`Not all regions have followed: ${result.Problem}`);
}

/** Each request names its region and its wait, since both may have moved on since the dialog opened. */
async function release(rollout, parts) {
  const problems = [];
  for (const { Region: region, Status: status } of parts) {
    const wait = status === 'running' ? 'approval' : 'regions';
    await steer(rollout, 'release', region, wait).catch((error) => problems.push(`${region}: ${error.message}`));
  }
  if (problems.length > 0) throw new Error(problems.join('; '));
}

/** A region retries the newest rollout in which it had a part, and the page's region may have none in this one. */
function retry(rollout, failed, body = {}) {
  const { Region: region } = rollout.Regions.find((part) => part.Status !== '' && !isOutside(part) && !part.isAway)
    ?? failed[0];
  return sendVerb(rollout, 'retry', body, { region });
}

/** Canaries are promoted region by region. */
export function Promote({ deployment, region }) {
  const waiting = Object.entries(deployment.TaskGroups).filter(([, group]) => group.DesiredCanaries && !group.Promoted);
  const query = { namespace: deployment.Namespace, region };
  const isOffered = waiting.length > 0 && isGlobal() && can('promote-deployment', deployment.Namespace);
  const canaries = waiting.map(([name, group]) => `${plural(group.DesiredCanaries, 'canary', 'canaries')} of ${name}`);
  return isOffered && html`
    <${Action} label="Promote" name="Promote in ${region}" primary title="Promote the canaries in ${region}?"
      body=${paragraphs([
        `This accepts ${list(canaries)}. The other allocations in ${region} are then replaced with version `
          + `${deployment.JobVersion}. It is refused while a canary is not healthy.`,
      ])}
      action=${() => request('PUT', path`/v1/deployment/promote/${deployment.ID}`, { query, body: { All: true } })} />`;
}
