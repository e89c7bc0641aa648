import { Overview } from './overview.js';

export const routes = [{ path: '', section: 'overview', view: Overview }];
export const styles = ['views/overview/overview.css'];
