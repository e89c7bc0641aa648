import { ServersPage } from './servers.js';

export const routes = [{ path: 'servers/:name?', section: 'servers', view: ServersPage }];
export const styles = ['views/servers/servers.css'];
