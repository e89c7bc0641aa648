package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ReportAllocations.Report;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.leader.DeploymentWatcher;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.rank.Shard;
import dev.steppe.rank.reference.ReferenceScan;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.agrona.ExpandableArrayBuffer;

/**
 * Random events in one region over some hundred steps: jobs are submitted, changed and stopped, nodes fail and return,
 * releases are faulty, leaders change, planners are late. Checked after every entry: capacity (PL1), one active
 * deployment with correct counters (PL9), max_parallel (PL10). Checked once nothing changes any more: every job has
 * what it should, or is halted, or gives a correct reason (PL4, PL5, PL13); and the log, written and read again, yields
 * the same state (H2).
 */
final class LongRunTest {
    private static final int JOBS = 5;
    private static final int NODES = 8;
    private static final int STEPS = 600;
    private static final long QUIET_MS = 30_000;
    /** Longer than any deadline, and than the delay of any follow-up. */
    private static final int QUIET_ROUNDS = 40;

    @Property(tries = 200, seed = "20261218", shrinking = ShrinkingMode.OFF)
    void endsWithWhatIsWantedOrSaysWhyNot(@ForAll long seed) {
        Life life = new Life(seed);
        for (int i = 0; i < STEPS; i++) {
            if (life.random.nextInt(6) == 0) {
                life.disturb();
            }
            life.step();
        }
        life.comeToRest();
        StateView view = life.region.view();
        for (int i = 0; i < JOBS; i++) {
            checkAtRest(view, JobKey.of("job" + i));
        }
        checkReplay(life.region);
    }

    /** A region, its planners and its clients. */
    private static final class Life {
        private final SplittableRandom random;
        private final LoadRegion region = new LoadRegion(new ApplierConfig(4, 30, 2));
        private final List<RandomPlanner> planners = new ArrayList<>();
        private final DeploymentWatcher deployments = new DeploymentWatcher(true);

        Life(long seed) {
            random = new SplittableRandom(seed);
            for (int i = 0; i < 3; i++) {
                planners.add(new RandomPlanner(new Planner(new PlannerConfig(new Shard(i, 3), 5 + 20 * i, 16))));
            }
            deployments.start(region.view(), 0, region::write);
            for (int i = 0; i < NODES / 2; i++) {
                register(i);
            }
        }

        void step() {
            RandomPlanner planner = planners.get(random.nextInt(planners.size()));
            switch (random.nextInt(6)) {
                case 0 -> planner.look(region);
                case 1, 2 -> planner.step(region);
                case 3 -> region.listen();
                case 4 -> region.flush();
                default -> applyNext();
            }
        }

        void disturb() {
            JobKey key = JobKey.of("job" + random.nextInt(JOBS));
            int node = random.nextInt(NODES);
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> region.write(new Command.SubmitJob(job(key), Command.ANY_INDEX, 0));
                case 3 -> region.write(new Command.StopJob(key));
                case 4 -> register(node);
                case 5 -> region.write(new Command.SetNodeStatus(List.of("n" + node), NodeStatus.DOWN));
                case 6 -> region.write(new Command.SetNodeStatus(List.of("n" + node), NodeStatus.READY));
                case 7, 8 -> report("n" + node);
                case 9 -> pass(random.nextInt(90_000));
                case 10 -> fail(key);
                default -> changeLeader();
            }
        }

        /** Clients report, time passes, and nothing else happens, until nothing changes any more. */
        void comeToRest() {
            for (int quiet = 0, rounds = 0; quiet < QUIET_ROUNDS; quiet++, rounds++) {
                assertTrue(rounds < 1_000, "never comes to rest");
                int entryCount = region.history().size();
                for (int i = 0; i < NODES; i++) {
                    report("n" + i);
                }
                int turns = 0;
                do {
                    assertTrue(++turns < 10_000, "planners wait for one another");
                    for (int i = 0; i < 60; i++) {
                        step();
                    }
                } while (!region.isLogEmpty()
                        || region.broker().readyCount() > 0
                        || !planners.stream().allMatch(RandomPlanner::isIdle));
                quiet = region.history().size() == entryCount ? quiet : -1;
                pass(QUIET_MS);
            }
        }

        private void applyNext() {
            StateView before = region.view();
            if (region.applyNext()) {
                deployments.published(region.view(), region.nowMs(), region::write);
                checkEntry(before, region.view());
            }
        }

