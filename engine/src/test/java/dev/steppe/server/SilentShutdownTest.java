package dev.steppe.server;

import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A successor does not start beside a predecessor whose node fell silent before it heard of the stop. */
final class SilentShutdownTest extends MoveScene {
    /** Moves web[0] from a to d, stopping it first; a goes down a minute later, without having reported the end. */
    private Allocation stopOnSilentNode(long stopAfterMs) {
        Job job = service("web", 2, task());
        TaskGroup group = job.groups().get(0);
        Disconnect policy = new Disconnect(0, stopAfterMs, false, Disconnect.DEFAULT.reconcile());
        adopt(job.withGroups(List.of(group.withPolicies(group.policies().withDisconnect(policy)))), "a", "b");
        Allocation predecessor = live("web", 0);
        rebalance(move("web", 0, "d"));
        idle(Duration.ofMinutes(1));
        assertEquals(List.of(predecessor.id()), awaited());
        manual.must(engine().down("a"));
        return predecessor;
    }

    private List<AllocationId> awaited() {
        return engine().view().startsAfter(on("d").get(0).id());
    }

    @Test
    void awaitsThePredecessorUntilItsClientHasStoppedIt() {
        Allocation predecessor = stopOnSilentNode(30_000);

        idle(Duration.ofSeconds(30));
        manual.must(engine().evaluate(predecessor.slot().job(), false));
        assertEquals(List.of(predecessor.id()), awaited());
        assertEquals(
                1,
                engine().view().evaluations(predecessor.slot().job()).stream()
                        .filter(row -> !row.status().isTerminal())
                        .count());
        idle(Duration.ofSeconds(10));
        assertEquals(List.of(), awaited());
        assertEquals(
                Allocation.ClientStatus.LOST,
                engine().view()
                        .allocation(predecessor.id())
                        .orElseThrow()
                        .status()
                        .client());
    }

    @Test
    void doesNotBeginTheWaitAgainWhenTheNodeIsCollected() {
        AllocationId id = stopOnSilentNode(30_000).id();
        long downMs = engine().view().allocation(id).orElseThrow().history().modifyTimeMs();
        idle(Duration.ofSeconds(20));

        engine().collect();
        idle(Duration.ofSeconds(1));

        assertEquals(
                List.of(new History.ServerState(Allocation.ClientStatus.LOST, downMs)),
                engine().view().allocation(id).orElseThrow().history().states());
    }

    @Test
    void doesNotAwaitAPredecessorThatItsClientKeeps() {
        stopOnSilentNode(0);

        assertEquals(List.of(), awaited());
    }
}
