package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.DecisionFields.Evaluated;
import dev.steppe.command.DecisionFields.LostParts;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.StopCause;
import dev.steppe.server.ServerFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The entries of a leader carry its decisions. The rules themselves are tested together with apply. */
final class DecidedEntriesTest {
    private ManualLog log = new ManualLog();
    private ManualServer server = new ManualServer(log);
    private AllocationId id = new AllocationId(1, 1);

    private void open(int level) {
        log = ManualLog.withNode(level);
        id = log.place(ServerFixture.job(JobKey.of("web"), 1)).get(0).id();
        log.pausePlanning(true);
        server = new ManualServer(log).lead();
        log.takeCommitted();
    }

    private Command.Report failure() {
        return Command.Report.of("n1", List.of(ReportItem.ended(id, Outcome.FAILED)));
    }

    private Fields decision(Trigger trigger) {
        return Fields.NONE
                .with(DecisionFields.REPORT_VIEW_INDEX, log.view().index())
                .with(DecisionFields.EVALUATED, List.of(new Evaluated(id, trigger)));
    }

    @Test
    void theEntryOfAReportHasTheDecisionAndItsView() {
        open(5);
        Command decided = new Command.Report(failure().nodes(), false, decision(Trigger.ALLOC_FAILURE));

        server.propose(failure());

        assertEquals(decided, log.takeCommitted().get(0));
    }

    @Test
    void anEntryOfLevel4HasNoDecision() {
        open(4);
        server.propose(failure());
        assertEquals(failure(), log.takeCommitted().get(0));
    }

    @Test
    void theClaimOfAWorkerIsDecidedLikeAStart() {
        open(5);
        log.write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DISCONNECTED));
        server.settle();
        NodeReport nothing = new NodeReport("n1", List.of());
        Command decided = new Command.SyncSession("first", 7, nothing, List.of(id), decision(Trigger.NODE_UPDATE));

        server.ask(new Propose(7, new Command.SyncSession("first", 7, nothing, List.of(id))));

        assertEquals(decided, log.takeCommitted().get(0));
    }

    @Test
    void refusesTheDecisionOfAClient() {
        open(5);
        Command forged = new Command.Report(failure().nodes(), false, decision(Trigger.RECONNECT));

        assertEquals(
                "the command cannot be read: only the leader decides on evaluations; leave that out",
                ((Refused) server.ask(new Propose(7, forged))).sentence());
    }

    @Test
    void theEntryOfARegistrationHasTheLossWhichNoClientMayState() {
        open(5);
        Node whole = MissingParts.NONE.publishedBy(ServerFixture.node("n1"), "record");
        log.write(new Command.RegisterNodes(List.of(whole)));
        Node smaller = whole.toBuilder().capacity(whole.capacity().memoryMib(1)).build();
        LostParts lost = new LostParts("n1", Resources.MAX.memoryMib(1), List.of(), List.of());
        Command decided =
                new Command.RegisterNodes(List.of(smaller), Fields.NONE.with(DecisionFields.LOST_PARTS, List.of(lost)));

        assertEquals(
                "the command cannot be read: only the leader decides what is lost; leave that out",
                ((Refused) server.ask(new Propose(7, decided))).sentence());
        server.propose(new Command.RegisterNodes(List.of(smaller)));

        assertEquals(decided, log.takeCommitted().get(0));
        assertEquals(StopCause.NODE_SHRUNK, log.view().allocation(id).status().cause());
    }

    @Test
    void aRegistrationIsComparedWithThoseThatNoViewShowsYet() {
        open(5);
        Node whole = MissingParts.NONE.publishedBy(ServerFixture.node("n1"), "record");
        log.write(new Command.RegisterNodes(List.of(whole)));
        server.settle();
        log.takeCommitted();
        Node larger =
                whole.toBuilder().capacity(whole.capacity().memoryMib(99_000)).build();

        server.post(new Propose(7, new Command.RegisterNodes(List.of(larger))));
        server.post(new Propose(8, new Command.RegisterNodes(List.of(whole))));
        server.settle();

        Resources limits = Resources.MAX.memoryMib(whole.capacity().memoryMb());
        assertEquals(
                List.of(new LostParts("n1", limits, List.of(), List.of())),
                ((Command.RegisterNodes) log.takeCommitted().get(1)).options().get(DecisionFields.LOST_PARTS));
    }
}
