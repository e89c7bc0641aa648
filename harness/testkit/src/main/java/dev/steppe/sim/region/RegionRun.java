package dev.steppe.sim.region;

import dev.steppe.check.InvariantViolated;
import dev.steppe.sim.Course;
import dev.steppe.sim.Trace;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One run, from empty logs to a release that serves everywhere. */
final class RegionRun implements SimRun {
    /** When the next event may happen: after a while, or before the one before it has had its effect. */
    private static final List<Long> EVENT_GAPS_MS = List.of(900L, 40L, 150L);

    private static final List<Long> NODE_GAPS_MS = List.of(1_100L, 10L, 400L);
    private static final int LOCAL_JOB_PERMILLE = 800;
    private static final long FIRST_RELEASE_MS = 60_000;

    private final Trace trace;
    private final RegionWorld world;
    private final SimOperator operator;
    private final long faultsMs;

    /**
     * A run that follows {@code course}.
     *
     * @param faultsMs simulated duration of the phase with faults
     * @param lines receives a line for each event; null for none
     */
    RegionRun(Course course, Rates rates, long faultsMs, @Nullable PrintWriter lines) {
        this(course, rates, faultsMs, lines, SimPlugin.OWN);
    }

    /** The same with another rollout watcher. */
    RegionRun(Course course, Rates rates, long faultsMs, @Nullable PrintWriter lines, SimPlugin plugin) {
        trace = new Trace(lines);
        this.faultsMs = faultsMs;
        course.calm(false);
        Setting setting = Setting.of(course);
        course.calm(true);
        world = new RegionWorld(course, rates, setting, trace, plugin, new RandomFleet());
        world.tell("all", setting.toString());
        operator = new SimOperator(world);
    }

    @Override
    public RegionWorld world() {
        return world;
    }

    @Override
    public Trace trace() {
        return trace;
    }

    @Override
    public void runPhases() {
        begin();
        world.course().calm(false);
        happen();
        troubleNodes(world.regions().get(world.regions().size() - 1));
        operator.submit(world.regions().get(0), world.setting().regions());
        world.run(faultsMs, () -> false);
        new RestPhase(world, operator).run();
    }

    /** Every region serves a first release. */
    private void begin() {
        for (SimRegion region : world.regions()) {
            region.start();
        }
        world.run(2_000, () -> false);
        operator.submit(world.regions().get(0), world.setting().regions());
        boolean isSuccessful = world.run(
                FIRST_RELEASE_MS,
                () -> world.checker().rollouts().stream()
                        .anyMatch(rollout ->
                                rollout.successful.size() == world.regions().size()));
        if (!isSuccessful) {
            throw new InvariantViolated("L1", "the first release did not succeed everywhere, though nothing failed");
        }
    }

    /**
     * Faults of nodes are confined to one region, so that they meet each other and the jobs that have rules on them.
     */
    private void troubleNodes(SimRegion region) {
        for (int index = 0; index < LocalJobs.COUNT; index++) {
            if (world.course().choose("local job", LOCAL_JOB_PERMILLE, 2) == 1) {
                operator.submitLocal(region, index);
            }
        }
        world.after(NODE_GAPS_MS.get(0), () -> happenToNode(region));
    }

    private void happenToNode(SimRegion region) {
        int nodeCount = region.nodes().size();
        int choice = world.course().choose("node event", world.rates().node(), 1 + NodeEvent.ALL.size() * nodeCount);
        if (choice > 0) {
            operator.happen(
                    NodeEvent.ALL.get((choice - 1) / nodeCount), region.nodes().get((choice - 1) % nodeCount));
        }
        int gap = choice == 0 ? 0 : world.course().choose("node gap", 300, NODE_GAPS_MS.size());
        world.after(NODE_GAPS_MS.get(gap), () -> happenToNode(region));
    }

    private void happen() {
        int regionCount = world.regions().size();
        int choice = world.course().choose("event", world.rates().fault(), 1 + SimEvent.ALL.size() * regionCount);
        if (choice > 0) {
            operator.happen(
                    SimEvent.ALL.get((choice - 1) / regionCount),
                    world.regions().get((choice - 1) % regionCount));
        }
        int gap = choice == 0 ? 0 : world.course().choose("gap", 400, EVENT_GAPS_MS.size());
        world.after(EVENT_GAPS_MS.get(gap), this::happen);
    }
}
