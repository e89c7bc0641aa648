package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.fault.Nemesis;
import dev.steppe.fault.SeededRandom;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Move;
import dev.steppe.move.StoredMove;
import dev.steppe.sim.Fault;
import dev.steppe.sim.Script;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Draws moves for the mixed workload, and events that race with them. It has a random stream of its own.
 *
 * <p>Most services of a contended fleet lack an allocation or are being updated, so their moves would only wait. The
 * generator therefore keeps a few small services of its own. The search plans moves of all jobs. Other requests gather
 * allocations on one node, which is often broken, since that is how moves reach their pace and are halted.
 */
final class MoveGenerator {
    private static final int SERVICE_COUNT = 4;
    private static final long GAP_MIN_MS = 1_000;
    private static final long GAP_MAX_MS = 5_000;
    /** About the time that a move takes. */
    private static final long RACE_MAX_MS = 900;
    /** Longer than the time in which a successor must be healthy. */
    private static final long BROKEN_MS = 7_000;

    /** Longer than the pause between two searches for the room of a drain. */
    private static final long CORNERED_MS = 15_000;

    private static final long CANCEL_MS = 50;
    private static final int GATHERED_MAX = 10;

    private final EngineRun run;
    private final Script script;
    private final SeededRandom random;
    private final List<JobKey> services = new ArrayList<>();

    MoveGenerator(EngineRun run, Script script, long seed) {
        this.run = run;
        this.script = script;
        random = new SeededRandom(seed).split().split().split().split().split();
    }

    /** Draws the first events. A fifth of the seeds have none, since small services spoil contests for whole nodes. */
    void start() {
        if (random.hits(200)) {
            return;
        }
        List<String> namespaces = new ArrayList<>(Namespace.TABLE.keys(view()));
        namespaces.add(Namespace.DEFAULT);
        for (int i = 0; i < SERVICE_COUNT; i++) {
            services.add(new JobKey(random.of(namespaces), "moved-" + i));
            script.act(new Action.Submit(service(services.get(i))));
        }
        script.after(2 * GAP_MIN_MS, this::act);
    }

    private StateView view() {
        return run.world().view();
    }

    private Job service(JobKey key) {
        List<TaskGroup> groups = new ArrayList<>(List.of(group("web")));
        if (random.hits(300)) {
            groups.add(group("api"));
        }
        Job job = Job.of(key.id(), groups.toArray(TaskGroup[]::new))
                .withKey(key)
                .withNodePool(Job.ALL_POOL)
                .withPriority(random.hits(700) ? 50 : 70);
        return random.hits(100) ? job.withAllAtOnce(true).withMemberLoss(MemberLoss.RESTART) : job;
    }

    private TaskGroup group(String name) {
        RandomJobs jobs = new RandomJobs(random);
        TaskGroup group = TaskGroup.of(
                        name, random.hits(300) ? 1 : (int) random.between(2, 4), Task.of("main", "exec", 50, 50))
                .withDiskMb(10)
                .withUpdate(jobs.update(JobType.SERVICE))
                .withPolicies(jobs.policies(JobType.SERVICE));
        return RandomJobs.promotingItself(
                switch (random.below(10)) {
                    case 0, 1 -> group.withMeta(new TreeMap<>(Map.of(SpecSettings.MOVE_STOPS_FIRST.key(), "true")));
                    case 2 -> group.withConstraints(List.of(RandomJobs.DISTINCT_HOSTS));
                    default -> group;
                });
    }

    private void act() {
        script.after(random.between(GAP_MIN_MS, GAP_MAX_MS), this::act);
        JobKey key = random.of(services);
        JobVersion job = view().job(key);
        if (job == null || job.stopped()) {
            script.act(new Action.Submit(service(key)));
        }
        if (job != null && random.hits(400)) {
            falter(job);
        }
        if (random.hits(700)) {
            script.act(new Action.CancelMoves()); // A request is refused while moves wait.
        }
        script.after(CANCEL_MS, () -> {
            request();
            if (random.hits(800)) {
                script.after(1 + random.skewed(RACE_MAX_MS), this::race);
            }
        });
    }

