package dev.steppe.sim.region;

import dev.steppe.check.InvariantViolated;
import dev.steppe.model.node.Node;
import dev.steppe.sim.Course;
import dev.steppe.sim.Script;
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
    private static final int NAME_COUNT = 3;
    private static final List<Long> ACTION_GAPS_MS = List.of(400L, 5L, 60L);
    private static final long FAULT_GAP_MS = 1_500;
    /** Most runs must get along without a restore, which excuses some differences. */
    private static final int RESTORE_PERMILLE = 20;

    private static final long REST_MS = 120_000;

    static final Setting SETTING = Setting.calm(REGION_COUNT);

    private final Trace trace;
    private final RegionWorld world;
    private final SimRegion source;
    private final ReplicationChecker checker;
    private final ReplicationOperator operator;
    private final long faultsMs;
    private final Script script;

    /** All runs have the same regions. */
    record Setup() {}

    /** The actions of this world. */
    sealed interface Action {
        /** {@code name} is that of the policy, role, quota, namespace or pool. */
        record Operate(String region, ReplicationOperator.Verb verb, String name) implements Action {}

        record Disturb(String region, Outage outage) implements Action {}

        /** The authoritative region is restored from a backup that lacks the last quarters of its log. */
        record Restore(int lostQuarters) implements Action {
            public Restore {
                if (lostQuarters < 1 || lostQuarters > 4) {
                    throw new IllegalArgumentException("lostQuarters must be from 1 to 4");
                }
            }
        }
    }

    enum Outage {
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
    ReplicationRun(Course course, long faultsMs, @Nullable PrintWriter lines) {
        trace = new Trace(lines);
        this.faultsMs = faultsMs;
        world = new RegionWorld(course, Rates.of(course), SETTING, trace, SimPlugin.OWN, new NoNodes());
        source = world.regions().get(0);
        checker = new ReplicationChecker(world);
        operator = new ReplicationOperator(world, checker);
        world.observe(checker::check);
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
        world.regions().forEach(SimRegion::start);
        world.run(500, () -> false);
        operator.prepare();
        world.run(500, () -> false);
        world.tell("all", source.name() + " becomes authoritative");
        world.regions().forEach(region -> region.replicateFrom(source.name()));
        world.course().calm(false);
        world.play(script, faultsMs, () -> {
            drawOperation();
            drawOutage();
        });
        rest();
    }

    private void drawOperation() {
        Course course = world.course();
        List<ReplicationOperator.Verb> verbs = List.of(ReplicationOperator.Verb.values());
        int choice = course.roll(1 + verbs.size());
        if (choice > 0) {
            ReplicationOperator.Verb verb = verbs.get(choice - 1);
            String name = "name-" + course.roll(NAME_COUNT);
            SimRegion region = world.regions().get(verb.isOfFollower() ? 1 + course.roll(REGION_COUNT - 1) : 0);
            script.act(new Action.Operate(region.name(), verb, name));
        }
        script.after(ACTION_GAPS_MS.get(course.roll(400, ACTION_GAPS_MS.size())), this::drawOperation);
    }

    private void drawOutage() {
        Course course = world.course();
        int choice = course.roll(world.rates().fault(), 1 + Outage.values().length);
        if (choice > 0) {
            String region = world.regions().get(course.roll(REGION_COUNT)).name();
            script.act(new Action.Disturb(region, Outage.values()[choice - 1]));
        }
        int quarters = course.roll(RESTORE_PERMILLE, 5);
        if (quarters > 0) {
            script.act(new Action.Restore(quarters));
        }
        script.after(FAULT_GAP_MS, this::drawOutage);
    }

    private void execute(Record action) {
        if (action instanceof Action.Operate step) {
            world.find(step.region()).ifPresent(region -> operator.act(region, step.verb(), step.name()));
        } else if (action instanceof Action.Disturb step) {
            world.find(step.region()).ifPresent(region -> disturb(region, step.outage()));
        } else {
            int quarters = ((Action.Restore) action).lostQuarters();
            checker.onRestore();
            world.met(quarters == 4 ? RegionMark.AUTHORITY_EMPTIED : RegionMark.AUTHORITY_RESTORED);
            source.restore(source.log().lastIndex() * (4 - quarters) / 4);
        }
    }

    private void disturb(SimRegion region, Outage outage) {
        switch (outage) {
            case LOSE_LEADER -> region.loseLeader();
            case CUT_OFF -> world.cutOff(region, true);
            case GO_DOWN -> region.goDown();
            case RECOVER -> recover(region);
            case RECOVER_ALL -> world.regions().forEach(this::recover);
        }
    }

    private void recover(SimRegion region) {
        world.cutOff(region, false);
        region.comeBack();
    }

    private void rest() {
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
