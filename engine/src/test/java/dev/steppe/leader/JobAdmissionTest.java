package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Submission;
import dev.steppe.fsm.JobPolicy;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.Namespace.AllowList;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Lineage.PayloadRule;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Preservation;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.server.ServerFixture;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** From level 5 on the leader admits jobs, and users get the responses that apply gave them below it. */
final class JobAdmissionTest {
    private static final long ANY = Command.ANY_INDEX;
    private static final JobKey WORK = new JobKey("team", "work");
    private static final JobKey PARENT = new JobKey("team", "parent");
    private static final JobKey CRON = new JobKey("team", "cron");
    private static final Command ALLOW_ALL = allowing(AllowList.ALL);
    private static final Command ALLOW_DOCKER = allowing(new AllowList(List.of("docker"), List.of()));

    private ManualLog log;
    private ManualServer server;
    private long requestCount;

    private static Command allowing(AllowList drivers) {
        Namespace rules = new Namespace("", drivers, AllowList.ALL, new TreeMap<>());
        return new Command.WriteKeyValues(List.of(Namespace.TABLE.put("team", rules, ANY)));
    }

    private static Command rejecting(boolean rejectsJobs) {
        return new Command.SetSchedulerConfig(new SchedulerConfig(
                SchedulerConfig.DEFAULT.algorithm(), SchedulerConfig.DEFAULT.preemption(), false, rejectsJobs, true));
    }

    private static Job batch(JobKey key, String driver, int count) {
        return Job.batch(key.id(), TaskGroup.of("g", count, Task.of("run", driver, 100, 64)))
                .withKey(key);
    }

    private static Job parent(String driver, PayloadRule payload) {
        var rule = new Lineage.Parameterized(payload, List.of(), List.of("note", "steppe_member_loss"));
        return batch(PARENT, driver, 1).withLineage(new Lineage(null, rule, "", false));
    }

    private static Job cron(String driver) {
        var periodic = new Lineage.Periodic(true, List.of("0 0 1 1 *"), false, "UTC");
        return batch(CRON, driver, 1).withLineage(new Lineage(periodic, null, "", false));
    }

    private static ChildRequest child(String payload) {
        return new ChildRequest(PARENT, new TreeMap<>(), Opaque.of(payload), 0);
    }

    private void open(int level) {
        log = ManualLog.withNode(level);
        log.write(rejecting(false));
        log.write(ALLOW_ALL);
        log.write(new Command.DeclareNamespaces());
        server = new ManualServer(log).lead();
        requestCount = 0;
    }

    /** Posts a job or a command, and does not wait for its response. */
    private void post(Object request) {
        long id = ++requestCount;
        Ask message = request instanceof Job job
                ? new GatewayMessage.Submit(id, job, ANY, 0)
                : new GatewayMessage.Propose(id, (Command) request);
        server.post(message);
    }

    /** The outcome of each request so far, in the order of the requests. */
    private List<String> responses() {
        server.settle();
        Map<Long, String> byId = new TreeMap<>();
        for (Answer response : ManualLog.take(server.responses)) {
            byId.put(
                    response.requestId(),
                    response instanceof GatewayMessage.Refused refused
                            ? refused.refusal().code().name()
                            : "version "
                                    + assertInstanceOf(GatewayMessage.Accepted.class, response)
                                            .version());
        }
        return List.copyOf(byId.values());
    }

