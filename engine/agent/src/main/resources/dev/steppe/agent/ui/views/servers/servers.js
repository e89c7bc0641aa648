// Whether the region's log is healthy, and where placement spends its time.
import { Card, Loaded, Page, Stat } from '../../frame/components.js';
import { bytes, count, latency } from '../../frame/format.js';
import { html } from '../../frame/preact.js';
import { Backlog, Broadcast, Stages } from './charts.js';
import { LogProblems, LogStatus, quorumOf } from './health.js';
import { Members } from './members.js';
import { useLeaderScrapes } from './metrics.js';

export function ServersPage({ region }) {
  const read = useLeaderScrapes();
  return html`
    <${Page} title="Servers" badge=${html`<${LogStatus} read=${read} />`} subtitle="The log of region ${region}">
      <${Loaded} read=${read}>
        ${(scrapes) => html`<${LogProblems} scrape=${scrapes.at(-1)} /><${Card}><${Figures} scrapes=${scrapes} /><//>`}
      <//>
      <${Members} scrape=${read.error ? undefined : read.data?.at(-1)} />
      ${read.data && html`
        <div class="grid"><${Broadcast} scrape=${read.data.at(-1)} /><${Backlog} scrapes=${read.data} /></div>
        <${Stages} scrapes=${read.data} />`}
    <//>`;
}

export function Voters({ scrape }) {
  const { voterCount, heardCount, spareCount } = quorumOf(scrape);
  const note = spareCount === 0 ? 'none to spare' : `${spareCount} to spare`;
  return html`<${Stat} label="Voters" value="${heardCount} of ${voterCount}" note=${note} />`;
}

/** A leader of an earlier release has no budget. */
function Headroom({ scrape }) {
  const state = (name) => scrape.value(`steppe_state_${name}`);
  if (state('bytes') === undefined) return null;
  const note = `state: ${bytes(state('bytes'))} of ${bytes(state('budget_bytes'))}`;
  return html`<${Stat} label="Headroom" value=${bytes(state('headroom_bytes'))} note=${note} />`;
}

function Figures({ scrapes }) {
  const [scrape, previous] = [scrapes.at(-1), scrapes.at(-2)];
  const log = (name) => scrape.value(`steppe_raft_${name}`);
  const rate = (name) => {
    if (!previous) return '–';
    return count(Math.round((1_000 * (scrape.value(name) - previous.value(name))) / (scrape.atMs - previous.atMs)));
  };
  const oldest = log('apply_lag_seconds') > 0 ? `, the oldest ${latency(log('apply_lag_seconds'))}` : '';
  return html`
    <div class="stats figures">
      <${Voters} scrape=${scrape} />
      <${Stat} label="Term" value=${count(log('term'))} />
      <${Stat} label="Committed" value=${count(log('commit_index'))} note="entries" />
      <${Stat} label="Not yet applied" value=${count(log('apply_lag_entries'))} note="entries${oldest}" />
      <${Stat} label="Commits" value=${rate('steppe_raft_commit_index')} note="a second" />
      <${Stat} label="Placements" value=${rate('steppe_placements_total')} note="a second" />
      <${Headroom} scrape=${scrape} />
    </div>`;
}
