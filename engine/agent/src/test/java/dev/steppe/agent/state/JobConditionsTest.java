package dev.steppe.agent.state;

import static dev.steppe.agent.api.JobCondition.Kind.COMPLETE;
import static dev.steppe.agent.api.JobCondition.Kind.DEGRADED;
import static dev.steppe.agent.api.JobCondition.Kind.FAILED;
import static dev.steppe.agent.api.JobCondition.Kind.RUNNING;
import static dev.steppe.agent.api.JobCondition.Kind.STOPPED;
import static dev.steppe.agent.api.JobCondition.Kind.WAITING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.api.EntryTimes;
import dev.steppe.agent.api.JobCondition;
import dev.steppe.agent.api.JobCondition.Kind;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.jobfile.JobFileReader;
import dev.steppe.jobfile.JobVariables;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.SkippedLaunch;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JobConditionsTest {
    private static final String NO_RETRY = "reschedule {\nattempts = 0\nunlimited = false\n}\n";
    private static final String NO_DEPLOYMENT = "update { max_parallel = 0 }\n";
    private static final String PARAMETERIZED = "parameterized {}\n" + NO_RETRY;

    private final JobConditions conditions = new JobConditions(rows(new StateStore().view()));
    private SteppedRegion region;
    private boolean isFollowing = true;

    private static RegionRows rows(StateView view) {
        return new RegionRows("east", view, new PublicIds("east"), new EntryTimes());
    }

    @BeforeEach
    void open() throws OperatingFault {
        region = SteppedRegion.builder()
                .views(view -> conditions.onView(rows(view), isFollowing))
                .open();
        Resources size = new Resources(1_000, 100_000, 100_000);
        write(new Command.RegisterNodes(List.of(Node.of("a", "dc1", size), Node.of("b", "dc1", size))));
    }

    @AfterEach
    void close() {
        region.close();
    }

    private void write(Command command) {
        region.write(command);
        region.settle();
    }

    private void submit(String id, String type, int count, int cpuMhz, String blocks) {
        String file = """
                job "%s" {
                  type = "%s"
                  %s
                  group "g" {
                    count = %d
                    task "t" {
                      driver = "exec"
                      config { command = "true" }
                      resources { cpu = %d }
                    }
                  }
                }
                """.formatted(id, type, blocks, count, cpuMhz);
        submitFile(file);
    }

    private void submitFile(String file) {
        write(new Command.Submit(
                JobFileReader.read("job", file.getBytes(StandardCharsets.UTF_8), JobVariables.NONE)
                        .orElseThrow(),
                Command.ANY_INDEX,
                System.currentTimeMillis()));
    }

    private void drain(String... nodes) {
        write(new Command.DrainNodes(List.of(nodes), new DrainSpec(DrainSpec.AT_ONCE, false, new TreeMap<>())));
    }

    /** The clients report the end of what was stopped, and the leader collects what it may. */
    private void collect(String id) {
        region.view().allocationsOfJob(JobKey.of(id)).stream()
                .filter(Allocation::isShuttingDown)
                .forEach(row -> report(row, ClientStatus.COMPLETE, row.status().health()));
        var unused = region.request(GatewayMessage.Collect::new);
        region.settle();
    }

    private List<Allocation> live(String id) {
        return region.view().cursorOfJob(JobKey.of(id)).liveRecords();
    }

    private void report(Allocation row, ClientStatus status, Health health) {
        write(Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), status, health))));
    }

    private void report(String id, ClientStatus status) {
        live(id).forEach(row -> report(row, status, status == ClientStatus.FAILED ? Health.UNKNOWN : Health.HEALTHY));
    }

    private Allocation failOne(String id) {
        Allocation row = live(id).get(0);
        report(row, ClientStatus.FAILED, row.status().health());
        return row;
    }

    private JobCondition condition(String id) {
        return conditions.read(table -> table.get(JobKey.of(id)).condition());
    }

    private void assertIs(Kind kind, String reason, String id) {
        assertEquals(
                kind + " " + reason, condition(id).kind() + " " + condition(id).reason());
    }

    private String newestLaunch(String parent) {
        return conditions.read(table ->
                table.launchesOf(JobKey.of(parent)).iterator().next().key().id());
    }

    @Test
    void tellsApartTheJobsThatNomadCallsDead() {
        submit("crashed", "service", 1, 10, NO_RETRY + NO_DEPLOYMENT);
        submit("finished", "batch", 2, 10, "");
        submit("zero", "service", 0, 10, "");
        submit("halted", "service", 1, 10, "");
        assertIs(WAITING, "", "crashed");
        Allocation crashed = failOne("crashed");
        report("finished", ClientStatus.COMPLETE);
        write(new Command.StopJob(JobKey.of("halted")));

        assertIs(FAILED, "1 allocation has failed.", "crashed");
        assertEquals(crashed.id(), condition("crashed").allocation());
        assertIs(COMPLETE, "", "finished");
        assertIs(STOPPED, "Its count is 0.", "zero");
        assertIs(STOPPED, "", "halted");
    }

    @Test
    void namesWhatAJobStillAwaitsAlsoIfItHasFailedBefore() {
        submit("left", "batch", 1, 10, "");
        submit("right", "batch", 1, 10, "");
        submit("join", "batch", 1, 10, NO_RETRY);
        failOne("join");
        submit("join", "batch", 1, 10, NO_RETRY + "after {\nsuccess = [\"left\"]\nend = [\"right\"]\n}");
        assertIs(WAITING, "It waits for the success of job left, the end of job right.", "join");

        report("left", ClientStatus.COMPLETE);
        assertIs(WAITING, "It waits for the end of job right.", "join");
    }

    @Test
    void holdIsNamedBesideAFault() {
        submit("web", "service", 2, 10, NO_DEPLOYMENT);
        report("web", ClientStatus.RUNNING);
        write(new Command.HoldJob(JobKey.of("web"), true));
        assertIs(RUNNING, "Further allocations wait for its release.", "web");

        report("web", ClientStatus.FAILED);
        assertEquals(FAILED, condition("web").kind());
    }

    @Test
    void serviceIsDegradedUntilTheReplacementRuns() {
        submit("web", "service", 2, 10, NO_DEPLOYMENT);
        report("web", ClientStatus.RUNNING);
        failOne("web");
        assertIs(DEGRADED, "1 allocation has failed.", "web");

        write(new Command.EvaluateJob(JobKey.of("web"), true));
        assertEquals(2, live("web").size());
        assertIs(DEGRADED, "1 allocation has failed.", "web");

        report("web", ClientStatus.RUNNING);
        assertIs(RUNNING, "", "web");
        assertNull(condition("web").allocation());
    }

    @Test
    void lackOfCapacityDegradesOnlyAServiceThatRunsInPart() {
        submit("part", "service", 3, 600, NO_DEPLOYMENT);
        submit("none", "service", 1, 5_000, "");
        report("part", ClientStatus.RUNNING);
        assertIs(DEGRADED, "Allocations wait in the queue.", "part");
        assertIs(WAITING, "", "none");

        write(new Command.PurgeJob(JobKey.of("part"), 0));
        write(new Command.PurgeJob(JobKey.of("none"), 0));
        submit("array", "batch", 3, 600, "");
        report("array", ClientStatus.RUNNING);
        assertIs(RUNNING, "", "array");
    }

    @ParameterizedTest
    @ValueSource(strings = {"service", "system"})
    void jobThatHasLostAllItsAllocationsHasFailedUntilItRunsAgain(String type) {
        submit("db", type, 1, 10, NO_DEPLOYMENT);
        report("db", ClientStatus.RUNNING);
        drain("a", "b");
        String reason = "Group g is down. Its last allocation was stopped: its node is drained."
                + (type.equals("service") ? " Allocations wait in the queue." : "");
        assertIs(FAILED, reason, "db");

        collect("db");
        submit("db", type, 1, 20, NO_DEPLOYMENT);
        assertIs(FAILED, reason, "db");
        assertEquals(entries(new JobConditions(rows(region.view()))), entries(conditions));

        write(new Command.SetEligibility(List.of("a"), Eligibility.ELIGIBLE));
        report("db", ClientStatus.RUNNING);
        assertIs(RUNNING, "", "db");
    }

    @Test
    void workThatWasLostTooOftenHasFailed() {
        submitFile("""
                job "poison" {
                  type = "batch"
                  group "g" {
                    max_losses = 1
                    task "t" {
                      driver = "exec"
                      config { command = "true" }
                    }
                  }
                }
                """);
        report("poison", ClientStatus.RUNNING);
        write(new Command.SetNodeStatus(List.of(live("poison").get(0).nodeId()), NodeStatus.DOWN));
        assertIs(FAILED, "1 allocation was lost as often as max_losses allows.", "poison");
    }

    @Test
    void outageNamesTheAllocationThatWasLostLast() {
        submit("db", "service", 2, 600, NO_DEPLOYMENT);
        report("db", ClientStatus.RUNNING);
        List<Allocation> oldestFirst = live("db");
        drain(oldestFirst.get(1).nodeId());
        write(new Command.RegisterNodes(List.of(Node.of(oldestFirst.get(0).nodeId(), "dc1", new Resources(1, 1, 1)))));
        assertIs(
                FAILED,
                "Group g is down. Its last allocation was stopped: its node no longer has room for it."
                        + " Allocations wait in the queue.",
                "db");
        assertEquals(oldestFirst.get(0).id(), condition("db").allocation());
    }

    @Test
    void serviceThatWasPlacedButNeverRanOnlyWaits() {
        submit("db", "service", 1, 10, NO_DEPLOYMENT);
        drain("a", "b");
        assertEquals(List.of(), live("db"));
        assertIs(WAITING, "", "db");
    }

    @Test
    void outageOutlastsAllAllocationsOfItsJob() {
        submit("db", "service", 1, 10, NO_DEPLOYMENT);
        report("db", ClientStatus.RUNNING);
        submitFile(groups("db", Map.of("renamed", "nowhere")));
        collect("db");
        assertEquals(List.of(), region.view().allocationsOfJob(JobKey.of("db")));
        assertIs(FAILED, "Nothing runs any more. Allocations wait in the queue.", "db");
    }

    @Test
    void serviceHasFailedIfOneGroupIsDownButNotIfOneNeverRan() {
        submitFile(groups("shop", Map.of("web", "a", "db", "b", "cache", "nowhere")));
        report("shop", ClientStatus.RUNNING);
        assertIs(DEGRADED, "Allocations wait in the queue.", "shop");

        drain("b");
        assertIs(
                FAILED,
                "Group db is down. Its last allocation was stopped: its node is drained. Allocations wait in the queue.",
                "shop");
    }

    /** A service with one allocation of each group, on the node that the map names. */
    private static String groups(String id, Map<String, String> nodes) {
        StringBuilder file = new StringBuilder("job \"" + id + "\" {\n" + NO_DEPLOYMENT);
        new TreeMap<>(nodes).forEach((group, node) -> file.append("""
                group "%s" {
                  constraint {
                    attribute = "${node.unique.name}"
                    value     = "%s"
                  }
                  task "t" { driver = "exec" }
                }
                """.formatted(group, node)));
        return file + "}";
    }

    @Test
    void batchJobFailsIfPartOfItsWorkHasAndCompletesAfterARetry() {
        submit("work", "batch", 2, 10, NO_RETRY);
        report("work", ClientStatus.RUNNING);
        failOne("work");
        assertIs(DEGRADED, "1 allocation has failed.", "work");
        report("work", ClientStatus.COMPLETE);
        assertIs(FAILED, "1 allocation has failed.", "work");

        write(new Command.EvaluateJob(JobKey.of("work"), true));
        report("work", ClientStatus.COMPLETE);
        assertIs(COMPLETE, "", "work");
    }

    @Test
    void systemJobIsDegradedOnlyOnNodesThatShouldRunIt() {
        submit("daemon", "system", 1, 10, "");
        submit("check", "sysbatch", 1, 10, "");
        submit("nowhere", "system", 1, 10, "datacenters = [\"dc9\"]");
        report("daemon", ClientStatus.RUNNING);
        report("check", ClientStatus.COMPLETE);
        assertIs(RUNNING, "", "daemon");
        assertIs(COMPLETE, "", "check");
        assertIs(WAITING, "No node suits it.", "nowhere");

        Allocation failed = failOne("daemon");
        assertIs(DEGRADED, "1 allocation has failed.", "daemon");
        write(new Command.SetNodeStatus(List.of(failed.nodeId()), NodeStatus.DOWN));
        assertIs(RUNNING, "", "daemon");
    }

    @Test
    void failedDeploymentIsRememberedThroughItsRollbackUntilTheNextVersion() {
        String update = "update {\nauto_revert = true\nprogress_deadline = \"0s\"\n}";
        submit("web", "service", 1, 10, update);
        report("web", ClientStatus.RUNNING);
        submit("web", "service", 1, 20, update);
        Allocation bad = live("web").get(0);
        report(bad, ClientStatus.RUNNING, Health.UNHEALTHY);
        report("web", ClientStatus.RUNNING);

        assertIs(
                RUNNING,
                "The deployment of version 1 has failed: an allocation is unhealthy. "
                        + "The job runs the specification of version 0.",
                "web");
        assertEquals(bad.id(), condition("web").allocation());

        submit("web", "service", 1, 30, update);
        report("web", ClientStatus.RUNNING);
        assertIs(RUNNING, "", "web");
    }

    /** The clock of the region is at 2027-01-15T08:00Z. */
    private void submitPeriodic(boolean prohibitsOverlap, String timeZone) {
        Lineage.Periodic times = new Lineage.Periodic(true, List.of("* * * * *"), prohibitsOverlap, timeZone);
        Job job = Job.batch("cron", TaskGroup.of("g", 1, Task.of("t", "exec", 10, 16)));
        write(new Command.Submit(
                job.withLineage(new Lineage(times, null, "", false)), Command.ANY_INDEX, 1_800_000_000_000L));
        condition("cron"); // From now on, only what changes is judged.
    }

    private void assertSkipped(Kind kind, String time, String reason) {
        JobCondition condition = condition("cron");
        assertEquals(kind, condition.kind());
        String start = "Its launch of 2027-01-15T" + time + ":00Z was skipped: " + reason;
        assertTrue(condition.reason().startsWith(start), condition.reason());
    }

    @Test
    void periodicJobFailsWhileTheBudgetRefusesItsLaunches() throws OperatingFault {
        submitPeriodic(false, "UTC");
        region.server().limitState(1);
        region.advance(60_000);
        assertSkipped(FAILED, "08:01", "the state of this region takes");

        region.restart();
        region.settle();
        assertSkipped(FAILED, "08:01", "the state of this region takes");
        region.advance(60_000);
        assertEquals(1, region.view().childrenOf(JobKey.of("cron")).size());
        assertSkipped(RUNNING, "08:01", "the state of this region takes");
    }

    @Test
    void periodicJobNamesALaunchThatWouldOverlap() {
        submitPeriodic(true, "UTC");
        region.advance(60_000);
        assertIs(RUNNING, "", "cron");
        region.advance(60_000);
        assertSkipped(RUNNING, "08:02", "an earlier launch was unfinished");
    }

    @Test
    void periodicJobIsDegradedByMissedLaunchesUntilTheNext() {
        submitPeriodic(false, "UTC");
        region.advance(180_000);
        assertSkipped(DEGRADED, "08:02", "the region had no working leader");
        region.advance(60_000);
        assertSkipped(RUNNING, "08:02", "the region had no working leader");
    }

    @Test
    void periodicJobFailsIfApplyRefusesItsLaunch() {
        submitPeriodic(false, "UTC");
        write(new Command.DeclareNamespaces());
        Namespace.AllowList noExec = new Namespace.AllowList(List.of(), List.of("exec"));
        Namespace rules = new Namespace("", noExec, Namespace.UNRESTRICTED.networkModes(), new TreeMap<>());
        write(new Command.WriteKeyValues(List.of(Namespace.TABLE.put("default", rules, Command.ANY_INDEX))));
        region.advance(60_000);
        assertSkipped(FAILED, "08:01", "");
        assertTrue(condition("cron").reason().contains("exec"));
    }

    @Test
    void periodicJobFailsOnlyWhileTheLeaderLacksItsTimeZone() throws OperatingFault {
        submitPeriodic(false, "Mars/Phobos");
        assertEquals(FAILED, condition("cron").kind());
        assertTrue(condition("cron").reason().contains("no time zone Mars/Phobos"));
        submitPeriodic(false, "UTC");
        assertIs(RUNNING, "", "cron");

        JobKey key = JobKey.of("cron");
        long index = region.view().job(key).indexes().jobModifyIndex();
        SkippedLaunch ofOtherLeader = new SkippedLaunch(SkippedLaunch.Cause.UNREADABLE, index, 0, 0, "no UTC");
        write(new Command.WriteKeyValues(List.of(SkippedLaunch.TABLE.put(key, ofOtherLeader, Command.ANY_INDEX))));
        assertIs(FAILED, "It is not launched: no UTC.", "cron");
        region.restart();
        region.settle();
        assertIs(RUNNING, "", "cron");
    }

    @Test
    void periodicJobFollowsItsLastResultAndParameterizedJobAllOfThem() {
        submit("nightly", "batch", 1, 10, "periodic { crons = [\"0 0 1 1 *\"] }\n" + NO_RETRY);
        write(new Command.LaunchPeriodic(JobKey.of("nightly"), 1_000));
        Allocation failed = failOne(newestLaunch("nightly"));
        write(new Command.LaunchPeriodic(JobKey.of("nightly"), 2_000));
        assertIs(FAILED, "Its last launch has failed.", "nightly");
        assertEquals(failed.id(), condition("nightly").allocation());
        report(newestLaunch("nightly"), ClientStatus.COMPLETE);
        assertIs(RUNNING, "", "nightly");

        submit("convert", "batch", 1, 10, PARAMETERIZED);
        write(new Command.Dispatch(JobKey.of("convert"), new TreeMap<>(), Opaque.NONE, 1_000));
        String first = newestLaunch("convert");
        failOne(first);
        write(new Command.Dispatch(JobKey.of("convert"), new TreeMap<>(), Opaque.NONE, 2_000));
        report(newestLaunch("convert"), ClientStatus.COMPLETE);
        assertIs(DEGRADED, "Failures in 1 of 2 launches.", "convert");
        write(new Command.PurgeJob(JobKey.of(first), 0));
        assertIs(RUNNING, "", "convert");
    }

    @Test
    void judgesOnlyTheJobsThatHaveChanged() {
        IntStream.range(0, 50).forEach(i -> submit("j" + i, "batch", 1, 10, ""));
        condition("j7");
        report("j7", ClientStatus.COMPLETE);

        assertIs(COMPLETE, "", "j7");
        assertEquals(51, conditions.read(JobConditions.Table::judgedCount));
    }

    @Test
    void agreesWithANewTableThroughPurgesCollectionsAndGaps() {
        List<String> types = List.of("service", "service", "system", "sysbatch", "batch", "batch");
        SplittableRandom random = new SplittableRandom(1);
        for (int step = 0; step < 500; step++) {
            int number = random.nextInt(types.size());
            String id = "j" + number;
            isFollowing = step % 100 != 99;
            switch (random.nextInt(12)) {
                case 0 -> write(new Command.StopJob(JobKey.of(id)));
                case 1 -> write(new Command.PurgeJob(JobKey.of(id), 0));
                case 2, 3 -> report(id, ClientStatus.RUNNING);
                case 4 -> report(id, ClientStatus.COMPLETE);
                case 5 -> report(id, ClientStatus.FAILED);
                case 6 -> {
                    var unused = region.request(GatewayMessage.Collect::new);
                    region.settle();
                }
                case 7 ->
                    write(new Command.SetNodeStatus(
                            List.of("a"), random.nextBoolean() ? NodeStatus.DOWN : NodeStatus.READY));
                case 8 -> write(new Command.Dispatch(JobKey.of("j5"), new TreeMap<>(), Opaque.NONE, step));
                default -> submit(id, types.get(number), 1, random.nextInt(50, 400), number == 5 ? PARAMETERIZED : "");
            }
            if (random.nextInt(3) == 0) {
                assertEquals(entries(new JobConditions(rows(region.view()))), entries(conditions), "step " + step);
            }
        }
    }

    private static List<JobConditions.Entry> entries(JobConditions source) {
        return source.read(table -> List.copyOf(table.all()));
    }
}
