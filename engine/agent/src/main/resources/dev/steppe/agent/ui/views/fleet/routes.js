import { FleetPage } from './fleet-page.js';
import { MovesPage } from './moves.js';
import { NodePage } from './node-page.js';

export const routes = [
  { path: 'clients', section: 'fleet', view: FleetPage },
  { path: 'clients/:id/*', section: 'fleet', view: NodePage },
  { path: 'moves', section: 'fleet', view: MovesPage },
];

export const styles = ['views/fleet/fleet.css'];
