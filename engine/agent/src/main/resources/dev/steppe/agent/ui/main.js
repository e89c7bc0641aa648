// Puts the page together: the frame, and the routes and styles of each family of views.
import { html, render } from './frame/preact.js';
import { startSession } from './frame/session.js';
import { Shell } from './frame/shell.js';
import * as fleet from './views/fleet/routes.js';
import * as jobs from './views/jobs/routes.js';
import * as overview from './views/overview/routes.js';
import * as rollouts from './views/rollouts/routes.js';
import * as servers from './views/servers/routes.js';
import * as variables from './views/variables/routes.js';

const families = [overview, rollouts, jobs, variables, fleet, servers];

function linkStyle(file) {
  return new Promise((resolve) => {
    const link = { rel: 'stylesheet', href: `/ui/${file}`, onload: resolve, onerror: resolve };
    document.head.append(Object.assign(document.createElement('link'), link));
  });
}

startSession();
await Promise.all(families.flatMap((family) => family.styles).map(linkStyle));
render(html`<${Shell} routes=${families.flatMap((family) => family.routes)} />`, document.getElementById('page'));
