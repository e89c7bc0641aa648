import { AllocationPage } from './allocation-page.js';
import { DeploymentPage } from './deployments.js';
import { Editor } from './editor.js';
import { EvaluationPage } from './evaluations.js';
import { JobList } from './job-list.js';
import { JobPage } from './job-page.js';

export const routes = [
  { path: 'jobs', view: JobList },
  { path: 'jobs/:job/*', view: JobPage },
  { path: 'run', view: Editor },
  { path: 'allocations/:id/*', view: AllocationPage },
  { path: 'deployments/:id', view: DeploymentPage },
  { path: 'evaluations', view: EvaluationPage },
].map((route) => ({ ...route, section: 'jobs' }));

export const styles = ['views/jobs/jobs.css'];
