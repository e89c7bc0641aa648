// What a submission would do in each region, and the button that submits it.
import { html, useEffect, useRef } from '../../frame/preact.js';
import { Card, Notice, Status } from '../../frame/components.js';
import { Action } from '../../frame/confirm.js';
import { count } from '../../frame/format.js';
import { href, navigate } from '../../frame/router.js';
import { can, isGlobal } from '../../frame/session.js';
import { Diff } from './diff.js';
import { regionsOf, run } from './job-file.js';
import { NextLaunch, sum } from './parts.js';
import { Unplaced } from './placement.js';

const EFFECTS = [
  ['Place', 'new'],
  ['Canary', 'as canaries'],
  ['DestructiveUpdate', 'replaced'],
  ['InPlaceUpdate', 'updated in place'],
  ['Migrate', 'migrated'],
  ['Stop', 'stopped'],
  ['Preemptions', 'of other jobs preempted'],
  ['Ignore', 'unchanged'],
];

const unplacedCount = (plans) => sum(plans.flatMap((plan) => plan.Unplaced), (group) => group.Allocations);

/** Such as `Allocations: 3 new, 2 replaced.` */
function effectsOf(plans) {
  const groups = plans.flatMap((plan) => Object.values(plan.Annotations.DesiredTGUpdates));
  const effects = EFFECTS
    .map(([field, words]) => [sum(groups, (group) => group[field]), words])
    .filter(([amount]) => amount > 0)
    .map(([amount, words]) => `${count(amount)} ${words}`);
  return effects.length > 0 ? `Allocations: ${effects.join(', ')}.` : 'No allocation changes.';
}

export function Plans({ checked, plans }) {
  const { id, query } = checked;
  const unplaced = unplacedCount(plans);
  const isRollout = regionsOf(checked.job).length > 0;
  const content = useRef();
  useEffect(() => {
    content.current.closest('.card').scrollIntoView({ block: 'nearest' });
  }, [plans]);
  const submit = async () => {
    await run(checked, plans);
    navigate(href([isRollout ? 'rollouts' : 'jobs', `${id}@${query.namespace}`], { region: query.region }));
  };
  const body = html`
    <p>${effectsOf(plans)}${unplaced > 0 && ` ${count(unplaced)} of them find no node for now.`}</p>
    <p>The job is submitted to namespace ${query.namespace} of ${plans.map((plan) => plan.region).join(', ')}.
      ${' '}It is refused if the job has changed since this plan.</p>`;
  const action = can('register-job', query.namespace) && (isGlobal() || !isRollout) && html`
    <${Action} label="Run" primary title="Run ${id}?" body=${body} verb="Run" action=${submit} done="Submitted" />`;
  return html`
    <${Card} title="Plan of ${id}" actions=${action}>
      <div class="stack" ref=${content}>
        ${plans.map((plan) => html`<${RegionPlan} key=${plan.region} plan=${plan} />`)}
      </div>
    <//>`;
}

function RegionPlan({ plan }) {
  const isNew = plan.Diff.Type === 'Added';
  const preempted = [...new Set(plan.Annotations.PreemptedAllocs.map((row) => row.JobID))];
  return html`
    <section class="stack job-plan">
      <div class="row">
        <h3>${plan.region}</h3>
        ${plan.Unplaced.length > 0
          ? html`<${Status} status="blocked" label="does not fit" />`
          : html`<${Status} status="successful" label="fits" />`}
        <span>${effectsOf([plan])}</span>
        ${plan.NextPeriodicLaunch && html`<span><${NextLaunch} time=${plan.NextPeriodicLaunch} /></span>`}
      </div>
      ${preempted.length > 0 && html`<${Notice} tone="wait">Preempts allocations of ${preempted.join(', ')}.<//>`}
      ${plan.Unplaced.length > 0 && html`<${Unplaced} groups=${plan.Unplaced} queue=${plan.Queue} />`}
      <details open=${!isNew}>
        <summary>${isNew ? 'The new job, with its defaults' : 'Changes'}</summary>
        <${Diff} diff=${plan.Diff} />
      </details>
    </section>`;
}
