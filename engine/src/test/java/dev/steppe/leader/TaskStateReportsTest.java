package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.access.Principal;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.placement.TaskStatesPacker;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.server.ServerFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a leader makes of the task states of old and new clients. */
final class TaskStateReportsTest {
    private static final PackedTaskStates RUNS = states(1);

    private ManualLog log = new ManualLog();
    private ManualServer server = new ManualServer(log);
    private AllocationId id = new AllocationId(1, 1);

    private static PackedTaskStates states(int eventCount) {
        TaskStatesPacker packer = new TaskStatesPacker()
                .task("t", TaskStatesPacker.Phase.RUNNING, false, 0)
                .times(0, 5, 0);
        for (int i = 0; i < eventCount; i++) {
            packer.event("Started", 5, "Task started by client", Map.of());
        }
        return packer.pack();
    }

    private void open(int level) {
        log = ManualLog.withNode(level);
        id = log.place(ServerFixture.job(JobKey.of("web"), 1)).get(0).id();
        log.pausePlanning(true);
        server = new ManualServer(log).lead();
        log.takeCommitted();
    }

    private ReportItem running() {
        return new ReportItem(id, ClientStatus.RUNNING, Health.UNKNOWN);
    }

    private Command.Report report(PackedTaskStates states) {
        return Command.Report.of("n1", List.of(running().withTaskStates(states)));
    }

    private Command json() {
        return new Command.WriteKeyValues(List.of(Write.put(TaskStateKeys.of(id), RUNS.json(), Command.ANY_INDEX)));
    }

    private Answer ask(Command command) {
        return server.ask(Principal.node(0), new Propose(7, command));
    }

    @Test
    void theMessagesOfOldAndNewClientsShareOneEntryWithCompactStates() {
        open(4);
        Command.Report plain = Command.Report.of("n1", List.of(running()));
        List.of(json(), plain, report(RUNS))
                .forEach(command -> server.post(Principal.node(0), new Propose(7, command)));
        server.settle();

        assertEquals(
                List.of(Command.Report.batch(Stream.of(
                                ReportItem.ofTaskStates(id, RUNS),
                                running(),
                                running().withTaskStates(RUNS))
                        .map(item -> new NodeReport("n1", List.of(item)))
                        .toList())),
                log.takeCommitted());
        Answer accepted = new Accepted(7, log.view().index(), -1);
        assertEquals(List.of(accepted, accepted, accepted), server.responses);
    }

    @Test
    void aClientFindsTheHashOfItsJsonInTheComparison() {
        open(4);
        ask(json());

        var known = (GatewayMessage.AllocationStates) server.ask(new GatewayMessage.ReadAllocationStates(8, "n1"));

        assertEquals(RUNS, log.view().taskStates(id).states());
        assertEquals(RUNS.json().hashCode(), known.states().get(0).taskStatesHash());
    }

    @Test
    void aRegionAtLevel3TakesOnlyJson() {
        open(3);

        assertEquals(
                RefusalCode.LEVEL_TOO_LOW,
                ((Refused) ask(report(RUNS))).refusal().code());
        assertInstanceOf(Accepted.class, ask(json()));
        assertEquals(List.of(json()), log.takeCommitted());
    }

    @Test
    void refusesStatesThatAreMalformedOrStandForTooLongAText() {
        open(4);

        assertEquals(
                "the command cannot be read: the task states of " + id + " are malformed; send them as JSON",
                ((Refused) ask(report(PackedTaskStates.wrap(new byte[] {1, 2})))).sentence());
        assertEquals(
                "the command cannot be read: the task states of " + id + " have "
                        + states(400).jsonBytes() + " bytes as JSON; they may have at most 32768",
                ((Refused) ask(report(states(400)))).sentence());
        assertEquals(List.of(), log.takeCommitted());
    }

    @Test
    void statesAloneDoNotEndTheWaitForTheReportOfANodeThatReturns() {
        open(4);
        log.write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DISCONNECTED));
        server = new ManualServer(log, 1, 10_000, -1).lead();
        server.ask(new GatewayMessage.Beat(6, List.of("n1")));

        ask(json());
        assertEquals(NodeStatus.INITIALIZING, log.view().node("n1").status());
        ask(report(RUNS));
        assertEquals(NodeStatus.READY, log.view().node("n1").status());
    }

    @Test
    void aFollowerSendsALeaderOfLevel3NoSuchReportAndTellsItsClient() {
        ManualLog ofFollower = new ManualLog(0);
        RecordedMembers members = new RecordedMembers(ofFollower);
        ClientRelay relay = ClientRelayTest.relayOf(ofFollower, members);
        ofFollower.skip(1);
        relay.onServerEvent(members.up(2, 3));
        List<Answer> responses = new ArrayList<>();

        relay.relay(new LeaderMessage.Request(new Propose(7, report(RUNS)), Principal.node(5), responses::add), true);
        relay.doWork();

        assertEquals(List.of(), members.sent);
        assertEquals(
                RefusalCode.PEER_TOO_OLD, ((Refused) responses.get(0)).refusal().code());
    }

    @Test
    void theQueueIsFullWhile32MebibytesWait() {
        open(4);
        Propose large = new Propose(7, report(PackedTaskStates.verbatim(Opaque.of(new byte[32_569]))));
        for (int i = 0; i <= 1_024; i++) { // Each counts as 32 KiB, and the first is proposed.
            server.post(Principal.node(0), large);
            server.work();
        }
        assertEquals(List.of(), server.responses);

        server.post(Principal.node(0), large);
        server.work();
        assertEquals(List.of(new GatewayMessage.Busy(7)), server.responses);
    }
}
