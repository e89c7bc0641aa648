package dev.steppe.feasible;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.state.NodePartitions;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The feasibility results that one planner caches, by requirements: jobs with equal requirements share them. Owned by
 * that planner.
 */
public final class FeasibilityMemo {
    /** The most lists of targets that have families of their own; further ones share those of computed classes. */
    private static final int TARGET_LISTS_MAX = 32;

    private final Map<Requirements, FamilyVerdictCache> byRequirements =
            new HashMap<>(); // look-up only, never iterated
    private final JobTemplateCache<FamilyVerdictCache> byTemplate = new JobTemplateCache<>();
    /** The families for each list of targets, the least recently used first. */
    private final Map<@Nullable List<String>, NodeFamilies> byTargets = new LinkedHashMap<>(16, 0.75f, true);

    private final NodePartitions partitions = new NodePartitions(target -> NodeTarget.of(target)::valueOn);
    private final HostVolumeNodes volumeNodes = new HostVolumeNodes();
    private final int setsMax;
    private final List<FeasibilityCheck> checks;
    private final List<NeighbourCheck> neighbourChecks;
    private @Nullable ConditionParser conditionParser;
    private @Nullable PlacementConstraints noConstraints; // shared by all groups that have none

    /**
     * Equal for groups that can run on the same nodes, volumes and distinct constraints aside. {@code owner} is empty
     * unless there are embedders' checks, which may read the whole job.
     */
    public record Requirements(GroupRequirements ofGroup, List<Object> owner) {}

    /** @param setsMax most sets of requirements to cache, 1 and up */
    public FeasibilityMemo(int setsMax) {
        this(setsMax, PluginChecks.installed());
    }

    /** A memo with these checks in place of the installed checks. */
    public FeasibilityMemo(int setsMax, PluginChecks checks) {
        this(setsMax, checks.all());
    }

    /** Caches at most {@code setsMax} (1 and up) sets of requirements; clears the cache when another one is needed. */
    FeasibilityMemo(int setsMax, List<FeasibilityCheck> checks) {
        this.setsMax = setsMax;
        this.checks = checks;
        neighbourChecks = PluginChecks.ofNeighbours(checks);
    }

    /** Feasibility of the nodes of {@code view} for {@code group} of this version. */
    public GroupFeasibility of(JobVersion version, TaskGroup group, StateView view) {
        return of(version.spec(), group, view);
    }

    /** Feasibility of the nodes of {@code view} for {@code group} of {@code job}. */
    public GroupFeasibility of(Job job, TaskGroup group, StateView view) {
        FamilyVerdictCache verdicts = verdictsOf(job, group, ConditionParser.in(view::follows));
        return new GroupFeasibility(view, partitions, volumeNodes, verdicts, constraintsOf(job, group, view));
    }

    /** Feasibility of the nodes of {@code view} for the members of a gang that are confined to some domains. */
    public GroupFeasibility of(Job job, TaskGroup group, StateView view, Confinement confinement) {
        FamilyVerdictCache verdicts = verdictsOf(job, group, ConditionParser.in(view::follows));
        PlacementConstraints own = new PlacementConstraints(job, group, neighbourChecks, confinement);
        own.use(new ProposedState(view), 0);
        return new GroupFeasibility(view, partitions, volumeNodes, verdicts, own);
    }

    /** The nodes of the view by their values of {@code attribute}. Costs what has changed since an earlier call. */
    public Domains domains(String attribute, StateView view) {
        return new Domains(attribute, partitions.by(List.of(attribute), view), view);
    }

    private PlacementConstraints constraintsOf(Job job, TaskGroup group, StateView view) {
        if (PlacementConstraints.matter(job, group) || !neighbourChecks.isEmpty()) {
            PlacementConstraints own = new PlacementConstraints(job, group, neighbourChecks, null);
            own.use(new ProposedState(view), 0);
            return own;
        }
        if (noConstraints == null) {
            noConstraints = new PlacementConstraints(job, group);
        }
        return noConstraints;
    }

    /** What decides which nodes can run {@code group} of {@code job}. */
    public Requirements requirements(Job job, TaskGroup group) {
        return new Requirements(GroupRequirements.of(job, group), checks.isEmpty() ? List.of() : List.of(job, group));
    }

    private FamilyVerdictCache verdictsOf(Job job, TaskGroup group, ConditionParser parser) {
        if (!parser.equals(conditionParser)) {
            clear();
            conditionParser = parser;
        }
        FamilyVerdictCache known = byTemplate.get(job, group);
        if (known != null) {
            return known;
        }
        Requirements requirements = requirements(job, group);
        known = byRequirements.get(requirements);
        if (known == null) {
            if (byRequirements.size() >= setsMax) {
                clear();
            }
            GroupConditions conditions = GroupConditions.of(job, group, parser, checks);
            known = new FamilyVerdictCache(conditions, familiesFor(conditions.sharedTargets()));
            byRequirements.put(requirements, known);
        }
        if (checks.isEmpty()) {
            byTemplate.put(job, group, known);
        }
        return known;
    }

    private NodeFamilies familiesFor(@Nullable List<String> targets) {
        boolean hasOwn = byTargets.size() < TARGET_LISTS_MAX || byTargets.containsKey(targets);
        return byTargets.computeIfAbsent(hasOwn ? targets : null, NodeFamilies::new);
    }

    /**
     * Forgets all jobs, and the registrations that {@code newest} no longer has; keeps what is known of its nodes.
     * Costs a pass over the nodes for each list of targets if any node has changed.
     */
    public void keepOnlyNodesOf(StateView newest) {
        clear();
        noConstraints = null;
        byTargets.values().removeIf(families -> !families.keepOnlyNodesOf(newest));
        while (byTargets.size() > TARGET_LISTS_MAX / 2) { // Leaves room for the lists of later jobs.
            byTargets.remove(byTargets.keySet().iterator().next());
        }
    }

    private void clear() {
        byRequirements.clear();
        byTemplate.clear();
    }

    /** Number of cached sets. */
    int setCount() {
        return byRequirements.size();
    }
}
