package dev.steppe.sim.region;

import dev.steppe.check.InvariantViolated;
import dev.steppe.sim.Course;
import dev.steppe.sim.Script;
import dev.steppe.sim.Trace;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One run, from empty logs to a release that serves everywhere. */
final class RegionRun implements SimRun {
    /** When the next event may happen: after a while, or before the one before it has had its effect. */
    private static final List<Long> EVENT_GAPS_MS = List.of(900L, 40L, 150L);

    private static final List<Long> NODE_GAPS_MS = List.of(1_100L, 10L, 400L);
    private static final int LOCAL_JOB_PERMILLE = 800;
    private static final long FIRST_RELEASE_MS = 60_000;
    private static final long APPROVE_EVERY_MS = 500;

    private final Trace trace;
    private final RegionWorld world;
    private final SimOperator operator;
    private final long faultsMs;
    private final Script script;

    /** The actions of this world. */
    sealed interface Action {
        record InRegion(String region, SimEvent event) implements Action {}

        record OnNode(String node, NodeEvent event) implements Action {}

        /** Submits a new version of one of the {@link LocalJobs} to the last region. */
        record SubmitLocal(int index) implements Action {
            public SubmitLocal {
                if (index < 0 || index >= LocalJobs.COUNT) {
                    throw new IllegalArgumentException("index must be from 0 to " + (LocalJobs.COUNT - 1));
                }
            }
        }
    }

    /**
     * A run that follows {@code course}.
     *
     * @param faultsMs simulated duration of the phase with faults
     * @param lines receives a line for each event; null for none
     */
    RegionRun(Setting setting, Course course, long faultsMs, @Nullable PrintWriter lines, SimPlugin plugin) {
        trace = new Trace(lines);
        this.faultsMs = faultsMs;
        // The watcher of someone else need not take the commands that approve.
        Setting played = plugin.isOwn() ? setting : setting.withoutApproval();
        world = new RegionWorld(course, Rates.of(course), played, trace, plugin, new RandomFleet());
        world.tell("all", played.toString());
        operator = new SimOperator(world);
        script = new Script(course, this::execute);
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
        world.play(script, faultsMs, () -> {
            drawRegionEvent();
            troubleNodes();
            script.act(new Action.InRegion(world.regions().get(0).name(), SimEvent.SUBMIT));
        });
        new RestPhase(world, operator).run();
    }

    /** Every region serves a first release. */
    private void begin() {
        for (SimRegion region : world.regions()) {
            region.start();
        }
        world.run(2_000, () -> false);
        operator.submit(world.regions().get(0), world.setting().regions());
        BooleanSupplier isEverywhere = () -> world.checker().rollouts().stream()
                .anyMatch(
                        rollout -> rollout.successful.size() == world.regions().size());
        boolean isSuccessful = false;
        for (long waitedMs = 0; !isSuccessful && waitedMs < FIRST_RELEASE_MS; waitedMs += APPROVE_EVERY_MS) {
            world.regions().forEach(operator::approve);
            isSuccessful = world.run(APPROVE_EVERY_MS, isEverywhere);
        }
        if (!isSuccessful) {
            throw new InvariantViolated("L1", "the first release did not succeed everywhere, though nothing failed");
        }
    }

    private void execute(Record action) {
        if (action instanceof Action.InRegion step) {
            world.find(step.region()).ifPresent(region -> operator.happen(step.event(), region));
        } else if (action instanceof Action.OnNode step) {
            world.regions().stream()
                    .flatMap(region -> region.nodes().stream())
                    .filter(node -> node.name().equals(step.node()))
                    .findFirst()
                    .ifPresent(node -> operator.happen(step.event(), node));
        } else {
            operator.submitLocal(lastRegion(), ((Action.SubmitLocal) action).index());
        }
    }

    private SimRegion lastRegion() {
        return world.regions().get(world.regions().size() - 1);
    }

    /**
     * Faults of nodes are confined to one region, so that they meet each other and the jobs that have rules on them.
     */
    private void troubleNodes() {
        for (int index = 0; index < LocalJobs.COUNT; index++) {
            if (world.course().roll(LOCAL_JOB_PERMILLE, 2) == 1) {
                script.act(new Action.SubmitLocal(index));
            }
        }
        script.after(NODE_GAPS_MS.get(0), this::drawNodeEvent);
    }

    private void drawNodeEvent() {
        List<SimNode> nodes = lastRegion().nodes();
        int choice = world.course().roll(world.rates().node(), 1 + NodeEvent.ALL.size() * nodes.size());
        if (choice > 0) {
            String node = nodes.get((choice - 1) % nodes.size()).name();
            script.act(new Action.OnNode(node, NodeEvent.ALL.get((choice - 1) / nodes.size())));
        }
        int gap = choice == 0 ? 0 : world.course().roll(300, NODE_GAPS_MS.size());
        script.after(NODE_GAPS_MS.get(gap), this::drawNodeEvent);
    }

    private void drawRegionEvent() {
        List<String> regions = world.setting().regions();
        int choice = world.course().roll(world.rates().fault(), 1 + SimEvent.ALL.size() * regions.size());
        if (choice > 0) {
            String region = regions.get((choice - 1) % regions.size());
            script.act(new Action.InRegion(region, SimEvent.ALL.get((choice - 1) / regions.size())));
        }
        int gap = choice == 0 ? 0 : world.course().roll(400, EVENT_GAPS_MS.size());
        script.after(EVENT_GAPS_MS.get(gap), this::drawRegionEvent);
    }
}
