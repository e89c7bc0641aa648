package dev.steppe.reconcile;

import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan.StopReason;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides for allocations whose node has reconnected whether they or their replacements go on; see
 * {@code engine/docs/jobs/rescheduling.md#reconnection}.
 */
final class Reconnection extends GroupStep {
    static final Comparator<Allocation.Origin> BY_VERSION = Comparator.comparingLong(Allocation.Origin::jobCreateIndex)
            .thenComparingLong(Allocation.Origin::jobVersion);

    /** The allocations that go on. */
    final Map<AllocationId, Allocation> reconnected = new LinkedHashMap<>();
    /** The allocations to stop, with the reasons. */
    final Map<AllocationId, StopReason> stopped = new LinkedHashMap<>();

    private final AllocationClassifier classifier;

    Reconnection(GroupStep whole, AllocationClassifier classifier) {
        super(whole);
        this.classifier = classifier;
    }

    Reconnection add(Collection<Allocation> reconnecting) {
        for (Allocation allocation : reconnecting) {
            if (stopped.containsKey(allocation.id())) {
                continue; // It is a replacement itself, and has lost to its predecessor.
            }
            if (allocation.status().client() == ClientStatus.FAILED) {
                stopped.put(allocation.id(), StopReason.RESCHEDULED);
            } else if (isUnwanted(allocation)) {
                stopped.put(allocation.id(), StopReason.NOT_NEEDED);
            } else {
                compareWithSuccessors(allocation);
            }
        }
        return this;
    }

    private boolean isUnwanted(Allocation allocation) {
        History.Transition transition = allocation.history().transition();
        return transition.migrate()
                || transition.reschedule()
                || transition.forceReschedule()
                || !allocation.origin().isOf(job);
    }

    /**
     * Decides between the original and its replacements. An original that its client has not reported yet may have
     * ended, so it beats no replacement and loses to none.
     */
    private void compareWithSuccessors(Allocation original) {
        boolean isBeaten = false;
        Allocation successor = original.status().client() == ClientStatus.UNKNOWN ? null : successorOf(original);
        for (int links = 0; successor != null && links < allocations.count(); links++) {
            if (!successor.isServerTerminal()) {
                if (isSuccessorBetter(original, successor)) {
                    isBeaten = true;
                } else {
                    stopped.put(successor.id(), reasonToStop(successor));
                }
            }
            successor = successorOf(successor);
        }
        if (isBeaten) {
            stopped.put(original.id(), StopReason.NOT_NEEDED);
        } else {
            reconnected.put(original.id(), original);
        }
    }

    /**
     * The reason for stopping a replacement. Apply accepts RECONNECTED only while its direct predecessor is not
     * stopped.
     */
    private StopReason reasonToStop(Allocation successor) {
        Allocation previous = allocations.find(successor.previous());
        return previous != null && !previous.isServerTerminal() ? StopReason.RECONNECTED : StopReason.NOT_NEEDED;
    }

    /**
     * The allocation that has taken over the name; null if none has. An evicted allocation has no link to its
     * successor, so the later rows are searched.
     */
    private @Nullable Allocation successorOf(Allocation allocation) {
        History history = allocation.history();
        if (history.next() != null || history.preemptedBy() == null) {
            return allocations.find(history.next());
        }
        for (int position = allocations.positionOf(allocation.id()) + 1; position < allocations.count(); position++) {
            if (allocations.ordinal(position) == allocation.slot().ordinal()) {
                Allocation later = allocations.record(position);
                if (later.slot().equals(allocation.slot()) && !later.origin().canary()) {
                    return later;
                }
            }
        }
        return null;
    }

    private boolean isSuccessorBetter(Allocation original, Allocation successor) {
        ClientStatus client = successor.status().client();
        if (client == ClientStatus.FAILED || client == ClientStatus.LOST) {
            return false; // otherwise both would be stopped
        }
        if (BY_VERSION.compare(successor.origin(), original.origin()) > 0) {
            return true;
        }
        Disconnect.Keep keep = classifier.policiesOf(original).disconnect().reconcile();
        return switch (keep) {
            case KEEP_ORIGINAL -> false;
            case KEEP_REPLACEMENT -> true;
            case BEST_SCORE -> scoresBetter(original, successor);
            case LONGEST_RUNNING -> hasRunLonger(original, successor);
        };
    }

    private static boolean scoresBetter(Allocation original, Allocation successor) {
        boolean mayWin = successor.status().client() == ClientStatus.RUNNING
                || original.status().client() != ClientStatus.RUNNING;
        return mayWin && successor.score() > original.score();
    }

    private static boolean hasRunLonger(Allocation original, Allocation successor) {
        long originalMs = original.history().tasks().runningSinceMs();
        long successorMs = successor.history().tasks().runningSinceMs();
        if (originalMs == 0 && successorMs == 0) {
            return scoresBetter(original, successor);
        }
        return originalMs == 0 || (successorMs != 0 && successorMs <= originalMs);
    }
}
