package dev.steppe.sim.engine;

import dev.steppe.fault.Nemesis;
import dev.steppe.fault.SeededRandom;
import dev.steppe.sim.Fault;
import dev.steppe.sim.Script;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Draws the steps of one seed. Like the generators that it calls, it reads the world and changes only the script. */
final class EngineGenerator {
    /** The time to the next chance of an event: events may follow each other before the first has had its effect. */
    private static final List<Long> GAPS_MS = List.of(400L, 0L, 3L, 30L);

    /** Faults that damage disks are left to the simulation of the log. */
    static final List<Nemesis> NEMESES = List.of(
            Nemesis.KILL,
            Nemesis.POWER_LOSS,
            Nemesis.POWER_LOSS_EVERYWHERE,
            Nemesis.CRASH_AT_DISK_STEP,
            Nemesis.FAILED_FORCE,
            Nemesis.FULL_DISK,
            Nemesis.SLOW_DISK,
            Nemesis.PARTITION,
            Nemesis.CLOG,
            Nemesis.SEVER,
            Nemesis.PAUSE,
            Nemesis.STALL);

    /** About the time from a request to its plan. */
    private static final long PLANNING_MS = 15;
    /** Long enough for the others to remove the entries that a follower lacks. */
    private static final long ABSENCE_MS = 30_000;

    private final EngineWorld world;
    private final Script script;
    private final Rates rates;
    private final SeededRandom random;
    private final List<Nemesis> nemeses = new ArrayList<>(NEMESES);
    private final NodeGenerator nodes;
    private final JobGenerator jobs;
    private final @Nullable MixedGenerator mixed;
    private final @Nullable QueueGenerator queue;
    private final @Nullable MoveGenerator moves;

    EngineGenerator(EngineRun run, Script script) {
        this.script = script;
        world = run.world();
        long seed = world.course().seed();
        rates = Rates.of(seed);
        random = new SeededRandom(~seed);
        nemeses.removeIf(nemesis -> nemesis != Nemesis.KILL && random.hits(500));
        MixedWork work = world.setup().isMixed() ? new MixedWork(seed) : null;
        nodes = new NodeGenerator(run, script, random, work);
        jobs = new JobGenerator(run, script, random);
        mixed = work == null ? null : new MixedGenerator(run, script, random, work);
        queue = work == null ? null : new QueueGenerator(run, script, work, seed);
        moves = work == null ? null : new MoveGenerator(run, script, seed);
    }

    /** Draws the first nodes, and the settings of the mixed workload. */
    void prepare() {
        // A few fleets have more nodes than a page of the state. A mixed one has every pool, and stays contended.
        int basicCount = (int) (random.hits(30) ? random.between(250, 300) : 3 + random.skewed(50));
        for (int i = mixed == null ? basicCount : 6 + basicCount % 12; i > 0; i--) {
            nodes.join();
        }
        if (mixed != null && queue != null) {
            mixed.prepare();
            queue.prepare();
        }
    }

    /** Draws the first events, each of which schedules the next. */
    void start() {
        world.faults().failLeader(rates.step());
        Runnable request = mixed == null ? jobs::act : mixed::act;
        repeat(rates.job(), () -> {
            request.run();
            if (random.hits(rates.node())) {
                script.after(random.between(1, PLANNING_MS), nodes::invalidatePlans);
            }
        });
        repeat(rates.node(), nodes::act);
        repeat(rates.server(), this::strike);
        // The state nearly fills the budget, or exceeds it.
        repeat(rates.budget(), () -> script.act(new Action.LimitState((int) random.between(80, 160))));
        if (queue != null) {
            queue.act();
        }
        if (moves != null) {
            moves.start();
        }
    }

    private void repeat(int permille, Runnable event) {
        long gapMs = GAPS_MS.get(0);
        if (random.hits(permille)) {
            gapMs = random.of(GAPS_MS);
            event.run();
        }
        script.after(gapMs, () -> repeat(permille, event));
    }

    /** Strikes a server, often the leader. */
    private void strike() {
        EngineServer leader = world.leader();
        int member = random.hits(600) && leader != null ? Fault.LEADER : 1 + random.below(Setup.SERVER_COUNT);
        int dice = random.below(20);
        if (dice == 0) {
            script.act(new Action.HangPlanner(member));
        } else if (dice < 4 && leader != null) {
            script.act(new Fault.Isolate(leader.memberId() % Setup.SERVER_COUNT + 1, ABSENCE_MS));
        } else if (dice < 10) {
            String role = random.of(
                    world.faults().roles(random.below(world.setup().scheduling().plannerCount())));
            script.act(new Fault.Stall(member, role, 1 + random.skewed(ServerFaults.STALL_MAX_MS)));
        } else {
            world.group().draw(random.of(nemeses), member, random).ifPresent(fault -> script.act((Record) fault));
        }
    }
}
