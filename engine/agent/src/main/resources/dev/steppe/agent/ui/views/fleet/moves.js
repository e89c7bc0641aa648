// Rebalancing: plans moves towards a goal, shows them, and sends exactly those moves.
import { request } from '../../frame/api.js';
import { Ago, Card, Empty, Loaded, Notice, Page, Status, Table } from '../../frame/components.js';
import { nowMs } from '../../frame/clock.js';
import { Action } from '../../frame/confirm.js';
import { count, plural, shortId } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { html, useMemo, useState } from '../../frame/preact.js';
import { href, jobHref } from '../../frame/router.js';
import { isManager } from '../../frame/session.js';
import { useFleet } from './fleet.js';

const PATH = '/v1/operator/rebalance';
const EVERY_MS = 1_000;
const ROWS_STEP = 100;
const GOALS = [
  ['even', 'Even out the nodes'],
  ['compact', 'Empty as many nodes as possible'],
  ['repair', 'Repair broken constraints'],
  ['room', 'Make room for a job'],
  ['custom', 'Only the weights below'],
];
/** The name of an amount is a measure too. */
const MEASURES = ['count', 'cpu', 'memory', 'disk', 'cpu,memory'];
const TONES = { waiting: 'wait', moving: 'busy', done: 'ok', failed: 'bad', skipped: 'idle' };

/** A weight that is no number stays text, so that the agent's refusal can quote it. */
const weightsOf = (text) => Object.fromEntries(text.trim().split(/[\s,]+/).map((pair) => {
  const [term, weight = ''] = pair.split('=');
  return [term, weight !== '' && Number.isFinite(Number(weight)) ? Number(weight) : weight];
}));
const PARSERS = {
  MaxMoves: Number, Threshold: Number, Seed: Number, Effort: Number,
  AllowOutages: Boolean, AllowWorse: Boolean, Weights: weightsOf,
};

export function MovesPage() {
  return html`
    <${Page} title="Rebalance" crumbs=${[['Fleet', href(['clients'])]]}
      subtitle="Moves running services to other nodes. Nothing moves until you run a plan.">
      ${isManager() ? html`<${Moves} />` : html`<${Notice}>Rebalancing needs a management token.<//>`}
    <//>`;
}

