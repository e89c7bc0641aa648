package dev.steppe.verify;

import static dev.steppe.verify.PlanScene.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.InPlace;
import dev.steppe.model.placement.Plan.Place;
import dev.steppe.model.placement.Plan.Stop;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment.Canaries;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The stops, updates in place and replacements of existing allocations. */
final class StopCheckTest {
    private static final Job APART = WEB.withConstraints(List.of(new Constraint("", "distinct_hosts", "true")));

    private PlanScene scene = new PlanScene(WEB);

    @ParameterizedTest
    @EnumSource(names = {"UPDATED", "MIGRATING", "RESCHEDULED", "CANARY", "RECONNECTED", "PURGED", "MEMBER_LOST"})
    void aPlainAllocationGivesNoSpecialReasonToStop(StopReason reason) {
        scene.refuses(stopping(scene.running(0, "n1"), reason), "cannot be stopped because: " + reason.text());
    }

    @Test
    void aSuccessorIsStoppedOnlyWhileItsPredecessorGoesOn() {
        AllocationId original = scene.running(0, "n1");
        AllocationId successor = scene.running(0, "n2");
        scene.change(successor, row -> row.previous(original));
        scene.accepts(stopping(successor, StopReason.RECONNECTED));

        scene.state().putAllocation(StateSamples.stopped(scene.state().allocation(original), 4));

        scene.refuses(stopping(successor, StopReason.RECONNECTED), "cannot be stopped");
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, DOWN, true", "RUNNING, DISCONNECTED, true", "UNKNOWN, READY, true", "RUNNING, READY, false"})
    void onlyASilentAllocationIsLost(ClientStatus client, NodeStatus node, boolean isLost) {
        AllocationId id = scene.allocation(0, "n1", DesiredStatus.RUN, client);
        scene.node(StateSamples.node("n1", 1_000), node);

        assertEquals(
                isLost ? "" : "allocation " + id + " is marked as lost, but its node is not down",
                scene.refusal(stopping(id, StopReason.LOST)));
    }

    @Test
    void anAllocationIsUpdatedToAnotherVersionOrDeployment() {
        AllocationId id = scene.running(0, "n1");
        scene.refuses(updating(id, false), "runs version 0 already");

        scene.deployment(0, DeploymentStatus.RUNNING, 0, Canaries.NONE);
        scene.accepts(updating(id, true));
        scene.change(id, row -> row.origin(new Allocation.Origin(1, 0, PlanScene.DEPLOYMENT_ID)));
        scene.refuses(updating(id, true), "runs version 0 already");
    }

    @Test
    void anUpdateNeedsItsGroup() {
        scene = new PlanScene(WEB, PlanScene.webWith(group -> group.withName("h")));
        scene.refuses(updating(scene.running(0, "n1"), false), "web.g[0] is not wanted in version 1");
    }

    @Test
    void anUpdateKeepsDistinctHostsDespiteTheStopsOfAService() {
        scene = new PlanScene(WEB, APART);
        AllocationId first = scene.running(0, "n1");
        scene.accepts(updating(first, false));

        AllocationId second = scene.running(1, "n1");

        scene.refuses(updating(first, false), "is on n1");
        scene.refuses(
                updating(first, false).stops(List.of(new Stop(second, false, StopReason.NOT_NEEDED))), "is on n1");
    }

    @Test
    void bothOfTwoUpdatesOnOneHostAreRefused() {
        scene = new PlanScene(WEB, APART);
        List<InPlace> updates =
                List.of(new InPlace(scene.running(0, "n1"), false), new InPlace(scene.running(1, "n1"), false));

        PlanVerdict verdict =
                new PlanVerifier().verify(scene.plan().updates(updates).build(), scene.state(), 0);

        assertInstanceOf(PlanVerdict.Refused.class, verdict);
        assertEquals(2, verdict.refusals().size());
        assertFalse(verdict.acceptsStop(0)
                || verdict.acceptsUpdate(0)
                || verdict.acceptsMark(0)
                || verdict.acceptsPlace(0));
    }

    @Test
    void anUpdatedAllocationHoldsItsHostUntilItsOwnReplacement() {
        scene = new PlanScene(WEB, APART);
        AllocationId old = scene.running(0, "n1");
        Place successor = scene.place(0, "n2").toBuilder().previous(old).build();
        Place other = scene.place(1, "n1");

        scene.accepts(stopping(old, StopReason.UPDATED).places(List.of(successor, other)));
        scene.accepts(stopping(old, StopReason.UPDATED).places(List.of(other)));
        scene.accepts(stopping(old, StopReason.NOT_NEEDED).places(List.of(other, successor)));
        scene.refuses(stopping(old, StopReason.UPDATED).places(List.of(other, successor)), "n1 refused");
    }

    @Test
    void anAllocationHasOneLiveSuccessor() {
        AllocationId failed = scene.allocation(0, "n1", DesiredStatus.STOP, ClientStatus.FAILED);
        AllocationId next = scene.running(0, "n2");
        Place again = scene.place(0, "n1").toBuilder().previous(failed).build();
        scene.change(failed, row -> row.history(History.NONE.withSuccessor(next, null)));

        scene.refuses(scene.placing(again), "which " + next + " replaces already");
        scene.accepts(stopping(next, StopReason.NOT_NEEDED).places(List.of(again)));
        scene.refuses(stopping(next, StopReason.NOT_NEEDED).places(List.of(again, again)), "is replaced twice");
    }

    @ParameterizedTest
    @CsvSource({
        "FAILED, RESCHEDULED, true, true",
        "FAILED, RESCHEDULED, false, false",
        "FAILED, NOT_NEEDED, true, false",
        "FAILED, NOT_NEEDED, false, true",
        "FAILED, MIGRATING, true, true",
        "RUNNING, MIGRATING, true, false",
        "RUNNING, MIGRATING, false, true"
    })
    void aReplacementCountsAsARescheduleByTheReasonOfItsStop(
            ClientStatus client, StopReason reason, boolean isRescheduled, boolean isValid) {
        AllocationId id = scene.allocation(0, "n1", DesiredStatus.RUN, client);
        scene.change(
                id, row -> row.history(History.NONE.withTransition(new History.Transition(true, false, false, false))));
        Place successor = scene.place(0, "n2").toBuilder()
                .previous(id)
                .rescheduled(isRescheduled)
                .build();

        assertEquals(
                isValid
                        ? ""
                        : "web.g[0] counts as a reschedule: " + isRescheduled + ", but replaces allocation " + id
                                + ", which is " + client,
                scene.refusal(stopping(id, reason).places(List.of(successor))));
    }

    @ParameterizedTest
    @CsvSource({"NOT_NEEDED, ''", "LOST, web.g[0] is one more than group g may have"})
    void onlyTheSuccessorOfALostAllocationNeedsRoomInItsGroup(StopReason reason, String refusal) {
        AllocationId id = scene.running(0, "n1");
        scene.running(0, "n2");
        scene.running(1, "n2");
        scene.node(StateSamples.node("n1", 1_000), NodeStatus.DOWN);
        Place successor = scene.place(0, "n2").toBuilder().previous(id).build();

        assertEquals(refusal, scene.refusal(stopping(id, reason).places(List.of(successor))));
    }

    private Plan.Builder stopping(AllocationId id, StopReason reason) {
        return scene.plan().stops(List.of(new Stop(id, reason == StopReason.LOST, reason)));
    }

    private Plan.Builder updating(AllocationId id, boolean inDeployment) {
        return scene.plan().updates(List.of(new InPlace(id, inDeployment)));
    }
}
