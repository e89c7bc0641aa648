package dev.steppe.sim.region;

import dev.steppe.check.InvariantViolated;
import dev.steppe.model.node.Node;
import dev.steppe.sim.Course;
import dev.steppe.sim.Trace;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Three regions without nodes, of which the first is authoritative. Operators write and revoke while messages, leaders
 * and regions fail, and while the authoritative region is restored. The rules are those of {@link ReplicationChecker}.
 */
final class ReplicationRun implements SimRun {
    private static final int REGION_COUNT = 3;
    private static final List<Long> ACTION_GAPS_MS = List.of(400L, 5L, 60L);
    private static final long FAULT_GAP_MS = 1_500;
    /** Most runs must get along without a restore, which excuses some differences. */
    private static final int RESTORE_PERMILLE = 20;

    private static final long REST_MS = 120_000;

    private final Trace trace;
    private final RegionWorld world;
    private final SimRegion source;
    private final ReplicationChecker checker;
    private final ReplicationOperator operator;
    private final long faultsMs;
    private boolean isResting;

    private enum Fault {
        NONE,
        LOSE_LEADER,
        CUT_OFF,
        GO_DOWN,
        RECOVER,
        RECOVER_ALL
    }

    private static final class NoNodes implements SimFleet {
        @Override
        public List<Node> nodes(String region) {
            return List.of();
        }

        @Override
        public SortedSet<String> driverNames() {
            return Collections.emptySortedSet();
        }

        @Override
        public long heartbeatMs() {
            return 0;
        }

        @Override
        public SimTask.Fate fate(SimRegion region, String release) {
            throw new IllegalStateException("a task has started without a node");
        }
    }

    /** The arguments are those of {@link RegionRun}. */
    ReplicationRun(Course course, Rates rates, long faultsMs, @Nullable PrintWriter lines) {
        trace = new Trace(lines);
        this.faultsMs = faultsMs;
        world = new RegionWorld(course, rates, Setting.calm(REGION_COUNT), trace, SimPlugin.OWN, new NoNodes());
        source = world.regions().get(0);
        checker = new ReplicationChecker(world);
        operator = new ReplicationOperator(world, checker);
        world.observe(checker::check);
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
        world.regions().forEach(SimRegion::start);
        world.run(500, () -> false);
        operator.prepare();
        world.run(500, () -> false);
        world.tell("all", source.name() + " becomes authoritative");
        world.regions().forEach(region -> region.replicateFrom(source.name()));
        world.course().calm(false);
        act();
        fail();
        world.run(faultsMs, () -> false);
        rest();
    }

    private void act() {
        if (!isResting) {
            operator.act();
            world.after(ACTION_GAPS_MS.get(world.course().choose("action gap", 400, ACTION_GAPS_MS.size())), this::act);
        }
    }

    private void fail() {
        if (isResting) {
            return;
        }
        Course course = world.course();
        Fault fault = Fault.values()[course.choose("fault", world.rates().fault(), Fault.values().length)];
        SimRegion region = world.regions().get(fault == Fault.NONE ? 0 : course.draw("faulty region", REGION_COUNT));
        switch (fault) {
            case NONE -> {}
            case LOSE_LEADER -> region.loseLeader();
            case CUT_OFF -> world.cutOff(region, true);
            case GO_DOWN -> region.goDown();
            case RECOVER -> recover(region);
            case RECOVER_ALL -> world.regions().forEach(this::recover);
        }
        int quarters = course.choose("restore", RESTORE_PERMILLE, 5);
        if (quarters > 0) {
            checker.onRestore();
            world.met(quarters == 4 ? RegionMark.AUTHORITY_EMPTIED : RegionMark.AUTHORITY_RESTORED);
            source.restore(source.log().lastIndex() * (4 - quarters) / 4);
        }
        world.after(FAULT_GAP_MS, this::fail);
    }

    private void recover(SimRegion region) {
        world.cutOff(region, false);
        region.comeBack();
    }

    private void rest() {
        isResting = true;
        world.course().calm(true);
        world.regions().forEach(this::recover);
        world.run(5_000, () -> false); // Late messages and slow entries arrive.
        for (long restedMs = 0; !checker.missingDeletion().isEmpty(); restedMs += 1_000) {
            if (restedMs > REST_MS) {
                throw new InvariantViolated("A8", checker.missingDeletion());
            }
            world.run(1_000, () -> false);
        }
        for (long restedMs = 0; !checker.difference().isEmpty(); restedMs += 1_000) {
            if (restedMs > REST_MS) {
                throw new InvariantViolated("A7", "the regions do not converge: " + checker.difference());
            }
            world.regions().forEach(operator::settle);
            world.run(1_000, () -> false);
        }
    }
}
