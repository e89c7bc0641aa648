// When a region had which status, as the region has stored it.
import { path } from '../../frame/api.js';
import { useRead } from '../../frame/live.js';
import { useEffect } from '../../frame/preact.js';
import { isOutside } from './model.js';

const RUNNING_EVERY_MS = 1_000;

/** The deployment of the rollout in the part's region; undefined until it is read. Its number may be higher. */
export function useDeployment(rollout, part) {
  const hasPart = part.Status !== '' && !isOutside(part) && !part.isAway;
  const read = useRead(hasPart ? path`/v1/job/${rollout.JobID}/deployments` : null, {
    query: { namespace: rollout.Namespace, region: part.Region },
    source: 'remote',
    everyMs: part.Status === 'running' ? RUNNING_EVERY_MS : undefined, // The part lacks the placed allocations.
  });
  useEffect(read.refresh, [rollout.ID, part.Status, part.Healthy, part.WaitsFor]);
  return (read.data ?? [])
    .filter((candidate) => candidate.IsMultiregion && candidate.JobVersion >= rollout.JobVersion)
    .sort((a, b) => b.CreateIndex - a.CreateIndex)[0];
}

/** `{ status, atMs }`, oldest first. A region below apply level 3 stores none. */
export const changesOf = (deployment) =>
  (deployment?.StatusHistory ?? []).map(({ Status, Time }) => ({ status: Status, atMs: Time / 1e6 }));