        private void register(int node) {
            int amount = 1_000 + 500 * (node % 4);
            region.write(new Command.RegisterNodes(List.of(EngineWorld.node("n" + node, amount))));
        }

        private void pass(long ms) {
            region.pass(ms);
            deployments.onTime(region.nowMs(), region::write);
        }

        /** The health of a release follows from its version: odd ones never become healthy, some crash. */
        private void report(String nodeId) {
            if (region.view().node(nodeId) == null) {
                return;
            }
            StateView view = region.view();
            List<Report> reports = new ArrayList<>();
            for (Allocation allocation :
                    view.liveAllocationsOn(view.node(nodeId).ordinal())) {
                JobVersion version = view.jobVersion(
                        allocation.slot().job(), allocation.origin().jobVersion());
                boolean isBad = version != null && version.spec().priority() % 2 == 1;
                boolean isCrashing = isBad && allocation.slot().ordinal() % 3 == 2;
                Health health = isBad ? Health.UNHEALTHY : Health.HEALTHY;
                if (allocation.status().health() != health) {
                    reports.add(new Report(
                            allocation.id(), isCrashing ? ClientStatus.FAILED : ClientStatus.RUNNING, health));
                }
            }
            if (!reports.isEmpty()) {
                region.write(new Command.ReportAllocations(nodeId, reports));
            }
        }

        private void fail(JobKey key) {
            for (Deployment deployment : region.view().deploymentsOfJob(key)) {
                if (!deployment.status().isTerminal()) {
                    region.write(new Command.FailDeployment(deployment.id(), StatusReason.OPERATOR, ""));
                }
            }
        }

        private void changeLeader() {
            region.changeTerm(random.nextBoolean());
            planners.forEach(RandomPlanner::drop);
            deployments.start(region.view(), region.nowMs(), region::write);
        }

        private Job job(JobKey key) {
            String release = "r" + random.nextInt(2);
            TaskGroup web = JobFixture.group("web", random.nextInt(6), update(), release);
            TaskGroup api = JobFixture.group("api", random.nextInt(3), update(), release);
            Job job = random.nextBoolean() ? JobFixture.job(key.id(), web) : JobFixture.job(key.id(), web, api);
            // Crashed allocations are not rescheduled for ever, or the region would never come to rest.
            job = job.withGroups(
                    job.groups().stream().map(Life::withoutReschedule).toList());
            return new Job(
                    key,
                    job.name(),
                    50 + (random.nextInt(4) == 0 ? 1 : 0),
                    random.nextInt(6) == 0,
                    job.datacenters(),
                    job.constraints(),
                    job.meta(),
                    job.groups(),
                    null,
                    job.opaque());
        }

        private static TaskGroup withoutReschedule(TaskGroup group) {
            return group.with(group.preferences(), group.policies().withReschedule(Reschedule.NEVER), group.needs());
        }

