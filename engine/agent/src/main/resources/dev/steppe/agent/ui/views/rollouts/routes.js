import { RolloutList } from './list.js';
import { RolloutPage } from './rollout.js';

export const routes = [
  { path: 'rollouts', section: 'rollouts', view: RolloutList },
  { path: 'rollouts/:job', section: 'rollouts', view: RolloutPage },
];
export const styles = ['views/rollouts/rollouts.css'];
