package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Held;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NodeCommandSplitterTest {
    private static final List<String> IDS = List.of("a", "b", "c");
    private static final int COUNT = 33_000;

    @Test
    void theLeaderSplitsACommandForNodesWithManyAllocationsAndRespondsOnce() throws OperatingFault {
        try (SteppedCluster cluster = new SteppedCluster(true)) {
            SteppedCluster.Server leader = cluster.settledLeader();
            cluster.until(() -> leader.view().level() == ApplyRule.NEWEST_LEVEL);
            List<Node> nodes = IDS.stream().map(NodeCommandSplitterTest::node).toList();
            leader.propose(new Command.RegisterNodes(nodes));
            for (int i = 0; i < COUNT / 110; i++) {
                leader.propose(adoption("job-" + i, IDS.get(i % 3)));
            }
            cluster.until(() -> leader.responses.size() == 1 + COUNT / 110);
            StateView full = leader.view();
            leader.responses.clear();

            leader.propose(new Command.SetEligibility(IDS, NodeRow.Eligibility.INELIGIBLE));

            cluster.until(() -> !leader.responses.isEmpty());
            long index = assertInstanceOf(GatewayMessage.Accepted.class, leader.responses.get(0))
                    .index();
            assertEquals(
                    List.of(index - 1, index - 1, index),
                    IDS.stream().map(id -> leader.view().node(id).modifyIndex()).toList());
            assertEquals(1, leader.responses.size());
            assertSplit(
                    ids -> new Command.RegisterNodes(
                            ids.stream().map(NodeCommandSplitterTest::node).toList()),
                    full);
            assertSplit(ids -> new Command.SetNodeStatus(ids, NodeStatus.DOWN), full);
            assertSplit(ids -> new Command.DrainNodes(ids, DrainSpec.withoutDeadline()), full);
            assertSplit(
                    ids -> new Command.CancelDrain(
                            new Command.SetEligibility(ids, NodeRow.Eligibility.ELIGIBLE),
                            new TreeMap<>(Map.of("by", "me"))),
                    full);
        }
    }

    @Test
    void aRequestIsRefusedOnlyIfNoPartWasApplied() {
        Answer accepted = new GatewayMessage.Accepted(1, 7, -1);
        Answer lost = new GatewayMessage.Unknown(1, "lost");
        Answer refused = new GatewayMessage.Refused(1, Refusal.of(RefusalCode.NODE_NOT_FOUND, "c"));
        Answer partial = new GatewayMessage.Unknown(
                1, "only some of the nodes may have changed: node c does not exist; send the request again");

        assertEquals(List.of(lost), joined(accepted, lost, accepted));
        assertEquals(List.of(refused), joined(refused, refused));
        assertEquals(List.of(partial), joined(accepted, refused));
        assertEquals(List.of(partial), joined(refused, lost));
    }

    private static List<Answer> joined(Answer... parts) {
        List<Answer> responses = new ArrayList<>();
        List.of(parts).forEach(NodeCommandSplitter.joining(parts.length, responses::add));
        return responses;
    }

    private static void assertSplit(Function<List<String>, Command> commandOf, StateView view) {
        assertEquals(
                List.of(commandOf.apply(List.of("a", "b")), commandOf.apply(List.of("c"))),
                NodeCommandSplitter.of(commandOf.apply(IDS), view));
    }

    private static Node node(String id) {
        return Node.of(id, "dc1", new Resources(1_000_000, 1_000_000, 100_000_000));
    }

    private static Command adoption(String id, String nodeId) {
        Job job = Job.batch(id, TaskGroup.of("g", 110, Task.of("t", "exec", 1, 10)));
        List<Command.AdoptJobs.Running> rows = IntStream.range(0, 110)
                .mapToObj(ordinal -> new Command.AdoptJobs.Running("g", ordinal, nodeId, Held.NONE))
                .toList();
        return new Command.AdoptWork(List.of(new Command.AdoptWork.Work(job, rows, List.of())), 0);
    }
}
