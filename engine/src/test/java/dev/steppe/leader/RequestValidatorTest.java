package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.command.Submission;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Submit;
import dev.steppe.leader.node.PendingRegistrations;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.StateStore;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class RequestValidatorTest {
    private static final String LONG = "x".repeat(70_000);

    private final RequestValidator validator = new RequestValidator(new CommandCodec(), 1 << 20);
    private final StateStore store = new StateStore();
    private final EngineFsm fsm = new EngineFsm(store, view -> {});

    /** A condition that no node can meet refuses a new job, but not an existing one. */
    @Test
    void letsAJobKeepTheConditionsThatItHas() {
        Constraint typo = new Constraint("${node.datacentre}", "=", "dc1");
        Job job = ServerFixture.job(JobKey.of("web"), 1).withConstraints(List.of(typo));
        Command command = new Command.Submit(job, Command.ANY_INDEX, 0);
        assertTrue(refusal(command).startsWith("Constraints[0].LTarget is ${node.datacentre}"), refusal(command));
        apply(command);
        assertEquals("", refusal(command));
    }

    @Test
    void knowsTheLengthOfAJobThatItDoesNotEncode() {
        Job first = ServerFixture.job(JobKey.of("web"), 1);
        for (String id : List.of("web", "w", "gr\u00fc\u00dfe", "x".repeat(100))) {
            Command command = new Command.Submit(first.named(new JobKey("other", id), id + "!"), id.length(), 7);
            assertEquals("", refusal(command));
            assertEquals(new CommandCodec().encode(command, new ExpandableArrayBuffer(), 0), validator.checkedBytes());
        }
    }

    @Test
    void keepsTheBytesOfEachJobUntilItsEntry() throws MalformedBytes {
        CommandCodec codec = new CommandCodec();
        RequestValidator keeping = new RequestValidator(codec, 1 << 20);
        Job first = ServerFixture.job(JobKey.of("web"), 1);
        List<Submission> jobs = Stream.of(
                        first,
                        first.instance(JobKey.of("meta"), "meta", new TreeMap<>(Map.of("a", "b"))),
                        first.named(JobKey.of("alike"), "alike"),
                        ServerFixture.job(JobKey.of("other"), 2))
                .map(job -> new Submission(job, Command.ANY_INDEX, 0))
                .toList();
        for (Submission job : jobs) {
            assertNull(keeping.refusal(new Command.Submit(job), store.view(), new PendingRegistrations()));
            keeping.keepBytes(job.job());
        }
        ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        Command all = new Command.Submit(jobs);
        assertEquals(all, new CommandCodec().decode(entry, 0, codec.encode(all, entry, 0)));
    }

    @Test
    void takesTheBytesOfAJobThatAnotherThreadHasValidatedAndOfNoOther() throws MalformedBytes {
        CommandCodec codec = new CommandCodec();
        RequestValidator refusingAll = new RequestValidator(codec, 1);
        Job job = ServerFixture.job(JobKey.of("web"), 1);
        Submit submit = new Submit(7, job, Command.ANY_INDEX, 0);
        Command command = new Command.Submit(job, Command.ANY_INDEX, 0);
        var validated = (LeaderMessage.Validated) new SubmissionChecks(1 << 20)
                .validated(
                        new LeaderMessage.ToLeader(new GatewayMessage.WithEffect(submit), response -> {}),
                        ApplyRule.NEWEST_LEVEL);
        refusingAll.remember(validated);
        Submit other = new Submit(8, job, Command.ANY_INDEX, 0);
        assertNotNull(refusingAll.refusal(other, command, store.view(), new PendingRegistrations()));
        assertNotNull(refusingAll.refusal(new Command.StopJob(job.key()), store.view(), new PendingRegistrations()));
        assertNull(refusingAll.refusal(submit, command, store.view(), new PendingRegistrations()));
        refusingAll.keepBytes(job);
        ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        assertEquals(codec.encode(command, entry, 0), refusingAll.checkedBytes());
        assertEquals(command, new CommandCodec().decode(entry, 0, refusingAll.checkedBytes()));

        refusingAll.remember(validated);
        refusingAll.forgetValidated();
        assertNotNull(refusingAll.refusal(submit, command, store.view(), new PendingRegistrations()));
    }

    @Test
    void leavesAJobThatIsInvalidOrTooLongToTheLeaderAgent() {
        Job job = ServerFixture.job(JobKey.of("web"), 1);
        Job unreadable = job.instance(job.key(), "web", new TreeMap<>(Map.of("\ud800", "a", "\ud801", "b")));
        for (Job invalid : List.of(ServerFixture.job(JobKey.of("a"), -1), periodic("Europe/Amsterdan"), unreadable)) {
            var request = new LeaderMessage.Request(new Submit(7, invalid, Command.ANY_INDEX, 0), false, unused -> {});
            assertSame(request, new SubmissionChecks(1 << 20).validated(request, ApplyRule.NEWEST_LEVEL));
        }
        var request = new LeaderMessage.Request(new Submit(7, job, Command.ANY_INDEX, 0), false, unused -> {});
        assertSame(request, new SubmissionChecks(10).validated(request, ApplyRule.NEWEST_LEVEL));
    }

    @Test
    void checksTheBytesOfACallOnThePostingThreadAndItsRulesOnTheLeaderAgent() {
        RequestValidator refusingAll = new RequestValidator(new CommandCodec(), 0);
        Fields leadersOwn = Fields.NONE.with(DecisionFields.REPORT_VIEW_INDEX, 1L);
        for (Fields fields : List.of(Fields.NONE, leadersOwn)) {
            Command call = new Command.SyncSession("s", 1, new NodeReport("n1", List.of()), List.of(), fields);
            var propose = new GatewayMessage.Propose(7, call);
            var message = new LeaderMessage.ToLeader(propose, response -> {});
            assertSame(message, new SubmissionChecks(1).validated(message, ApplyRule.NEWEST_LEVEL), "too long");

            refusingAll.remember(
                    (LeaderMessage.Validated) new SubmissionChecks(1 << 20).validated(message, ApplyRule.NEWEST_LEVEL));

            Refusal refusal = refusingAll.refusal(propose, call, store.view(), new PendingRegistrations());
            assertEquals(refusal(call), refusal == null ? "" : refusal.message());
            assertEquals(fields.equals(leadersOwn), refusal != null);
        }
    }

    @Test
    void theLeaderAgentDoesNotDecodeAJobThatWasPosted() {
        ManualServer server = new ManualServer(ManualLog.withNode()).lead();
        leaderBytes(server, "loads-the-classes", false);
        long postedBytes = leaderBytes(server, "posted", true);
        long directBytes = leaderBytes(server, "direct", false);
        assertTrue(postedBytes + 20_000 < directBytes, postedBytes + " and " + directBytes + " bytes");
    }

    /** What the leader agent allocates for a job with much meta. */
    private static long leaderBytes(ManualServer server, String id, boolean isPosted) {
        TreeMap<String, String> meta = new TreeMap<>();
        IntStream.range(0, 200).forEach(key -> meta.put(id + key, "value"));
        Job job = ServerFixture.job(JobKey.of(id), 1).instance(JobKey.of(id), id, meta);
        var request = new LeaderMessage.Request(new Submit(7, job, Command.ANY_INDEX, 0), false, server.responses::add);
        assertTrue(!isPosted || server.leader.post(request));
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long bytes = -thread.getCurrentThreadAllocatedBytes();
        if (!isPosted) {
            server.leader.onRequest(request);
        }
        server.leader.doWork();
        bytes += thread.getCurrentThreadAllocatedBytes();
        assertInstanceOf(GatewayMessage.Accepted.class, server.response());
        return bytes;
    }

    private static Command reports(String nodeId, int count) {
        ReportItem report =
                new ReportItem(new AllocationId(1, 1), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY);
        return Command.Report.of(nodeId, Collections.nCopies(count, report));
    }

    static Stream<Arguments> absurdities() {
        return Stream.of(
                Arguments.of(new Command.RegisterNodes(List.of(ServerFixture.node(LONG))), "Nodes[0].ID"),
                Arguments.of(
                        new Command.RegisterNodes(IntStream.range(0, 9_999)
                                .mapToObj(i -> ServerFixture.node("n" + "0".repeat(100) + i))
                                .toList()),
                        "the command would take"),
                Arguments.of(
                        new Command.RegisterNodes(Collections.nCopies(70_000, ServerFixture.node("n1"))),
                        "70000 nodes"),
                Arguments.of(new Command.StopJob(JobKey.of(LONG)), "a job id has 70000"),
                Arguments.of(new Command.StopJob(new JobKey(LONG, "a")), "a namespace has 70000"),
                Arguments.of(new Command.SetNodeStatus(List.of("n1", LONG), NodeStatus.DOWN), "a node id has 70000"),
                Arguments.of(
                        new Command.SetNodeStatus(Collections.nCopies(10_001, "n1"), NodeStatus.DOWN), "10001 nodes"),
                Arguments.of(reports(LONG, 1), "a node id has 70000"),
                Arguments.of(reports("n1", 70_000), "70000 allocations"),
                Arguments.of(new Command.Submit(ServerFixture.job(JobKey.of(LONG), 1), Command.ANY_INDEX, 0), "ID has"),
                Arguments.of(
                        new Command.Submit(ServerFixture.job(JobKey.of("a"), -1), Command.ANY_INDEX, 0),
                        "TaskGroups[0].Count is -1"),
                Arguments.of(
                        new Command.Submit(periodic("Europe/Amsterdan"), Command.ANY_INDEX, 0),
                        "Periodic.TimeZone is Europe/Amsterdan, which the JDK of this server does not know; did you mean"
                                + " Europe/Amsterdam?"));
    }

    private static Job periodic(String timeZone) {
        Lineage.Periodic times = new Lineage.Periodic(true, List.of("0 3 * * *"), false, timeZone);
        return ServerFixture.job(JobKey.of("nightly"), 1)
                .withType(JobType.BATCH)
                .withLineage(new Lineage(times, null, "", false));
    }

    @ParameterizedTest(name = "[{index}]") // The text of a long command takes seconds to build.
    @MethodSource("absurdities")
    void refusesInvalidCommandsWithAMessage(Command command, String message) {
        String refusal = refusal(command);
        assertTrue(refusal.startsWith(message), refusal.substring(0, Math.min(200, refusal.length())));
    }

    /** Half of a surrogate pair is written as a question mark, so the two keys would be read as one. */
    @Test
    void refusesACommandThatKeepsTheRulesButCannotBeDecoded() {
        apply(new Command.RegisterNodes(List.of(ServerFixture.node("n1"))));
        Command command = new Command.CancelDrain(
                new Command.SetEligibility(List.of("n1"), NodeRow.Eligibility.ELIGIBLE),
                new TreeMap<>(Map.of("\ud800", "a", "\ud801", "b")));

        assertNull(validator.violation(command, store.view(), new PendingRegistrations()));
        String refusal = refusal(command);
        assertTrue(refusal.startsWith("the command has no binary form: keys out of order"), refusal);
    }

    @Test
    void letsOrdinaryCommandsThrough() {
        apply(new Command.RegisterNodes(List.of(ServerFixture.node("n1"))));
        assertEquals("", refusal(new Command.RegisterNodes(List.of(ServerFixture.node("n1")))));
        assertEquals("", refusal(new Command.StopJob(JobKey.of("a"))));
        assertEquals("", refusal(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN)));
        assertEquals("", refusal(reports("n1", 10_000)));
        assertEquals("", refusal(new Command.Submit(ServerFixture.job(JobKey.of("a"), 3), Command.ANY_INDEX, 0)));
    }

    private String refusal(Command command) {
        Refusal refusal = validator.refusal(command, store.view(), new PendingRegistrations());
        return refusal == null ? "" : refusal.message();
    }

    private void apply(Command command) {
        long index = store.view().index() + 1;
        fsm.apply(new EntryPosition().at(index, 1, 0), command);
        fsm.applied(index, 0);
    }
}
