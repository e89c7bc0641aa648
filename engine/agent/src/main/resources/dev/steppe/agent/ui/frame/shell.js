// The page around the views. It chooses the view for the address, once the user's rights are known.
import { Empty, Notice, Page } from './components.js';
import { Overlays } from './confirm.js';
import { FreshnessBanner } from './freshness.js';
import { html, useErrorBoundary, useLayoutEffect, useRef } from './preact.js';
import { Elsewhere } from './printed.js';
import { refreshAll } from './reads.js';
import { address, href, match } from './router.js';
import { can, session } from './session.js';
import { SignIn, signInRoutes } from './sign-in.js';
import { useStore } from './store.js';
import { TopBar } from './top-bar.js';

const READ_RIGHTS = ['list-jobs', 'read-job', 'variables', 'node:read', 'agent:read', 'operator:read'];

export function Shell({ routes }) {
  const { segments, query } = useStore(address);
  const user = useStore(session);
  const main = useRef();
  const found = match([...signInRoutes, ...routes], segments);
  const namespace = namespaceOf(found, query);
  const isAdmitted = ['open', 'signed-in'].includes(user.status) || READ_RIGHTS.some((right) => can(right));
  const accessor = user.token?.AccessorID;
  useLayoutEffect(refreshAll, [accessor]);
  useLayoutEffect(() => {
    // The link that led here is gone, and the keyboard's focus with it.
    if (document.activeElement === document.body && user.status !== 'loading') {
      main.current.focus({ preventScroll: true });
    }
  }, [found?.route]);

  let content;
  if (user.status === 'loading') {
    content = html`<p class="empty loading" aria-busy="true">Loading…</p>`;
  } else if (user.status === 'unreachable') {
    content = html`<${Notice} tone="bad">Region ${user.region} cannot be read: ${user.problem}. Trying again…<//>`;
  } else if (!isAdmitted) {
    content = html`<${SignIn} />`;
  } else if (!found) {
    content = html`<${Page} title="No such page"><${Empty}><a href=${href([])}>Go to the overview</a><//><//>`;
  } else {
    const props = { params: found.params, query, region: user.region, namespace };
    const key = JSON.stringify([found.route.path, user.region, namespace, accessor]);
    content = html`<${GuardedView} key=${key} view=${found.route.view} props=${props} />`;
  }
  return html`
    <button type="button" class="skip" onClick=${() => main.current.focus()}>Skip to the content</button>
    <${TopBar} session=${user} isAdmitted=${isAdmitted} sectionName=${found?.route.section} namespace=${namespace} />
    ${isAdmitted && html`<${FreshnessBanner} />`}
    <main ref=${main} tabindex="-1">
      ${isAdmitted && html`<${Elsewhere} key=${accessor} />`}
      ${content}
    </main>
    <${Overlays} />`;
}

/**
 * A token without rights in `default` starts with all the namespaces that it may read. So does the list of variables,
 * whose address the nomad command prints without the namespace.
 */
function namespaceOf(found, query) {
  const isAllowed = can('list-jobs', 'default') || can('read-job', 'default');
  const fallback = isAllowed && found?.route.section !== 'variables' ? 'default' : '*';
  const namespace = found?.namespace || query.namespace || fallback;
  return namespace === '*' && (found?.params.job ?? found?.params.variable) !== undefined ? 'default' : namespace;
}

function GuardedView({ view, props }) {
  const [error] = useErrorBoundary((thrown) => console.error(thrown));
  return error
    ? html`<${Notice} tone="bad">This view has failed: ${error.message}. Reload the page.<//>`
    : html`<${view} ...${props} />`;
}