function Moves() {
  const fleet = useFleet().data;
  const nodes = useMemo(() => new Map(fleet?.map((node) => [node.id, node])), [fleet]);
  const [{ plan, error, isBusy }, setPlanning] = useState({});
  const makePlan = async (body) => {
    setPlanning({ isBusy: true });
    try {
      setPlanning({ plan: { ...(await request('PUT', `${PATH}/plan`, { body })), atMs: nowMs() } });
    } catch (refusal) {
      setPlanning({ error: refusal });
    }
  };
  const dropPlan = () => setPlanning({});
  return html`
    <${Card}><${GoalForm} isBusy=${isBusy} onPlan=${makePlan} onChange=${dropPlan} /><//>
    ${error && html`<${Notice} tone="bad"><span role="alert">${error.message}</span><//>`}
    ${plan && html`<${Plan} plan=${plan} nodes=${nodes} onStarted=${dropPlan} />`}
    <${Progress} nodes=${nodes} />`;
}

/** The fields are locked while a plan is made, so that a plan always belongs to the goal above it. */
function GoalForm({ isBusy, onPlan, onChange }) {
  const [goal, setGoal] = useState(GOALS[0][0]);
  const submit = (event) => {
    event.preventDefault();
    const given = [...new FormData(event.target)].filter(([, text]) => text !== '');
    onPlan(Object.fromEntries(given.map(([name, text]) => [name, (PARSERS[name] ?? String)(text)])));
  };
  const field = (label, name, attributes) => html`
    <label class="field" key=${name}>
      ${label}<input name=${name} required disabled=${isBusy} ...${attributes} />
    </label>`;
  const option = (label, name, attributes) => field(label, name, { required: false, ...attributes });
  return html`
    <form class="row moves-form" onSubmit=${submit} onInput=${onChange}>
      <label class="field">
        Goal
        <select name="Goal" disabled=${isBusy} onChange=${(event) => setGoal(event.target.value)}>
          ${GOALS.map(([name, label]) => html`<option value=${name}>${label}</option>`)}
        </select>
      </label>
      ${goal === 'even' && field('By', 'Measure', { list: 'measures', required: false, placeholder: 'count' })}
      ${goal === 'room' && [field('Job', 'JobID'), field('Namespace', 'Namespace', { defaultValue: 'default' })]}
      ${field('Moves at most', 'MaxMoves', { type: 'number', min: 1, max: 10_000, defaultValue: 100 })}
      <datalist id="measures">${MEASURES.map((name) => html`<option value=${name} />`)}</datalist>
      <button disabled=${isBusy}>${isBusy ? 'Planning…' : 'Plan'}</button>
      <details class="moves-options">
        <summary>Terms and limits</summary>
        <div class="row moves-form">
          ${option('Weights', 'Weights', { placeholder: 'overload:cpu:80=5 spreads=2', size: 36 })}
          ${option('Price of a node', 'Price', { placeholder: '${meta.price}' })}
          ${option('Least gain of a move', 'Threshold', { type: 'number', min: 0, step: 'any', placeholder: '0.01' })}
          ${option('Only node pool', 'NodePool')}
          ${option('Only namespace', 'OnlyNamespace')}
          ${option('Seed', 'Seed', { type: 'number', min: 0, placeholder: '0' })}
          ${option('Effort', 'Effort', { type: 'number', min: 1, max: 1_000, placeholder: '30' })}
          ${option('Allow outages', 'AllowOutages', { type: 'checkbox' })}
          ${option('Let other aims get worse', 'AllowWorse', { type: 'checkbox' })}
        </div>
      </details>
    </form>`;
}

const nodeLink = (nodes, id) => html`<a href=${href(['clients', id])}>${nodes.get(id)?.name ?? shortId(id)}</a>`;

const nameOf = (move) => `${move.JobID}.${move.TaskGroup}[${move.Index}]`;

const allocationLink = (move) => html`<a href=${jobHref(move.JobID, move.Namespace)}>${nameOf(move)}</a>`;

const moveColumns = (nodes) => [
  { title: 'Allocation', cell: allocationLink },
  { title: 'Namespace', optional: true, cell: (move) => move.Namespace },
  { title: 'From', cell: (move) => nodeLink(nodes, move.FromNodeID) },
  { title: 'To', cell: (move) => nodeLink(nodes, move.ToNodeID) },
];

function LongTable({ rows, columns }) {
  const [shownCount, setShownCount] = useState(ROWS_STEP);
  return html`
    <${Table} rows=${rows.slice(0, shownCount)} columns=${columns} />
    ${rows.length > shownCount && html`
      <${Empty}>
        <button type="button" onClick=${() => setShownCount(2 * shownCount)}>
          More (${count(rows.length - shownCount)} left)
        </button>
      <//>`}`;
}

function Plan({ plan, nodes, onStarted }) {
  const { Moves: moves, Summary: summary, Complete: isComplete, atMs } = plan;
  const heldBack = plan.Obstacles.filter((obstacle) => obstacle.Count > 0);
  const title = plural(moves.length, 'move');
  const body = { Moves: moves, Outages: plan.Outages, RoomFor: plan.RoomFor, KeptRoom: plan.KeptRoom };
  const run = () => request('PUT', PATH, { body }).then(onStarted);
  const keep = plan.KeptRoom && html`
    <${Action} label="Keep the room" primary title="Keep the room?" action=${run} done="The room is kept"
      body="What batch work frees is kept for the job, until the job runs or is stopped." />`;
  const action = moves.length === 0 ? keep : html`
    <${Action} label="Run" primary title="Run ${title}?" action=${run} done="The moves have begun" body=${html`
      <p>Each allocation is replaced on its target, at the pace of its migrate block. Where its job allows two at once,
        it stops only when its successor is healthy.</p>
      <p>The plan is refused if an allocation has left its node. A move that no longer fits is skipped.</p>`} />`;
  return html`
    <${Card} title="Plan: ${moves.length > 0 ? title : 'nothing to move'}" actions=${action} flush>
      <p class="moves-note">
        ${summary}. ${isComplete ? '' : 'The goal is not reached. '}
        <span class="muted">Planned <${Ago} ms=${atMs} />.</span>
      </p>
      ${plan.Outages.length > 0 && html`
        <${Notice} tone="bad">
          These moves leave a group without a serving allocation: ${plan.Outages.map(nameOf).join(', ')}.
        <//>`}
      ${heldBack.length > 0 && html`
        <ul class="moves-note">${heldBack.map((obstacle) => html`
          <li>
            ${plural(obstacle.Count, 'allocation')} held back (${obstacle.Examples.join(', ')}): ${obstacle.Reason}
          </li>`)}
        </ul>`}
      ${moves.length > 0 && html`<${LongTable} rows=${moves} columns=${moveColumns(nodes)} />`}
    <//>`;
}

const STATE_COLUMN = {
  title: 'State',
  cell: (move) => html`<${Status} status=${move.State} tone=${TONES[move.State]} /> ${move.Reason}`,
};

function Progress({ nodes }) {
  const read = useRead(PATH, { everyMs: EVERY_MS });
  const byState = Map.groupBy(read.data ?? [], (move) => move.State);
  const counts = [...byState].map(([state, { length }]) => `${count(length)} ${state}`).join(', ');
  const cancel = byState.has('waiting') && html`
    <${Action} label="Give up" danger title="Give up the moves that wait?" action=${() => request('DELETE', PATH)}
      body="Moves that have begun are completed. The other allocations stay where they are." />`;
  return html`
    <${Card} title="Latest moves${counts && `: ${counts}`}" actions=${cancel} flush>
      <${Loaded} read=${read}>${(moves) => (moves.length > 0
        ? html`<${LongTable} rows=${moves} columns=${[...moveColumns(nodes), STATE_COLUMN]} />`
        : html`<${Empty}>No plan has been run.<//>`)}
      <//>
    <//>`;
}
