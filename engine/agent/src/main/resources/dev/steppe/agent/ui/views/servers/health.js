// Judges the log by its leader's metrics.
import { Notice, Status } from '../../frame/components.js';
import { bytes, duration, latency } from '../../frame/format.js';
import { html } from '../../frame/preact.js';

/** The default of the autopilot's LastContactThreshold. */
const SILENCE_MAX_S = 2;
const APPLY_LAG_MAX_S = 1;
/** Early collection leaves more of the budget free, as long as there are ended rows to collect. */
const HEADROOM_SHARE_MIN = 0.1;
/** A broadcast should take at most this part of the election timeout. */
export const BROADCAST_SHARE_MAX = 0.1;

const FAULTS = [
  ['steppe_raft_stopped', 'bad', 'The leader\'s log has stopped after a fault.'],
  ['steppe_raft_disk_full', 'bad', 'The leader\'s disk is full.'],
  ['steppe_raft_disk_short', 'wait', 'The leader\'s disk is short of space.'],
];

/** `{ name, isVoter, isSilent, silentS, lag, roundTripS, getsSnapshot }` for each follower. */
export function followersOf(scrape) {
  return scrape.all('steppe_raft_follower_voter').map(({ labels: { follower, region }, value }) => {
    const own = (name) => scrape.value(`steppe_raft_follower_${name}`, { follower });
    return {
      name: `server-${follower}.${region}`,
      isVoter: value === 1,
      isSilent: !(own('silent_seconds') <= SILENCE_MAX_S),
      silentS: own('silent_seconds'),
      lag: Math.max(0, scrape.value('steppe_raft_last_index') - own('match_index')),
      roundTripS: own('round_trip_seconds'),
      getsSnapshot: own('feeding') === 2,
    };
  });
}

/** `{ voterCount, heardCount, spareCount }`: the log outlives the loss of `spareCount` more voters. */
export function quorumOf(scrape) {
  const voters = followersOf(scrape).filter((follower) => follower.isVoter);
  const voterCount = voters.length + 1;
  const heardCount = voters.filter((follower) => !follower.isSilent).length + 1;
  return { voterCount, heardCount, spareCount: Math.max(0, heardCount - Math.floor(voterCount / 2) - 1) };
}

/** `{ tone, text }` for everything that needs attention. */
export function problemsOf(scrape) {
  const problems = FAULTS.filter(([name]) => scrape.value(name) === 1).map(([, tone, text]) => ({ tone, text }));
  const warn = (text) => problems.push({ tone: 'wait', text });
  for (const { name, silentS } of followersOf(scrape).filter((follower) => follower.isSilent)) {
    warn(`The leader has not heard from ${name}${silentS === undefined ? '' : ` for ${duration(silentS * 1_000)}`}.`);
  }
  const broadcastS = scrape.value('steppe_raft_broadcast_p999_seconds');
  if (broadcastS > BROADCAST_SHARE_MAX * scrape.value('steppe_raft_election_timeout_seconds')) {
    warn(`The slowest broadcasts take ${latency(broadcastS)}, over a tenth of the election timeout.`);
  }
  const applyLagS = scrape.value('steppe_raft_apply_lag_seconds');
  if (applyLagS > APPLY_LAG_MAX_S) warn(`The leader applies entries ${latency(applyLagS)} after their commit.`);
  const headroom = scrape.value('steppe_state_headroom_bytes');
  if (headroom < HEADROOM_SHARE_MIN * scrape.value('steppe_state_budget_bytes')) {
    warn(`The state has room for ${bytes(headroom)} of new work. Purge jobs, or give the servers a larger heap.`);
  }
  return problems;
}

/** One word for the read of `useLeaderScrapes`. */
export function LogStatus({ read: { data, error } }) {
  if (error?.kind === 'no-leader') return html`<${Status} tone="bad" label="no leader" />`;
  if (error) return html`<${Status} status="unknown" />`;
  if (!data) return null;
  const tones = problemsOf(data.at(-1)).map((problem) => problem.tone);
  if (tones.includes('bad')) return html`<${Status} status="unhealthy" />`;
  return tones.length > 0 ? html`<${Status} tone="wait" label="needs a look" />` : html`<${Status} status="healthy" />`;
}

export function LogProblems({ scrape }) {
  return problemsOf(scrape).map(({ tone, text }) => html`<${Notice} tone=${tone}>${text}<//>`);
}
