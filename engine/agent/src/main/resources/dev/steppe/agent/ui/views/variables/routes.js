import { VariableList, VariablePage } from './variables.js';

export const routes = [
  { path: 'variables/var/*variable', view: VariablePage },
  { path: 'variables/*', view: VariableList },
].map((route) => ({ ...route, section: 'variables' }));

export const styles = ['views/variables/variables.css'];
