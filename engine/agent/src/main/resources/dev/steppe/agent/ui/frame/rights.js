// What a token may do, derived from its policies. This only hides controls: the agent checks every request.

const PARTS_OF_SUBMIT_JOB = [
  'register-job', 'revert-job', 'deregister-job', 'purge-job', 'evaluate-job', 'plan-job', 'tag-job-version',
  'stable-job', 'fail-deployment', 'pause-deployment', 'promote-deployment', 'unblock-deployment',
  'cancel-deployment', 'set-alloc-health-deployment', 'gc-allocation', 'pause-allocation', 'force-periodic-job',
  'delete-service-registration',
];
const PARTS = new Map([['submit-job', PARTS_OF_SUBMIT_JOB], ['dispatch-job', ['force-periodic-job']]]);

export const ALL_RIGHTS = () => true;
export const NO_RIGHTS = () => false;

/**
 * The function `(capability, namespace)` for policies in the form of the API's `RulesJSON`. The capability `variables`
 * stands for any right to any variable.
 */
export function rightsOf(policies) {
  const grants = grantsOf(policies.flatMap((policy) => policy.Namespaces ?? []));
  return (capability, namespace = '*') => {
    const [block, level] = capability.split(':');
    if (level) {
      const levels = policies.map((policy) => policy[block[0].toUpperCase() + block.slice(1)]?.Policy);
      return !levels.includes('deny') && (levels.includes('write') || levels.includes(level));
    }
    const allows = (grant) => grant !== undefined && !grant.denies && grant.capabilities.has(capability);
    return namespace === '*' ? grants.some(allows) : allows(grants.find((grant) => matches(grant.label, namespace)));
  };
}

/** The sum of the blocks of each label, closest label first: names, then longer globs, then those that deny. */
function grantsOf(blocks) {
  const grants = [...new Set(blocks.map((block) => block.Name))].map((label) => {
    const listed = blocks.filter((block) => block.Name === label).flatMap((block) => block.Capabilities ?? []);
    const capabilities = new Set(listed.flatMap((capability) => [capability, ...(PARTS.get(capability) ?? [])]));
    const paths = blocks.filter((block) => block.Name === label).flatMap((block) => block.Variables?.Paths ?? []);
    if (paths.some((path) => !path.Capabilities.includes('deny'))) capabilities.add('variables');
    return { label, capabilities, denies: capabilities.has('deny') };
  });
  const isGlob = (grant) => grant.label.includes('*');
  const length = (grant) => grant.label.replaceAll('*', '').length;
  return grants.sort((a, b) => isGlob(a) - isGlob(b) || length(b) - length(a) || b.denies - a.denies);
}

function matches(glob, name) {
  const [first, ...others] = glob.split('*');
  if (others.length === 0) return glob === name;
  const last = others.pop();
  let offset = first.length;
  for (const literal of others) {
    const found = name.indexOf(literal, offset);
    if (found < 0) return false;
    offset = found + literal.length;
  }
  return name.startsWith(first) && name.endsWith(last) && offset <= name.length - last.length;
}
