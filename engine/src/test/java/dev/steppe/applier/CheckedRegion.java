package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.capacity.Occupancy;
import dev.steppe.command.Command;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.retention.Retention;
import dev.steppe.server.EntryViewListener;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * A {@link SteppedRegion} whose test chooses which agents work. After every entry the capacity of each affected node is
 * recomputed from its allocations, and after a restart the log must yield the same states (H2).
 */
public final class CheckedRegion implements AutoCloseable {
    private final SteppedRegion region;
    private final Map<Long, Long> hashes = new HashMap<>(); // by index, look-up only
    private BiConsumer<StateView, StateView> entryCheck = (before, after) -> {};
    private @Nullable StateView newest;
    private @Nullable Throwable failure;

    /** A region that collects nothing. */
    public CheckedRegion(SteppedRegion.Builder builder) {
        try {
            region = builder.retention(Retention.forever()).views(new Views()).open();

        } catch (OperatingFault fault) {
            throw new AssertionError(fault);
        }
    }

    /** The server only logs what a listener throws, so a failure is kept for the next step. */
    private final class Views implements EntryViewListener {
        @Override
        public boolean needsEveryEntry() {
            return true;
        }

        @Override
        public void onView(StateView view) {
            try {
                check(view);
            } catch (RuntimeException | AssertionError e) {
                failure = failure == null ? e : failure;
            }
        }
    }

    private void check(StateView view) {
        assertEquals(hashes.computeIfAbsent(view.index(), index -> view.stateHash()), view.stateHash());
        StateView before = newest;
        if (before == null || view.index() > before.index()) {
            newest = view;
            view.journal().forEachNode(ordinal -> checkCapacity(view, ordinal));
            entryCheck.accept(before, view);
        }
    }

    /** Passes the views before and after each further entry to {@code check}. */
    void checkEntries(BiConsumer<StateView, StateView> check) {
        entryCheck = check;
    }

    /** The node is not overcommitted, and no port, core or device has two owners. */
    static void checkCapacity(StateView view, int ordinal) {
        NodeRow node = view.nodeAt(ordinal);
        Resources used = Resources.NONE;
        Occupancy occupancy = null;
        for (Allocation allocation : view.liveAllocationsOn(ordinal)) {
            used = used.plus(allocation.resources());
            if (!allocation.held().isNone()) {
                occupancy = occupancy == null ? new Occupancy(node.node()) : occupancy;
                String conflict = occupancy.conflict(allocation.held());
                assertTrue(conflict == null, () -> "two have " + conflict + " at " + view.index() + ": " + node);
                occupancy.take(allocation.held());
            }
        }
        Resources capacity = node.node().capacity();
        boolean fits = used.cpuMhz() <= capacity.cpuMhz()
                && used.memoryMb() <= capacity.memoryMb()
                && used.diskMb() <= capacity.diskMb();
        assertTrue(fits, () -> "over capacity at " + view.index() + ": " + node);
    }

    public StateView view() {
        return region.view();
    }

    /** How often the present leader's sweep has created a missing evaluation. */
    public long repairCount() {
        return region.server().meter().repairCount();
    }

    long nowMs() {
        return region.nowMs();
    }

    /** See {@link SteppedRegion#append}. */
    void append(Command command) {
        region.append(command);
    }

    /** Applies the command, and what the leader proposes in turn. Nothing is planned. */
    public void apply(Command command) {
        append(command);
        settleWithoutPlanners();
    }

    /** See {@link SteppedRegion#moveClock}. */
    public void pass(long ms) {
        region.moveClock(ms);
    }

    /** One duty cycle of one agent. */
    void step(SplittableRandom random) {
        work(region.agents().get(random.nextInt(region.agents().size())));
    }

    List<Agent> planners() {
        return region.agents().stream().filter(CheckedRegion::isPlanner).toList();
    }

    private static boolean isPlanner(Agent agent) {
        return agent.roleName().startsWith("planner");
    }

    void settleWithoutPlanners() {
        for (int idleCount = 0; idleCount < 2; ) {
            int workCount = 0;
            for (Agent agent : region.agents()) {
                workCount += isPlanner(agent) ? 0 : work(agent);
            }
            idleCount = workCount == 0 ? idleCount + 1 : 0;
        }
    }

    /** Planners and the other agents take turns until all are idle. */
    public void settle() {
        int round = 0;
        do {
            assertTrue(++round < 10_000, "the planners never finish");
            settleWithoutPlanners();
        } while (planners().stream().mapToInt(this::work).sum() > 0);
    }

    private int work(Agent agent) {
        int workCount;
        try {
            workCount = agent.doWork();
        } catch (Exception e) {
            throw new AssertionError(agent.roleName(), e);
        }
        if (failure != null || !region.server().isRunning()) {
            throw new AssertionError(failure == null ? region.server().fault() : failure.getMessage(), failure);
        }
        return workCount;
    }

    /** See {@link SteppedRegion#restart}. */
    void restart() {
        try {
            region.restart();
        } catch (OperatingFault fault) {
            throw new AssertionError(fault);
        }
    }

    /** A restart that loses neither commands nor time. */
    void changeLeader() {
        apply(new Command.CreateEvaluations(List.of()));
        restart();
    }

    @Override
    public void close() {
        region.close();
    }
}
