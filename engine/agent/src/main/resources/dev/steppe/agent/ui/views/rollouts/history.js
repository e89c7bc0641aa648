// When a region had which status. A region stores only some of these times; the page adds those that it witnesses.
import { path } from '../../frame/api.js';
import { useRead } from '../../frame/live.js';
import { useEffect } from '../../frame/preact.js';
import { hasEnded } from './model.js';

/** The changes `{ status, atMs }` that this tab has seen, by rollout and region. */
const witnessed = new Map();
/** The time of one change varies this much between responses. */
const JITTER_MS = 1_500;

/** The deployment of the rollout in the part's region, and when it started there. Either may be undefined. */
export function useRegionalDetails(rollout, part) {
  const options = { query: { namespace: rollout.Namespace, region: part.Region }, source: 'remote' };
  const isReadable = part.Status !== '' && !part.isAway;
  const deployments = useRead(isReadable ? path`/v1/job/${rollout.JobID}/deployments` : null, options);
  const [deployment] = (deployments.data ?? [])
    .filter((candidate) => candidate.IsMultiregion && candidate.JobVersion === rollout.JobVersion)
    .sort((a, b) => b.CreateIndex - a.CreateIndex);
  // The entry that starts a region also creates the first evaluation of its deployment.
  const evaluations = useRead(isReadable ? path`/v1/job/${rollout.JobID}/evaluations` : null, options);
  const times = (evaluations.data ?? [])
    .filter((evaluation) => evaluation.DeploymentID === deployment?.ID && evaluation.TriggeredBy === 'job-register')
    .map((evaluation) => evaluation.CreateTime / 1e6);
  useEffect(deployments.refresh, [rollout.ID, part.Status, part.Healthy, part.WaitsFor]);
  useEffect(evaluations.refresh, [rollout.ID, part.Status]);
  return { deployment, startedAtMs: times.length > 0 ? Math.min(...times) : undefined };
}

/** All changes that are known of the part's region, oldest first. */
export function changesOf(rollout, part, readAtMs, { deployment, startedAtMs }) {
  let changes = witness(`${rollout.ID} ${part.Region}`, part, readAtMs);
  // Without the time of its start, a region would seem to have been pending while it ran.
  if (startedAtMs || part.JobVersion < rollout.JobVersion) {
    changes = withStored(changes, 'pending', deployment && deployment.CreateTime / 1e6);
  }
  changes = withStored(changes, 'running', startedAtMs);
  if (deployment?.Status === part.Status) {
    // The status is at least as old as the deployment's last change, and an end is that change.
    const estimateMs = hasEnded(part) ? Infinity : changes.at(-1).atMs;
    changes = changes.with(-1, { ...changes.at(-1), atMs: Math.min(estimateMs, deployment.ModifyTime / 1e6) });
  }
  // Estimates and stored times come from different clocks, which must not change the order.
  const times = changes.map((change) => change.atMs);
  return changes.map(({ status }, index) => ({ status, atMs: Math.min(...times.slice(index)) }));
}

/** Records the part's status, and returns the changes that this tab has seen. */
function witness(key, part, readAtMs) {
  if (!witnessed.has(key)) witnessed.set(key, []);
  const seen = witnessed.get(key);
  if (part.Status === '') return seen;
  if (part.Status !== seen.at(-1)?.status) {
    const atMs = readAtMs - Math.max(0, part.SinceMs);
    // A pause of a waiting region does not restart the time of its status.
    const isOfEarlierStatus = seen.length > 0 && atMs < seen.at(-1).seenAtMs - JITTER_MS;
    seen.push({ status: part.Status, atMs: isOfEarlierStatus ? readAtMs - part.AgeMs : atMs });
  }
  seen.at(-1).seenAtMs = readAtMs - part.AgeMs;
  return seen;
}

/** Corrects the first change to `status`, or adds it: pending comes first, and running after it. */
function withStored(changes, status, atMs) {
  if (!atMs) return changes;
  const index = changes.findIndex((change) => change.status === status);
  if (index >= 0) return changes.with(index, { status, atMs });
  const place = status === 'pending' ? 0 : changes.findLastIndex((change) => change.status === 'pending') + 1;
  return changes.toSpliced(place, 0, { status, atMs });
}