    private static Object anyRequest(Random random) {
        String driver = random.nextBoolean() ? "exec" : "docker";
        JobKey key = List.of(WORK, WORK, PARENT, CRON).get(random.nextInt(4));
        long checkIndex = random.nextInt(4) == 0 ? 0 : ANY;
        ChildRequest child = child(random.nextBoolean() ? "x" : "");
        Map<String, String> meta = Map.of(random.nextBoolean() ? "other" : "steppe_member_loss", "?");
        List<Supplier<Object>> kinds = List.of(
                () -> batch(key, driver, 1 + random.nextInt(2)),
                () -> batch(WORK, driver, 1).withNodePool("none"),
                () -> parent(driver, PayloadRule.values()[random.nextInt(3)]),
                () -> parent(driver, PayloadRule.values()[random.nextInt(3)]),
                () -> cron(driver),
                () -> new Command.Submit(new Submission(batch(key, driver, 3), checkIndex, 0)
                        .with(Submission.PRESERVATION, new Preservation(true, true))
                        .with(Submission.EVAL_PRIORITY, random.nextInt(4) == 0 ? -1 : 0)),
                () -> new Command.Dispatch(child),
                () -> new Command.Dispatch(child.named("n" + random.nextInt(2))),
                () -> new Command.Dispatch(child.named("n" + random.nextInt(2))),
                () -> new Command.Dispatch(
                        new ChildRequest(PARENT, new TreeMap<>(meta), child.payload(), 0).named("m")),
                () -> new Command.PurgeJob(child.named("n" + random.nextInt(2)).childAt(0), 0),
                () -> new Command.ScaleGroup(
                        key, "g", List.of(-1, 0, 4, 1 << 30).get(random.nextInt(4)), checkIndex, 0),
                () -> new Command.RevertJob(key, random.nextInt(2), checkIndex, 0),
                () -> new Command.LaunchPeriodic(CRON, 1_000L * random.nextInt(2)),
                () -> new Command.AdoptJobs(
                        List.of(new Command.AdoptJobs.Adopted(batch(key, driver, 1), List.of())), 0),
                () -> new Command.DeregisterJob(key, random.nextBoolean(), random.nextInt(4) == 0 ? -1 : 0, false),
                () -> random.nextBoolean() ? ALLOW_ALL : ALLOW_DOCKER,
                () -> rejecting(random.nextInt(4) == 0));
        return kinds.get(random.nextInt(kinds.size())).get();
    }

    private List<String> responsesTo(int level, long seed) {
        open(level);
        Random random = new Random(seed);
        for (int i = 0; i < 60; i++) {
            post(anyRequest(random));
            if (random.nextInt(3) == 0) {
                server.work();
            } else if (random.nextInt(8) == 0) {
                server.settle();
            }
        }
        return responses();
    }

    @Test
    void respondsToRequestsThatFollowEachOtherWithoutWaitingAsApplyDid() {
        Set<String> seen = new TreeSet<>();
        for (long seed = 1; seed <= 30; seed++) {
            List<String> ofApply = responsesTo(4, seed);
            assertEquals(60, ofApply.size());
            assertEquals(ofApply, responsesTo(5, seed), "seed " + seed);
            seen.addAll(ofApply);
        }
        for (RefusalCode code : List.of(
                RefusalCode.JOBS_REJECTED,
                RefusalCode.DRIVER_NOT_ALLOWED,
                RefusalCode.PAYLOAD_MISSING,
                RefusalCode.META_FORBIDDEN,
                RefusalCode.JOB_INVALID,
                RefusalCode.COUNT_NEGATIVE,
                RefusalCode.PRIORITY_INVALID,
                RefusalCode.PARENT_STOPPED,
                RefusalCode.JOB_POOL_MISSING,
                RefusalCode.JOB_INDEX_CONFLICT,
                RefusalCode.JOB_NO_LONGER_PARAMETERIZED)) {
            assertTrue(seen.contains(code.name()), code + " never came up in " + seen);
        }
    }

    @Test
    void aDispatchWaitsForItsParentAndNothingOvertakesIt() {
        open(5);
        post(parent("exec", PayloadRule.REQUIRED));
        post(new Command.Dispatch(child("x")));
        post(new Command.StopJob(PARENT));
        server.work();

        assertEquals(1, log.open().size());
        assertEquals(List.of("version 0", "version 0", "version 0"), responses());
    }

    @Test
    void judgesWhatAJobPreservesOfTheVersionInFlight() {
        open(5);
        post(batch(WORK, "exec", JobRules.ALL_AT_ONCE_MAX + 1));
        Submission gang = new Submission(batch(WORK, "exec", 1).withAllAtOnce(true), ANY, 0);
        post(new Command.Submit(gang.with(Submission.PRESERVATION, new Preservation(true, false))));

        assertEquals(List.of("version 0", "JOB_INVALID"), responses());
    }

