package dev.steppe.sim.engine;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fault.SeededRandom;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.sim.Script;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws the queue's policy for the mixed workload, and contests for each kind of resource. It has a random stream of
 * its own, so it changes no draw of another generator.
 *
 * <p>In a contest, small jobs fill the four quarters of a resource of a node, of a quota or of a limit. Then a large
 * job arrives, and behind it a job with many small allocations, which could take each quarter as it comes free.
 */
final class QueueGenerator {
    private static final long CHANCE_EVERY_MS = 400;
    private static final long ARRIVAL_MS = 300;
    private static final int QUARTERS = 4;
    private static final int LATE_COUNT = 6;
    private static final int SEATS_MAX = 16;
    /** Only the last can evict the others. */
    private static final List<Integer> PRIORITIES = List.of(50, 50, 50, 45, 55, 70);

    /** {@link MixedGenerator} has contests for the CPU and the GPUs of a node. */
    private static final List<Scarcity> OF_NODES = List.of(Scarcity.MEMORY, Scarcity.DISK, Scarcity.CORES);

    private static final List<Scarcity> OF_QUOTAS = List.of(Scarcity.CORES, Scarcity.GPUS);

    private final EngineRun run;
    private final Script script;
    private final MixedWork work;
    private final SeededRandom random;

    /**
     * @param namespaces those of the contenders
     * @param constraints confine the contenders to a node, if the resource is the node's
     */
    private record Contest(Scarcity scarcity, int quarter, List<String> namespaces, List<Constraint> constraints) {}

    QueueGenerator(EngineRun run, Script script, MixedWork work, long seed) {
        this.run = run;
        this.script = script;
        this.work = work;
        random = new SeededRandom(seed).split().split().split().split();
    }

    /** Call it after the workload's settings. */
    void prepare() {
        changeSeats();
        if (random.hits(600)) {
            changePolicy();
        }
    }

    /** Draws the next event, and schedules the one after it. */
    void act() {
        int dice = random.below(1_000);
        if (dice < 6) {
            stage(forLimit());
        } else if (dice < 11) {
            stage(forNode(orBandwidth(OF_NODES)));
        } else if (dice < 13) {
            stage(forQuota(orBandwidth(OF_QUOTAS)));
        } else if (dice < 21) {
            changePolicy();
        } else if (dice < 27) {
            stageForDomain();
        }
        script.after(CHANCE_EVERY_MS, this::act);
    }

    /** Few runs have named amounts, so these prefer them. */
    private Scarcity orBandwidth(List<Scarcity> choices) {
        return work.isSteered() && random.hits(800) ? Scarcity.BANDWIDTH : random.of(choices);
    }

    private Contest forLimit() {
        if (random.hits(400)) {
            script.after(random.between(ARRIVAL_MS, 10 * ARRIVAL_MS), this::changeSeats);
        }
        long seatCount = RegionLimits.TABLE.valueOr(view(), Scarcity.LIMIT, 0L);
        return new Contest(Scarcity.SEATS, (int) seatCount / QUARTERS, namespaces(), List.of());
    }

    private List<Node> nodesWith(Scarcity scarcity) {
        List<Node> nodes = new ArrayList<>();
        for (int ordinal = 0; ordinal < run.fleet().clients().size(); ordinal++) {
            nodes.add(work.node(ordinal));
        }
        nodes.removeIf(node -> scarcity.on(node) == 0);
        return nodes;
    }

    private Contest forNode(Scarcity scarcity) {
        Node node = random.of(nodesWith(scarcity));
        // Every allocation needs memory and disk, so some are left for those of other jobs.
        int partCount = scarcity == Scarcity.MEMORY || scarcity == Scarcity.DISK ? QUARTERS + 1 : QUARTERS;
        return new Contest(scarcity, scarcity.on(node) / partCount, namespaces(), List.of(MixedWork.only(node)));
    }

    private Contest forQuota(Scarcity scarcity) {
        String quota = random.of(Quota.TABLE.keys(view()));
        int quarter = scarcity == Scarcity.CORES ? 1 : scarcity == Scarcity.GPUS ? NodeUsage.WHOLE_DEVICE / 4 : 200;
        write(Quota.TABLE.put(quota, Quota.of(scarcity.quotaOf(QUARTERS * quarter)), Command.ANY_INDEX));
        Accounts accounts = new Accounts(view());
        List<String> members = namespaces().stream()
                .filter(namespace -> accounts.quotaOf(namespace).equals(quota))
                .toList();
        return new Contest(scarcity, quarter, members.isEmpty() ? namespaces() : members, List.of());
    }

