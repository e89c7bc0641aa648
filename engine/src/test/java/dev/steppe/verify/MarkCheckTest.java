package dev.steppe.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.FollowUp;
import dev.steppe.model.placement.Plan.Mark;
import dev.steppe.model.placement.Plan.MarkKind;
import dev.steppe.state.StateSamples;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Marks of allocations, and the follow-up evaluations that they refer to. */
final class MarkCheckTest {
    private static final Disconnect PATIENT = new Disconnect(77_000, 0, true, Disconnect.Keep.BEST_SCORE);

    private final PlanScene scene = new PlanScene(
            PlanScene.webWith(group -> group.withPolicies(GroupPolicies.OF_SERVICE.withDisconnect(PATIENT))));

    @ParameterizedTest
    @CsvSource({
        "RUN, RUNNING, DISCONNECTED, true",
        "RUN, RUNNING, DOWN, true",
        "RUN, RUNNING, READY, false",
        "RUN, FAILED, DISCONNECTED, false",
        "STOP, RUNNING, DISCONNECTED, false"
    })
    void aLiveAllocationOfASilentNodeIsDisconnected(
            DesiredStatus desired, ClientStatus client, NodeStatus node, boolean isValid) {
        AllocationId id = scene.allocation(0, "n1", desired, client);
        scene.node(StateSamples.node("n1", 1_000), node);

        assertEquals(
                isValid
                        ? ""
                        : "allocation " + id + " cannot be marked as disconnected: it has ended, or its node is"
                                + " connected",
                scene.refusal(disconnecting(id, 80_000)));
    }

    @ParameterizedTest
    @CsvSource({
        "RUN, UNKNOWN, '', READY, true",
        "RUN, RUNNING, RUNNING UNKNOWN, READY, true",
        "RUN, RUNNING, UNKNOWN RUNNING, READY, false",
        "RUN, RUNNING, '', READY, false",
        "RUN, UNKNOWN, '', DISCONNECTED, false",
        "STOP, UNKNOWN, '', READY, false"
    })
    void aDisconnectedAllocationOfAReadyNodeIsReconnected(
            DesiredStatus desired, ClientStatus client, String states, NodeStatus node, boolean isValid) {
        AllocationId id = scene.allocation(0, "n1", desired, client);
        List<History.ServerState> history = Stream.of(states.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(word -> new History.ServerState(ClientStatus.valueOf(word), 1))
                .toList();
        scene.change(id, row -> row.history(History.NONE.withStates(history, 0)));
        scene.node(StateSamples.node("n1", 1_000), node);

        assertEquals(
                isValid
                        ? ""
                        : "allocation " + id + " cannot be marked as reconnected: it has ended, or was not"
                                + " disconnected",
                scene.refusal(marking(new Mark(id, MarkKind.RECONNECTED, 0))));
    }

    @Test
    void aFollowUpIsDueInTheWindowOfItsAllocationOrUpToFiveSecondsBefore() {
        AllocationId id = scene.running(0, "n1");
        scene.change(
                id,
                row -> row.history(History.NONE.toBuilder().modifyTimeMs(1_000).build()));
        scene.node(StateSamples.node("n1", 1_000), NodeStatus.DISCONNECTED);

        scene.accepts(disconnecting(id, 73_001));
        scene.accepts(disconnecting(id, 87_000));
        scene.refuses(disconnecting(id, 73_000), "at 78000 to 87000");
        scene.refuses(disconnecting(id, 87_001), "at 78000 to 87000");
        scene.refuses(
                disconnecting(id, 0).followUps(List.of(new FollowUp(Trigger.ALLOC_FAILURE, 80_000))), "must be for");
    }

    @Test
    void aFollowUpHasATriggerOfAllocationsAndATime() {
        scene.accepts(scene.plan().followUps(List.of(new FollowUp(Trigger.ALLOC_FAILURE, 0))));
        scene.refuses(
                scene.plan().followUps(List.of(new FollowUp(Trigger.ALLOC_FAILURE, -1))), "no allocation needs a");
        scene.refuses(scene.plan().followUps(List.of(new FollowUp(Trigger.JOB_REGISTER, 1))), "no allocation needs a");
    }

    @Test
    void aMarkIsGivenOnceToAnAllocationOfTheJob() {
        AllocationId failed = scene.allocation(0, "n1", DesiredStatus.RUN, ClientStatus.FAILED);
        Mark mark = new Mark(failed, MarkKind.FOUND_NO_NODE, 0);

        scene.accepts(marking(mark));
        scene.refuses(marking(mark, mark), "has mark FOUND_NO_NODE twice");
        scene.refuses(marking(new Mark(failed, MarkKind.FOLLOW_UP, 0)), "has mark FOLLOW_UP with follow-up 0");
        scene.refuses(marking(new Mark(failed, MarkKind.FOLLOW_UP, 1)), "refers to follow-up 1, the plan has 0");
        scene.refuses(marking(new Mark(AllocationId.of(9, 9, 9), MarkKind.FOUND_NO_NODE, 0)), "does not belong to");
        scene.refuses(marking(new Mark(scene.running(1, "n1"), MarkKind.FOUND_NO_NODE, 0)), "cannot be rescheduled");
    }

    @Test
    void aFollowUpNeedsTheGroupOfItsAllocation() {
        AllocationId id = AllocationId.of(1, 1, 0);
        Job other = PlanScene.webWith(group -> group.withName("h"));
        scene.state().putAllocation(StateSamples.allocation(id, other, 0, "n1", 3));

        scene.refuses(disconnecting(id, 80_000), "its group is unknown");
    }

    private Plan.Builder marking(Mark... marks) {
        return scene.plan().marks(List.of(marks));
    }

    private Plan.Builder disconnecting(AllocationId id, long waitUntilMs) {
        return marking(new Mark(id, MarkKind.DISCONNECTED, 1))
                .followUps(List.of(new FollowUp(Trigger.MAX_DISCONNECT_TIMEOUT, waitUntilMs)));
    }
}