    /** A replica stops serving, mostly just before an update or a drain wants its siblings. */
    private void falter(JobVersion job) {
        List<Allocation> live = new JobDemand(view(), job.key()).live();
        if (live.isEmpty()) {
            return;
        }
        falter(random.of(live).slot());
        String node = random.of(live).nodeId();
        long delayMs = 1 + random.skewed(RACE_MAX_MS);
        switch (random.below(3)) {
            case 0 -> script.after(delayMs, () -> update(job.spec()));
            case 1 -> script.after(delayMs, () -> drain(node));
            default -> {}
        }
    }

    private void falter(Allocation.Slot slot) {
        script.act(new Action.Falter(slot.job(), slot.group(), slot.ordinal(), random.between(100, BROKEN_MS)));
    }

    private void request() {
        boolean allowsOutages = random.hits(500);
        switch (random.below(14)) {
            case 0, 1 -> script.act(new Action.Even(random.of(List.of("", "cpu", "memory")), allowsOutages));
            case 2 -> script.act(new Action.Compact(allowsOutages));
            case 3 -> script.act(new Action.Repair(allowsOutages));
            case 4, 5 -> makeRoom(allowsOutages);
            case 6 -> force();
            case 12, 13 -> corner();
            default -> gather(allowsOutages);
        }
    }

    private void makeRoom(boolean allowsOutages) {
        JobKey job = waitingJob();
        if (job != null) {
            script.act(new Action.MakeRoom(job, allowsOutages));
        }
    }

    private @Nullable JobKey waitingJob() {
        List<JobKey> waiting = new ArrayList<>();
        view().forEachOpenEvaluation(row -> {
            JobVersion job = view().job(row.job());
            if (job != null
                    && !job.spec().type().isOnEveryNode()
                    && job.spec().lineage().parentId().isEmpty()) {
                waiting.add(row.job());
            }
        });
        return waiting.isEmpty() ? null : random.of(waiting);
    }

    /**
     * Submits a service that only the node with the most free memory takes, and drains that node. The service then has
     * a place only if others move.
     */
    private void corner() {
        List<Integer> freeMb = IntStream.range(0, view().nodeCount())
                .filter(ordinal -> NodeUsage.acceptsWork(view().nodeAt(ordinal)))
                .mapToObj(this::freeMemoryMb)
                .sorted(Comparator.reverseOrder())
                .toList();
        JobKey key = JobKey.of("cornered");
        if (freeMb.size() < 2 || freeMb.get(1) < 0 || freeMb.get(0) <= freeMb.get(1) || view().job(key) != null) {
            return;
        }
        RandomJobs jobs = new RandomJobs(random);
        TaskGroup group = TaskGroup.of("web", 1, Task.of("main", "exec", 10, Math.max(10, freeMb.get(1) + 1)))
                .withDiskMb(10)
                .withUpdate(jobs.update(JobType.SERVICE))
                .withPolicies(jobs.policies(JobType.SERVICE));
        script.act(new Action.Submit(
                Job.of(key.id(), RandomJobs.promotingItself(group)).withNodePool(Job.ALL_POOL)));
        script.after(2 * RACE_MAX_MS, () -> {
            List<String> nodes = new JobDemand(view(), key)
                    .live().stream().map(Allocation::nodeId).toList();
            script.act(new Action.Drain(nodes, DrainSpec.within(Duration.ofMillis(CORNERED_MS))));
            script.after(CORNERED_MS, () -> {
                script.act(new Action.Open(nodes));
                script.act(new Command.PurgeJob(key, 0));
            });
        });
    }

    private int freeMemoryMb(int ordinal) {
        return view().nodeAt(ordinal).node().capacity().memoryMb()
                - view().liveAllocationsOn(ordinal).stream()
                        .mapToInt(row -> row.resources().memoryMb())
                        .sum();
    }

    private void force() {
        List<Allocation> all = new ArrayList<>(new Census(view()).all());
        all.removeIf(Allocation::isTerminal);
        if (!all.isEmpty()) {
            Allocation row = random.of(all);
            script.act(new Action.Force(new Move(row.slot(), row.nodeId(), "")));
        }
    }