    private void stage(Contest contest) {
        long number = random.below(1_000_000);
        boolean areTimed = random.hits(600);
        Job first = contender(contest, "first-" + number, 2, 1, areTimed);
        submit(0, first);
        submit(0, contender(contest, "second-" + number, random.hits(500) ? 1 : 2, 1, areTimed));
        Job large = random.hits(300)
                ? contender(contest, "gang-" + number, QUARTERS, 1, areTimed).withAllAtOnce(true)
                : contender(contest, "whole-" + number, 1 + random.below(2), QUARTERS, areTimed);
        boolean isDependent = large.key().namespace().equals(first.key().namespace()) && random.hits(400);
        submit(ARRIVAL_MS, isDependent ? large.afterEndOf(first.key().id()) : large);
        Job late = contender(contest, "many-" + number, LATE_COUNT, 1, areTimed);
        submit(2 * ARRIVAL_MS, late);
        if (areTimed && random.hits(600)) {
            Job raised = random.hits(700) ? late : first;
            Duration limit = Duration.ofMillis(random.between(4_000, 30_000));
            submit(
                    random.between(3 * ARRIVAL_MS, 6 * ARRIVAL_MS),
                    raised.withGroups(List.of(raised.groups().get(0).withMaxRunDuration(limit))));
        }
    }

    /**
     * Allocations with half of the CPU or of the GPUs of a node fill the fleet. A gang with a topology arrives, and
     * behind it more of them.
     */
    private void stageForDomain() {
        long number = random.below(1_000_000);
        Scarcity scarcity = number % 3 == 0 ? Scarcity.GPUS : Scarcity.CPU;
        List<Node> nodes = nodesWith(scarcity);
        int nodeCount = nodes.size();
        Contest contest = new Contest(scarcity, scarcity.on(random.of(nodes)) / 2, namespaces(), List.of());
        boolean areTimed = random.hits(600);
        submit(0, contender(contest, "wide-" + number, (int) random.between(nodeCount, 2L * nodeCount), 1, areTimed));
        int count = (int) random.between(2, QUARTERS);
        Job gang = contender(contest, "near-" + number, count, 1, areTimed)
                .withAllAtOnce(true)
                .withTopology(MixedWork.topology(random));
        if (random.hits(600)) {
            submit(ARRIVAL_MS, gang);
        } else { // As a service, it still runs when it grows.
            TaskGroup group = gang.groups().get(0).withMaxRunDuration(Duration.ZERO);
            Job service = gang.withType(JobType.SERVICE);
            submit(ARRIVAL_MS, service.withGroups(List.of(group)));
            submit(random.between(2_000, 5_000), service.withGroups(List.of(group.withCount(count + 1))));
            script.after(random.between(6_000, 10_000), () -> script.act(new Command.StopJob(service.key())));
        }
        submit(2 * ARRIVAL_MS, contender(contest, "many-" + number, 2 * LATE_COUNT, 1, areTimed));
    }

    private Job contender(Contest contest, String id, int count, int quarterCount, boolean isTimed) {
        JobKey key = new JobKey(random.of(contest.namespaces()), id);
        long runMs = random.between(400, 2_500);
        Job plain = new RandomJobs(random).plain(key, JobType.BATCH, count, 60, runMs);
        int amount = quarterCount * Math.max(1, contest.quarter());
        TaskGroup group = contest.scarcity().requestedBy(plain.groups().get(0), amount);
        return plain.withKey(key)
                .withGroups(List.of(isTimed ? group.withMaxRunDuration(Duration.ofMillis(runMs + 500)) : group))
                .withPriority(random.of(PRIORITIES))
                .withNodePool(Job.ALL_POOL)
                .withConstraints(contest.constraints());
    }

    private void submit(long delayMs, Job job) {
        script.after(delayMs, () -> script.act(new Action.Submit(job)));
    }

    private void changeSeats() {
        script.act((Record) RegionLimits.put(Scarcity.LIMIT, random.between(QUARTERS, SEATS_MAX)));
    }

    private void changePolicy() {
        QueuePolicy policy = QueuePolicy.builder()
                .smallFirst(Duration.ofMillis(random.hits(500) ? random.between(500, 10_000) : 0))
                .shareHalfLife(Duration.ofMillis(random.hits(500) ? random.between(1_000, 20_000) : 0))
                .build();
        write(QueueSettings.POLICY.put("", policy, Command.ANY_INDEX));
    }

    private List<String> namespaces() {
        List<String> namespaces = new ArrayList<>(Namespace.TABLE.keys(view()));
        namespaces.add(Namespace.DEFAULT);
        return namespaces;
    }

    private void write(Write row) {
        script.act(new Command.WriteKeyValues(List.of(row)));
    }

    private StateView view() {
        return run.world().view();
    }
}
