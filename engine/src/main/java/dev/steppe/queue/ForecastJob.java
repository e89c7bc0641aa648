package dev.steppe.queue;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.GroupUsage;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueuePosition;
import dev.steppe.feasible.Domains;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.NodeTarget;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Usage;
import dev.steppe.queue.ForecastFleet.Need;
import dev.steppe.queue.ForecastFleet.Opening;
import dev.steppe.queue.ForecastFleet.Run;
import dev.steppe.queue.ForecastFleet.Shape;
import dev.steppe.queue.QueueEntry.WaitingGroup;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A waiting job while a {@link StartForecast} plays the queue: what it still needs of nodes and accounts. */
final class ForecastJob {
    final QueueEntry entry;
    final List<Part> parts = new ArrayList<>(1);
    /** What its start depends on that the forecast does not cover, as the end of a sentence; null = nothing. */
    @Nullable
    String omission;

    private final StateView view;
    private @Nullable NodeTarget domain;
    private boolean requiresDomain;
    private QueuePosition position = QueuePosition.LAST;

    /** The waiting allocations of one group. */
    final class Part {
        final Shape shape;
        /** What one allocation takes from each of its accounts. */
        final Map<ForecastAccount, Usage> charges = new LinkedHashMap<>();

        int leftCount;
        private final long runMs;
        private final Usage usage;
        private final NamedAmounts limits;

        private Part(WaitingGroup waiting, Shape shape, ForecastFleet fleet) {
            this.shape = shape;
            TaskGroup group = waiting.group();
            leftCount = waiting.count();
            runMs = group.policies().maxRunDurationMs();
            limits = GroupAmounts.ofLimits(group, view.level());
            GroupUsage each = GroupUsage.of(group, view.config().in(view.pool(entry.job.nodePool())), view.level());
            int sample = shape.need.feasible().nextSetBit(0); // For the speed of cores, and the models of devices.
            usage = sample < 0 ? each.least() : each.on(view.nodeAt(sample).node());
            for (AccountId id : AccountId.of(entry.key().namespace(), limits, view)) {
                charges.put(fleet.account(id), id.partOf(usage, limits));
            }
        }

        /** How many allocations have to fit for any to start. */
        int neededCount() {
            return entry.job.isGang() ? leftCount : 1;
        }

        long endMs(long startMs) {
            if (!entry.job.type().runsToCompletion()) {
                return Ending.NEVER;
            }
            return runMs == 0 ? Ending.SOME_TIME : Ending.after(startMs, runMs);
        }

        Run runIn(Opening opening) {
            int count = opening.count();
            NodeAmounts amounts = shape.need.amounts().on(opening.ordinal(), view);
            return new Run(
                    entry.key(),
                    opening.ordinal(),
                    count,
                    endMs(opening.timeMs()),
                    amounts.times(count),
                    Held.NONE,
                    usage.times(count),
                    limits.times(count));
        }
    }

    /** Creates the jobs of one forecast, which share equal shapes. */
    static final class Reader {
        /** Reading a job takes about as long as this many steps. */
        private static final int JOB_STEPS = 50;

        private final StateView view;
        private final ForecastFleet fleet;
        private final FeasibilityMemo memo;
        private final boolean seesNeighbours;
        private final Map<FeasibilityMemo.Requirements, BitSet> feasible = new HashMap<>(); // look-up only
        private final Map<Need, Shape> shapes = new HashMap<>(); // look-up only

        Reader(StateView view, PluginChecks checks, ForecastFleet fleet) {
            this.view = view;
            this.fleet = fleet;
            memo = new FeasibilityMemo(StartForecast.JOBS_MAX, checks);
            seesNeighbours = checks.seeNeighbours();
        }