    private void gather(boolean allowsOutages) {
        List<String> targets = IntStream.range(0, view().nodeCount())
                .mapToObj(view()::nodeAt)
                .filter(NodeUsage::acceptsWork)
                .map(node -> node.node().id())
                .toList();
        if (targets.isEmpty()) {
            return;
        }
        String target = random.of(targets);
        List<Allocation> movable = new ArrayList<>();
        for (JobKey key : services) {
            JobVersion job = view().job(key);
            new JobDemand(view(), key)
                    .live().stream()
                            .filter(row -> job != null
                                    && row.origin().isOf(job)
                                    && !row.origin().canary())
                            .filter(row -> !row.nodeId().equals(target)
                                    && JobBudget.of(view(), key).stays(row))
                            .forEach(movable::add);
        }
        List<Move> moves = new ArrayList<>();
        while (!movable.isEmpty() && moves.size() < GATHERED_MAX) {
            Allocation row = movable.remove(random.below(movable.size()));
            moves.add(new Move(row.slot(), row.nodeId(), target));
        }
        if (random.hits(400)) {
            script.act(new Action.Break(target, random.of(List.of(SimClient.Defect.values())), BROKEN_MS));
        }
        script.act(new Action.Queue(moves, allowsOutages, random.hits(200) ? waitingJob() : null));
    }

    /** Something happens to the job, the nodes or the leader of a move that is under way. */
    private void race() {
        List<AllocationId> moving = StoredMove.TABLE.keys(view()).stream()
                .filter(id -> JobBudget.isUnderWay(view(), id))
                .toList();
        Allocation row = moving.isEmpty() ? null : view().allocation(random.of(moving));
        JobVersion job = row == null ? null : view().job(row.slot().job());
        if (row == null || job == null) {
            return;
        }
        Allocation.Slot slot = row.slot();
        String target = Objects.requireNonNull(StoredMove.of(view(), row.id())).toNodeId();
        List<Allocation> live = new JobDemand(view(), job.key()).live();
        Allocation sibling = live.isEmpty() ? row : random.of(live);
        String node = random.of(List.of(row.nodeId(), target, sibling.nodeId()));
        switch (random.below(15)) {
            case 0, 1 -> update(job.spec());
            case 2, 3, 4 -> drain(node);
            case 5, 10 ->
                script.act(new Command.ScaleGroup(job.key(), slot.group(), random.below(5), Command.ANY_INDEX, 0));
            case 6 ->
                script.act(random.hits(700) ? new Command.PurgeJob(job.key(), 0) : new Command.StopJob(job.key()));
            case 7 ->
                script.act(new Action.Crash(
                        job.key(), sibling.slot().group(), sibling.slot().ordinal(), random.below(2)));
            case 8 -> script.act(new Action.Silence(List.of(node), BROKEN_MS, random.hits(400), true));
            case 13, 14 -> falter(sibling.slot());
            case 9 -> script.act(new Action.CancelMoves());
            default -> elect();
        }
    }

    /** A new release, or a version that keeps the allocations and may change whether two can run at once. */
    private void update(Job job) {
        String release = Integer.toString(random.below(1_000));
        boolean isInPlace = random.hits(300);
        Disconnect disconnect = new RandomJobs(random).disconnect(job.type());
        script.act(new Action.Submit(job.withGroups(job.groups().stream()
                .map(group -> isInPlace
                        ? group.withPolicies(group.policies().withDisconnect(disconnect))
                        : MixedWork.withEnv(group, "RELEASE", release))
                .toList())));
    }

    private void drain(String node) {
        long deadlineMs = random.hits(300) ? random.between(100, RACE_MAX_MS) : BROKEN_MS;
        script.act(new Action.Drain(List.of(node), DrainSpec.within(Duration.ofMillis(deadlineMs))));
        script.after(BROKEN_MS, () -> script.act(new Action.Open(List.of(node))));
    }

    private void elect() {
        if (run.world().setup().hasServerFaults()) {
            run.world().group().draw(Nemesis.KILL, Fault.LEADER, random).ifPresent(kill -> script.act((Record) kill));
        }
    }
}
