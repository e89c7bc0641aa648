package dev.steppe.client.session;

import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.ClientRuntime;
import dev.steppe.model.placement.AllocationId;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;

/**
 * Keeps the ends of allocations, and answers for each allocation whose end the servers lack: with the kept report, or
 * as lost or forgotten if the client has no record of it. An end is kept as long as the allocation's record, since a
 * restore may bring the allocation back as live. Owned by the thread of its {@link ClientSession}.
 */
final class AllocationEnds {
    /** The latest ends are remembered without a record, so that a late response does not start them again. */
    private static final int LATEST_KEPT_COUNT = 50;

    private final ConcurrentMap<AllocationId, AllocationUpdate> changes;
    private final StoredTaskStates taskStates;
    private final ShutdownWatch shutdownWatch;
    /** In the order in which the servers have accepted the ends. */
    private final Set<AllocationId> ended = new LinkedHashSet<>();

    /** An answer is added to the unreported {@code changes}, unless the allocation has a change there already. */
    AllocationEnds(
            ConcurrentMap<AllocationId, AllocationUpdate> changes,
            StoredTaskStates taskStates,
            ShutdownWatch shutdownWatch) {
        this.changes = changes;
        this.taskStates = taskStates;
        this.shutdownWatch = shutdownWatch;
    }

    /** Reports an allocation that has begun under an earlier client, which has left no record of it. */
    void reportLost(AllocationId id, AllocationRun run) {
        run.isStopping = true; // The client killed its tasks when it started.
        changes.putIfAbsent(id, AllocationReports.lost(id));
    }

    /** The client reports nothing about an allocation whose spec it never got, or whose record it has lost. */
    void reportIfForgotten(ClientRuntime client, AllocationId id) {
        CompletionStage<Void> _ = client.allocations().thenAccept(knownIds -> {
            if (!knownIds.contains(id)) {
                changes.putIfAbsent(id, AllocationReports.forgotten(id));
            }
        });
    }

    /**
     * The servers keep the ports and volumes of a stopped allocation until its end, whose report they may have lost.
     */
    void repeatIfEnded(AllocationId id, AllocationRun run) {
        AllocationUpdate reported = run.reported;
        if (reported != null && reported.status().isTerminal()) {
            taskStates.forget(id);
            changes.putIfAbsent(id, reported);
        }
    }

    /** Keeps an end whose report the servers have accepted. */
    void keep(ClientRuntime client, AllocationId id, AllocationRun run) {
        if (!run.hasEnded) {
            run.hasEnded = true;
            shutdownWatch.ended(id);
            ended.add(id);
            client.disk().release(id);
        }
    }

    /** Forgets the older ends whose records are gone, and passes each of them to {@code onForgotten}. */
    void forgetOld(ClientRuntime client, Consumer<AllocationId> onForgotten) {
        Iterator<AllocationId> oldest = ended.iterator();
        for (int count = ended.size() - LATEST_KEPT_COUNT; count > 0; count--) {
            AllocationId id = oldest.next();
            if (!client.hasRecord(id)) {
                oldest.remove();
                onForgotten.accept(id);
                taskStates.forget(id);
            }
        }
    }
}
