package dev.steppe.claim;

import dev.steppe.model.job.JobKey;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A claim on a node or on an account: against whom it holds, and from when. */
public interface Promise {
    /** No start is expected, so no allocation is sure to end before it. */
    long UNKNOWN = 0;

    Precedence precedence();

    /** Log time at which the job is expected to start; the claim does not hold against work that ends by then. */
    long startMs();

    /** Which precedences hold against {@code job}, which may have a reservation among {@code promises}. */
    static Predicate<Precedence> binding(List<? extends Promise> promises, JobKey job, QueuePosition position) {
        for (int i = 0; i < promises.size(); i++) {
            Precedence own = promises.get(i).precedence();
            if (own.turn() != Precedence.NO_TURN && own.job().equals(job)) {
                return other -> other.binds(job, position) && !other.givesWayTo(own);
            }
        }
        return other -> other.binds(job, position);
    }

    /**
     * A bit for each of the first 64 promises that holds against every job from {@code position} on that runs until
     * {@code endMs} or longer. Allocates nothing.
     *
     * @param promises in {@link Precedence#ORDER}
     * @param namespace of those jobs; null = any
     */
    static long surelyBinding(
            List<? extends Promise> promises, @Nullable String namespace, QueuePosition position, long endMs) {
        long bits = 0;
        boolean hasHadTurn = false;
        for (int i = 0; i < Math.min(Long.SIZE, promises.size()); i++) {
            Promise promise = promises.get(i);
            Precedence precedence = promise.precedence();
            int lead = precedence.position().priority() - position.priority();
            boolean isSure = lead > 0 || precedence.yieldsTo() == null || (namespace != null && !hasHadTurn);
            if (lead < 0 || !isSure) {
                break; // The later ones have no higher priority, and with weights all have turns.
            }
            if (endMs > promise.startMs()
                    && precedence.sparedPriority() == 0
                    && precedence.binds(namespace == null ? "" : namespace, position)) {
                bits |= 1L << i;
            }
            hasHadTurn |= lead == 0 && precedence.job().namespace().equals(namespace);
        }
        return bits;
    }
}
