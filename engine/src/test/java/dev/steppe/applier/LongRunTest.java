package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.effort.ScaledTries;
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
import dev.steppe.planner.PlannerConfig;
import dev.steppe.rank.reference.ReferenceScan;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/**
 * Random events in one region whose agents work in a random order: jobs are submitted, changed and stopped, nodes fail
 * and return, releases are faulty, leaders change, planners are late. Checked after every entry: capacity (PL1), one
 * active deployment with correct counters (PL9), max_parallel (PL10). Checked once nothing changes any more: every job
 * has what it should, or is halted, or gives a correct reason (PL4, PL5, PL13); and the log, written and read again,
 * yields the same state (H2).
 */
final class LongRunTest {
    private static final int JOBS = 5;
    private static final int NODES = 8;
    private static final int STEPS = 2_000;
    private static final int DISTURBED_ONE_IN = 20;
    private static final long QUIET_MS = 30_000;
    /** Longer than any deadline, and than the delay of any follow-up. */
    private static final int QUIET_ROUNDS = 40;

    /** A stopped allocation is first reported after its node has gone down. */
    @Example
    void endsSoAfterALateReport() {
        endsWithWhatIsWantedOrSaysWhyNot(-101_550);
    }

    @Property(tries = 8, seed = "20261218", shrinking = ShrinkingMode.OFF)
    @ScaledTries
    void endsWithWhatIsWantedOrSaysWhyNot(@ForAll long seed) {
        Life life = new Life(seed);
        try (CheckedRegion region = life.region) {
            for (int i = 0; i < STEPS; i++) {
                if (life.random.nextInt(DISTURBED_ONE_IN) == 0) {
                    life.disturb();
                }
                region.step(life.random);
            }
            life.comeToRest();
            assertEquals(0, region.repairCount(), "only the sweep creates an evaluation");
            for (int i = 0; i < JOBS; i++) {
                checkAtRest(region.view(), JobKey.of("job" + i));
            }
            region.restart();
            region.settle();
        }
    }

    /** A region and its clients. */
    private static final class Life {
        private final SplittableRandom random;
        private final CheckedRegion region;

        Life(long seed) {
            random = new SplittableRandom(seed);
            region = new CheckedRegion(SteppedRegion.builder()
                    .seed(seed)
                    .racingPlanners(3)
                    .planning(config -> new PlannerConfig(
                            config.shard(), 5 + 20 * config.shard().position(), 16)));
            region.checkEntries(LongRunTest::checkEntry);
            for (int i = 0; i < NODES / 2; i++) {
                register(i);
            }
        }

        void disturb() {
            JobKey key = JobKey.of("job" + random.nextInt(JOBS));
            int node = random.nextInt(NODES);
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> region.append(new Command.Submit(job(key), Command.ANY_INDEX, 0));
                case 3 -> region.append(new Command.StopJob(key));
                case 4 -> register(node);
                case 5 -> region.append(new Command.SetNodeStatus(List.of("n" + node), NodeStatus.DOWN));
                case 6 -> region.append(new Command.SetNodeStatus(List.of("n" + node), NodeStatus.READY));
                case 7, 8 -> report("n" + node);
                case 9 -> region.pass(random.nextInt(90_000));
                case 10 -> fail(key);
                default -> {
                    if (random.nextInt(4) == 0) {
                        assertEquals(0, region.repairCount(), "only the sweep creates an evaluation");
                        region.restart();
                    }
                }
            }
        }

        /** Clients report, time passes, and nothing else happens, until nothing changes any more. */
        void comeToRest() {
            for (int quiet = 0, rounds = 0; quiet < QUIET_ROUNDS; quiet++, rounds++) {
                assertTrue(rounds < 1_000, "never comes to rest");
                long index = region.view().index();
                for (int i = 0; i < NODES; i++) {
                    report("n" + i);
                }
                region.settle();
                quiet = region.view().index() == index ? quiet : -1;
                region.pass(QUIET_MS);
            }
        }

        private void register(int node) {
            int amount = 1_000 + 500 * (node % 4);
            region.append(new Command.RegisterNodes(List.of(EngineWorld.node("n" + node, amount))));
        }

        /** The health of a release follows from its version: odd ones never become healthy, some crash. */
        private void report(String nodeId) {
            if (region.view().node(nodeId) == null) {
                return;
            }
            StateView view = region.view();
            List<ReportItem> reports = new ArrayList<>();
            for (Allocation allocation :
                    view.liveAllocationsOn(view.node(nodeId).ordinal())) {
                JobVersion version = view.jobVersion(
                        allocation.slot().job(), allocation.origin().jobVersion());
                boolean isBad = version != null && version.spec().priority() % 2 == 1;
                boolean isCrashing = isBad && allocation.slot().ordinal() % 3 == 2;
                Health health = isBad ? Health.UNHEALTHY : Health.HEALTHY;
                if (allocation.status().health() != health) {
                    reports.add(new ReportItem(
                            allocation.id(), isCrashing ? ClientStatus.FAILED : ClientStatus.RUNNING, health));
                }
            }
            if (!reports.isEmpty()) {
                region.append(Command.Report.of(nodeId, reports));
            }
        }

        private void fail(JobKey key) {
            for (Deployment deployment : region.view().deploymentsOfJob(key)) {
                if (!deployment.status().isTerminal()) {
                    region.append(new Command.FailDeployment(deployment.id(), StatusReason.OPERATOR, ""));
                }
            }
        }

        private Job job(JobKey key) {
            String release = "r" + random.nextInt(2);
            TaskGroup web = JobFixture.group("web", random.nextInt(6), update(), release);
            TaskGroup api = JobFixture.group("api", random.nextInt(3), update(), release);
            Job job = random.nextBoolean() ? JobFixture.job(key.id(), web) : JobFixture.job(key.id(), web, api);
            // Crashed allocations are not rescheduled for ever, or the region would never come to rest.
            job = job.withGroups(
                    job.groups().stream().map(Life::withoutReschedule).toList());
            return Job.of(job.name())
                    .withKey(key)
                    .withPriority(50 + (random.nextInt(4) == 0 ? 1 : 0))
                    .withAllAtOnce(random.nextInt(6) == 0)
                    .withDatacenters(job.datacenters())
                    .withConstraints(job.constraints())
                    .withMeta(job.meta())
                    .withGroups(job.groups())
                    .withOpaque(job.opaque());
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
}
