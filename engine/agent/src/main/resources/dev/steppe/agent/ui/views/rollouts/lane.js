// One region of a rollout.
import { Meter, Status, toneOf } from '../../frame/components.js';
import { count, duration } from '../../frame/format.js';
import { html, useEffect } from '../../frame/preact.js';
import { href } from '../../frame/router.js';
import { useDeployment } from './history.js';
import { hasEnded, isOutside, servingOf, statusOf } from './model.js';
import { Timeline } from './timeline.js';
import { Promote, Verbs } from './verbs.js';

const CELLS_MAX = 36;

/** `sinceReadMs` have passed since `part` was read. Reports the deployment of its region to `onDeployment`. */
export function Lane({ rollout, part, number, changes, span, nowMs, sinceReadMs, onFailure, onDeployment }) {
  const deployment = useDeployment(rollout, part);
  useEffect(() => {
    if (deployment) onDeployment(deployment);
  }, [deployment]);
  const jobUrl = href(['jobs', `${rollout.JobID}@${rollout.Namespace}`], { region: part.Region });
  const untilMs = part.isAway ? nowMs - sinceReadMs - part.AgeMs : nowMs;
  return html`
    <li class="lane tone-${toneOf(part.Status)} ${part.isAway ? 'away' : ''}" data-region=${part.Region}>
      <div class="lane-number" aria-hidden="true">${number}</div>
      <div class="lane-name">
        <h3><a href=${jobUrl}>${part.Region}</a></h3>
        <div class="row">
          <${Status} status=${statusOf(part)} />
        </div>
      </div>
      <div class="lane-health">
        <div class="small serving"><strong>${servingOf(part)}</strong></div>
        ${part.Status !== '' && !isOutside(part) && html`<${Progress} part=${part} deployment=${deployment} />`}
      </div>
      <div class="lane-time">
        ${deployment && !deployment.StatusHistory
          ? html`<div class="muted small">The region has stored no times for this rollout.</div>`
          : html`<${Timeline} changes=${changes} span=${span} untilMs=${untilMs} />`}
        <div class="spread">
          <${Explanation} part=${part} sinceReadMs=${sinceReadMs} />
          <div class="row lane-verbs">
            ${part.Status === 'running' && deployment && html`
              <${Promote} deployment=${deployment} region=${part.Region} />`}
            ${!part.isAway && html`<${Verbs} rollout=${rollout} part=${part} onFailure=${onFailure} />`}
          </div>
        </div>
      </div>
    </li>`;
}

/** A cell for each allocation of the rollout: full if healthy, crossed if unhealthy, outlined if placed. */
function Progress({ part: { Healthy: healthy, Desired: desired }, deployment }) {
  const sum = (field) => Object.values(deployment?.TaskGroups ?? {}).reduce((total, group) => total + group[field], 0);
  const [unhealthy, placed] = [sum('UnhealthyAllocs'), sum('PlacedAllocs')];
  const kindOf = (index) => {
    if (index < healthy) return 'healthy';
    if (index < healthy + unhealthy) return 'unhealthy';
    return index < placed ? 'placed' : '';
  };
  return html`
    ${desired > CELLS_MAX
      ? html`<${Meter} value=${healthy} max=${desired} tone="ok" label="Updated allocations" />`
      : html`
        <div class="cells" aria-hidden="true">
          ${Array.from({ length: desired }, (_, index) => html`<span class=${kindOf(index)} />`)}
        </div>`}
    <div class="muted small">
      ${count(healthy)} of ${count(desired)} updated${unhealthy ? `, ${count(unhealthy)} failed` : ''}
    </div>`;
}

function Explanation({ part, sinceReadMs }) {
  if (isOutside(part)) return html`<p>${part.WaitsFor ? `Waits for ${part.WaitsFor}.` : 'The job is stopped.'}</p>`;
  if (part.AgeMs < 0) return html`<p class="unreached">Not reached yet, so nothing is known of it.</p>`;
  if (part.isAway) {
    return html`<p class="unreached">Cannot be reached. Last read ${duration(part.AgeMs + sinceReadMs)} ago.</p>`;
  }
  if (hasEnded(part) || !part.WaitsFor) return html`<p class="muted sentence">${part.StatusDescription}</p>`;
  const isBaking = part.Status === 'running' && part.Healthy >= part.Desired;
  // A region of an older build counts from its last log entry, so its time is only an upper bound.
  const due = `${isBaking ? 'That ends' : 'Deadline'} within ${duration(part.DueMs - sinceReadMs)}.`;
  return html`<p>Waits for ${part.WaitsFor}. ${part.DueMs >= 0 && html`<span class="muted">${due}</span>`}</p>`;
}