        /** Throws what a check of the embedder, or a stored constraint, throws. */
        ForecastJob read(QueueEntry entry) {
            ForecastJob read = new ForecastJob(entry, view);
            Job job = entry.job;
            boolean hasLive = view.cursorOfJob(job.key()).hasLive(row -> true);
            for (WaitingGroup waiting : entry.groups()) {
                TaskGroup group = waiting.group();
                boolean isDistinct = PlacementConstraints.isAboutSiblings(job, group);
                // A new gang is placed in one step, so equal gangs can share a shape.
                JobKey apartFrom = isDistinct && (hasLive || !job.isGang()) ? job.key() : null;
                NodeAmounts amounts = NodeAmounts.of(group);
                Need need = new Need(feasibleFor(job, group), amounts, isDistinct ? 1 : ForecastFleet.MANY, apartFrom);
                read.addPart(waiting, shapes.computeIfAbsent(need, fleet::shapeOf), fleet);
                if (!group.needs().volumes().isEmpty()) {
                    read.omission = "its volumes";
                } else if (PlacementConstraints.hasDistinctProperty(job, group)
                        || (isDistinct && job.groups().size() > 1)
                        || seesNeighbours) {
                    read.omission = "the nodes of other allocations";
                }
            }
            Topology topology = Domains.topologyOf(job, view);
            if (!topology.isNone() && !hasLive && read.parts.size() == 1) {
                read.domain = NodeTarget.of(topology.attribute());
                read.requiresDomain = topology.isRequired();
            } else if (topology.isRequired()) {
                read.omission = "its topology";
            }
            fleet.countSteps(JOB_STEPS);
            return read;
        }

        private BitSet feasibleFor(Job job, TaskGroup group) {
            return feasible.computeIfAbsent(memo.requirements(job, group), _ -> {
                GroupFeasibility feasibility = memo.of(job, group, view);
                BitSet nodes = new BitSet();
                for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
                    nodes.set(ordinal, view.nodeAt(ordinal).isReady() && feasibility.meetsRequirements(ordinal));
                }
                fleet.countSteps(view.nodeCount());
                return nodes;
            });
        }
    }

    private ForecastJob(QueueEntry entry, StateView view) {
        this.entry = entry;
        this.view = view;
    }

    private void addPart(WaitingGroup waiting, Shape shape, ForecastFleet fleet) {
        parts.add(new Part(waiting, shape, fleet));
    }

    /** Among the jobs of the present pass, shares aside. */
    QueuePosition position() {
        return position;
    }

    /** {@code rank} jobs come before it now. */
    void moveTo(int rank) {
        position = new QueuePosition(entry.priority(), rank);
    }

    /** About what one allocation adds to the share of its namespace. */
    NodeAmounts shareAmounts() {
        Part first = parts.get(0);
        return first.shape.need.amounts().withoutPorts().plus(NodeAmounts.ofLimits(first.limits));
    }

    /** The same for what it needs to make any progress. */
    NodeAmounts turnAmounts() {
        return shareAmounts().times(parts.get(0).neededCount());
    }

    boolean isGang() {
        return entry.job.isGang();
    }

    boolean isPlaced() {
        return parts.stream().allMatch(part -> part.leftCount == 0);
    }

    boolean hasAccounts() {
        return parts.stream().anyMatch(part -> !part.charges.isEmpty());
    }

    boolean hasTopology() {
        return domain != null;
    }

    /** The openings that its allocations may use together: those of each domain if it requires one; else all. */
    Collection<List<Opening>> choices(List<Opening> openings) {
        return requiresDomain ? byDomain(openings) : List.of(openings);
    }

    /** The openings of each value of its topology's attribute, in their order; none if it has no topology. */
    Collection<List<Opening>> byDomain(List<Opening> openings) {
        if (domain == null) {
            return List.of();
        }
        Map<String, List<Opening>> byValue = new LinkedHashMap<>();
        for (Opening opening : openings) {
            Node node = view.nodeAt(opening.ordinal()).node();
            String value = domain.valueOn(node);
            if (value != null) {
                byValue.computeIfAbsent(value, _ -> new ArrayList<>()).add(opening);
            }
        }
        return byValue.values();
    }

    /** The first openings with room for {@code count} allocations, or all if they have less. */
    static List<Opening> first(int count, List<Opening> openings) {
        List<Opening> taken = new ArrayList<>();
        int leftCount = count;
        for (int i = 0; leftCount > 0 && i < openings.size(); i++) {
            taken.add(openings.get(i).atMost(leftCount));
            leftCount -= openings.get(i).count();
        }
        return taken;
    }

    static long countOf(List<Opening> openings) {
        return openings.stream().mapToLong(Opening::count).sum();
    }
}
