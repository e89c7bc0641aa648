// The newest rollout of one job, with a lane for each region.
import { path } from '../../frame/api.js';
import { Card, Loaded, Page, Status } from '../../frame/components.js';
import { plural } from '../../frame/format.js';
import { useNow, useRead } from '../../frame/live.js';
import { html, useState } from '../../frame/preact.js';
import { href, jobHref } from '../../frame/router.js';
import { changesOf } from './history.js';
import { Lane } from './lane.js';
import { isOpen, isOutside, summaryOf, useRollout } from './model.js';
import { Axis, spanOf } from './timeline.js';
import { Verbs } from './verbs.js';

const EVERY_MS = 1_000;

export function RolloutPage({ params: { job }, namespace }) {
  const read = useRollout(job, namespace, EVERY_MS, EVERY_MS);
  const rollout = read.data;
  const definition = useRead(rollout && path`/v1/job/${job}`, { query: { namespace }, topics: [`Job:${job}`] }).data;
  // This region may still run an older version, with another strategy.
  const strategy = definition?.Version === rollout?.JobVersion ? definition?.Multiregion?.Strategy : undefined;
  return html`
    <${Page} title=${job} crumbs=${[['Rollouts', href(['rollouts'])]]}
      badge=${rollout && html`<${Status} status=${summaryOf(rollout).status} />`}
      subtitle=${rollout && describe(rollout, strategy)}
      actions=${html`
        ${rollout && html`<${Verbs} rollout=${rollout} />`}
        <a class="button" href=${jobHref(job, namespace)}>Job</a>`}>
      <${Loaded} read=${read}>
        ${() => html`<${Lanes} key=${rollout.ID} read=${read} onFailure=${strategy?.OnFailure} />`}
      <//>
    <//>`;
}

function describe({ JobVersion: version, Regions: parts }, strategy) {
  const pace = strategy && `, ${strategy.MaxParallel > 0 ? `${strategy.MaxParallel} at a time` : 'all at once'}`;
  return `Version ${version} to ${plural(parts.filter((part) => !isOutside(part)).length, 'region')}${pace ?? ''}`;
}

function Lanes({ read: { data: rollout, readAtMs, error }, onFailure }) {
  const [deployments, setDeployments] = useState(new Map());
  const tickingMs = useNow();
  const nowMs = error ? readAtMs : Math.max(tickingMs, readAtMs);
  const parts = rollout.Regions;
  const changes = parts.map((part) => changesOf(deployments.get(part.Region)));
  const span = spanOf(changes, !parts.some(isOpen), nowMs);
  return html`
    <${Card} flush>
      <div class="lane lane-head">
        <p class="lane-summary" aria-live="polite">${summaryOf(rollout).text}</p>
        <${Axis} span=${span} />
      </div>
      <ol class="lanes">
        ${parts.map((part, index) => html`
          <${Lane} key=${part.Region} rollout=${rollout} part=${part} number=${index + 1} changes=${changes[index]}
            span=${span} nowMs=${nowMs} sinceReadMs=${nowMs - readAtMs} onFailure=${onFailure}
            onDeployment=${(deployment) => setDeployments((known) => new Map(known).set(part.Region, deployment))} />`)}
      </ol>
    <//>`;
}