    @Test
    void submissionsAndDispatchesDoNotWaitForEachOther() {
        open(5);
        log.submit(parent("exec", PayloadRule.OPTIONAL));
        for (Object request : List.of(
                batch(WORK, "exec", 1),
                batch(WORK, "exec", 2),
                new Command.Dispatch(child("").named("a")),
                new Command.Dispatch(child("").named("b")),
                new Command.Dispatch(child("")))) {
            post(request);
            server.work();
        }

        assertEquals(5, log.open().size());
    }

    @Test
    void keepsARefusedJobOutOfTheLogAndAnswersItsNeighboursInOrder() {
        open(5);
        log.write(ALLOW_DOCKER);
        post(batch(WORK, "exec", 1));
        post(cron("docker"));
        post(parent("exec", PayloadRule.OPTIONAL));
        server.work();

        assertEquals(List.of(new Command.Submit(List.of(new Submission(cron("docker"), ANY, 0)))), log.open());
        assertEquals(List.of("DRIVER_NOT_ALLOWED", "version 0", "DRIVER_NOT_ALLOWED"), responses());
    }

    @Test
    void refusesOnlyAfterACommitHasShownThatItStillLeads() {
        open(5);
        post(new Command.Dispatch(child("")));
        server.work();

        assertEquals(List.of(), server.responses);
        assertEquals(List.of("JOB_NOT_FOUND"), responses());
    }

    @Test
    void decidesNothingInATermThatItsViewHasNotReached() {
        open(5);
        log.term++;

        assertInstanceOf(
                GatewayMessage.NotLeader.class, server.ask(new GatewayMessage.Submit(1, cron("exec"), ANY, 0)));
        assertNull(log.view().job(CRON));
    }

    @Test
    void decidesOnAJobThatFollowsTheRiseOfTheLevel() {
        open(4);
        log.write(ALLOW_DOCKER);
        log.membersLevel = OptionalInt.of(5);
        log.nowMs += 1_000;
        server.work();
        assertTrue(log.open().contains(new Command.RaiseLevel(5)));

        post(batch(WORK, "exec", 1));

        assertEquals(List.of("DRIVER_NOT_ALLOWED"), responses());
    }

    static Stream<Command> againstThePolicy() {
        Job invalid = batch(new JobKey("team", "new"), "exec", 1).withPriority(1 << 20);
        RolloutMembership membership =
                new RolloutMembership("r1", "local", List.of("local", "other"), 1, OnFailure.DEFAULT, 1, 1, 0);
        return Stream.of(
                new Command.Submit(invalid, ANY, 0),
                new Command.Submit(batch(WORK, "exec", 5), ANY, 0),
                new Command.Dispatch(child("forbidden")),
                new Command.ScaleGroup(WORK, "g", 1 << 20, ANY, 0),
                new Command.RevertJob(WORK, 0, ANY, 0),
                new Command.StageJob(
                        ServerFixture.twoRegionJob(invalid.key()).withKey(invalid.key()), 0, 0, membership, 0),
                new Command.LaunchPeriodic(CRON, 1_000),
                new Command.AdoptJobs(List.of(new Command.AdoptJobs.Adopted(invalid, List.of())), 0));
    }

    private CommandOutcome applyAt(int level, Command command) {
        open(level);
        List.of(batch(WORK, "exec", 1), batch(WORK, "exec", 2), parent("exec", PayloadRule.FORBIDDEN), cron("exec"))
                .forEach(log::submit);
        log.write(allowing(new AllowList(List.of("none"), List.of())));
        Refusal refusal = new JobPolicy().check(command, log.view());
        assertNotNull(refusal);
        CommandOutcome outcome = log.write(command);
        assertTrue(!(outcome instanceof CommandOutcome.Refused refused)
                || refused.refusal().equals(refusal));
        return outcome;
    }

    /** An earlier leader may have admitted it by another policy, so the mend of a policy needs no rule. */
    @ParameterizedTest
    @MethodSource("againstThePolicy")
    void applyStoresWhatThePolicyWouldRefuseFromLevelFiveOn(Command command) {
        assertInstanceOf(CommandOutcome.Refused.class, applyAt(4, command));
        assertFalse(applyAt(5, command) instanceof CommandOutcome.Refused);
    }
}