        private Update update() {
            return new Update(random.nextInt(4), 10_000, 300_000, 600_000, random.nextBoolean());
        }
    }

    private static void checkEntry(StateView before, StateView after) {
        for (long id : after.journal().deployments()) {
            Deployment row = after.deployment(id);
            long activeCount = after.deploymentsOfJob(row.job()).stream()
                    .filter(deployment -> deployment.status().isActive())
                    .count();
            assertTrue(activeCount <= 1, () -> activeCount + " active deployments of " + row.job());
            for (Deployment.GroupState group : row.groups()) {
                int judged = group.healthyCount() + group.unhealthyCount();
                assertTrue(
                        group.healthyCount() >= 0
                                && group.unhealthyCount() >= 0
                                && (row.status().isTerminal() || judged <= group.placedCount()),
                        row::toString);
            }
        }
        checkMaxParallel(before, after);
    }

    /** PL10: the allocations that one entry stops for an update, plus the unhealthy ones, are within the limit. */
    private static void checkMaxParallel(StateView before, StateView after) {
        TreeMap<JobKey, TreeMap<String, Integer>> replaced = new TreeMap<>();
        for (AllocationId id : after.journal().allocations()) {
            Allocation now = after.allocation(id);
            Allocation then = before.allocation(id);
            boolean isReplaced = then != null
                    && then.status().desired() == DesiredStatus.RUN
                    && now.status().description().equals(Plan.StopReason.UPDATED.text());
            if (isReplaced) {
                replaced.computeIfAbsent(now.slot().job(), job -> new TreeMap<>())
                        .merge(now.slot().group(), 1, Integer::sum);
            }
        }
        replaced.forEach((key, groups) -> groups.forEach((name, count) -> {
            JobVersion job = before.job(key);
            int limit = job.spec().group(name).orElseThrow().update().maxParallel();
            Deployment active = before.activeDeployment(job);
            long waiting = before.allocationsOfJob(key).stream()
                    .filter(allocation -> active != null
                            && allocation.slot().group().equals(name)
                            && allocation.status().desired() == DesiredStatus.RUN
                            && allocation.origin().deploymentId() == active.id()
                            && allocation.status().health() != Health.HEALTHY)
                    .count();
            assertTrue(
                    limit == 0 || count + waiting <= limit,
                    () -> key + "." + name + ": " + count + " replaced, " + waiting + " waiting, limit " + limit);
        }));
    }

    private static void checkAtRest(StateView view, JobKey key) {
        JobVersion job = view.job(key);
        if (job == null) {
            return;
        }
        List<Evaluation> open = view.evaluationsOfJob(key).stream()
                .filter(evaluation -> !evaluation.status().isTerminal())
                .toList();
        for (Evaluation evaluation : open) {
            assertEquals(Evaluation.Status.BLOCKED, evaluation.status(), "asked and never answered");
        }
        assertTrue(open.size() <= 1, () -> "blocked: " + open);
        Deployment latest = latestOf(view, job);
        List<Allocation> holders = view.allocationsOfJob(key).stream()
                .filter(allocation -> allocation.status().desired() == DesiredStatus.RUN)
                // A failed allocation keeps its index, unless the group has become smaller.
                .filter(allocation -> !allocation.isTerminal()
                        || (!job.stopped()
                                && job.spec().group(allocation.slot().group()).isPresent()))
                .toList();
        int wanted = job.stopped() ? 0 : job.spec().totalCount();
        assertTrue(holders.size() <= wanted, () -> holders.size() + " of " + wanted + " of " + key);
        if (latest != null && latest.status().isAbsorbed()) {
            return;
        }
        if (open.isEmpty()) {
            assertEquals(wanted, holders.size(), () -> "nobody asks about " + key);
            for (Allocation allocation : holders) {
                // An in-place update leaves ended allocations alone.
                assertTrue(
                        allocation.isTerminal() || allocation.origin().jobVersion() == job.version(),
                        () -> "left behind: " + allocation);
            }
            assertTrue(
                    latest == null || latest.status() == DeploymentStatus.SUCCESSFUL, () -> "never ended: " + latest);
        } else {
            checkReason(view, job, open.get(0));
        }
    }

    /** A blocked evaluation names groups, and a plain scan of the fleet finds no node for them either. */
    private static void checkReason(StateView view, JobVersion job, Evaluation blocked) {
        assertTrue(!blocked.failures().isEmpty(), () -> "blocked without a reason: " + blocked);
        for (GroupFailure failure : blocked.failures()) {
            TaskGroup group = job.spec().group(failure.group()).orElseThrow();
            boolean hasCapacity = ReferenceScan.best(view, group.resources(), node -> true) != null;
            assertTrue(!hasCapacity || job.spec().allAtOnce(), () -> "there is capacity: " + failure);
        }
    }

    private static Deployment latestOf(StateView view, JobVersion job) {
        Deployment latest = null;
        for (Deployment deployment : view.deploymentsOfJob(job.key())) {
            latest = deployment.version().jobVersion() == job.version() ? deployment : latest;
        }
        return latest;
    }

    private static void checkReplay(LoadRegion region) {
        List<StateView> views = new ArrayList<>();
        EngineFsm second = new EngineFsm(views::add);
        CommandCodec codec = new CommandCodec();
        ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        EntryPosition at = new EntryPosition();
        for (LoadRegion.Applied applied : region.history()) {
            int lengthBytes = codec.encode(applied.command(), bytes, 0);
            second.apply(at.at(applied.index(), applied.term(), applied.logTimeMs()), bytes, 0, lengthBytes);
        }
        StateView end = region.view();
        second.applied(end.index(), end.logTimeMs());
        assertEquals(end.stateHash(), views.get(0).stateHash());
    }
}
