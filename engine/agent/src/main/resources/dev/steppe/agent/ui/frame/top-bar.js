// The bar above every view: the sections, the region and the namespace, the freshness, the user.
import { agent } from '../agent.js';
import { FreshnessBadge } from './freshness.js';
import { useRead } from './live.js';
import { html } from './preact.js';
import { href, navigate } from './router.js';
import { can } from './session.js';
import { ThemeSwitch } from './theme.js';

const LIST = { everyMs: 60_000, isAside: true };

const hasVariables = () => can('variables');

const SECTIONS = [
  { name: 'overview', label: 'Overview', segments: [], hasNamespaces: true, isShown: () => true },
  { name: 'rollouts', label: 'Rollouts', segments: ['rollouts'], hasNamespaces: true, isShown: () => can('read-job') },
  { name: 'jobs', label: 'Jobs', segments: ['jobs'], hasNamespaces: true, isShown: () => can('list-jobs') },
  { name: 'variables', label: 'Variables', segments: ['variables'], hasNamespaces: true, isShown: hasVariables },
  { name: 'fleet', label: 'Fleet', segments: ['clients'], isShown: () => can('node:read') },
  { name: 'servers', label: 'Servers', segments: ['servers'], isShown: () => true },
];

/** `isAdmitted`: whether the user may see any view. */
export function TopBar({ session, isAdmitted, sectionName, namespace }) {
  const section = SECTIONS.find(({ name }) => name === sectionName) ?? SECTIONS[0];
  const hasRegions = isAdmitted || session.region !== agent.region;
  return html`
    <header class="top-bar">
      <a class="brand" href=${href([])}><img src="/ui/style/icon.svg" alt="" />Steppe</a>
      ${agent.label && html`<span class="tag agent-label">${agent.label}</span>`}
      <nav class="sections" aria-label="Sections">
        ${isAdmitted && SECTIONS.filter(({ isShown }) => isShown()).map(({ name, label, segments }) => html`
          <a href=${href(segments)} aria-current=${name === sectionName ? 'page' : null}>${label}</a>`)}
      </nav>
      <div class="scope">
        ${hasRegions && html`<${RegionPicker} section=${section} region=${session.region} />`}
        ${isAdmitted && section.hasNamespaces && html`<${NamespacePicker} section=${section} namespace=${namespace} />`}
      </div>
      <div class="tools">
        ${isAdmitted && html`<${FreshnessBadge} />`}
        <${ThemeSwitch} />
        ${session.status === 'signed-in' && html`
          <a class="user" href=${href(['sign-in'])}>${session.token.Name || 'Token'}</a>`}
        ${session.status === 'anonymous' && isAdmitted && html`<a href=${href(['sign-in'])}>Sign in</a>`}
      </div>
    </header>`;
}

/** The agent's own region lists the others, so the user can leave a region that is away. */
function RegionPicker({ section, region }) {
  const { data = [agent.region] } = useRead('/v1/regions', { query: { region: '' }, ...LIST });
  const choose = (chosen) => navigate(href(section.segments, { region: chosen }));
  return html`<${Picker} label="Region" names=${data} current=${region} onChoose=${choose} />`;
}

function NamespacePicker({ section, namespace }) {
  const { data = [] } = useRead('/v1/namespaces', LIST);
  const names = ['*', ...data.map(({ Name }) => Name)];
  const choose = (chosen) => navigate(href(section.segments, { namespace: chosen }));
  return html`<${Picker} label="Namespace" names=${names} current=${namespace} onChoose=${choose} />`;
}

function Picker({ label, names, current, onChoose }) {
  return html`
    <label class="picker">
      <span class="muted small">${label}</span>
      <select value=${current} onChange=${(event) => onChoose(event.target.value)}>
        ${[...new Set([...names, current])].map((name) => html`
          <option key=${name} value=${name}>${name === '*' ? 'all' : name}</option>`)}
      </select>
    </label>`;
}
