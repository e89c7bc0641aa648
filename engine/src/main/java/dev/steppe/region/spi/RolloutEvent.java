package dev.steppe.region.spi;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.rollout.VerbOutcome;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** An event that a watcher receives. */
public sealed interface RolloutEvent {
    /**
     * An operator submitted a multi-region job here; requires exactly one {@link RolloutIntent.Reply}.
     *
     * @param ticket unique within the term
     * @param sourceHash hash of {@code job}, for {@link dev.steppe.model.rollout.RolloutMembership#sourceHash()}
     * @param submitTimeMs wall clock, for people only
     * @param checkIndexes refuse the job if a region's {@link RegionView#checkIndex()} is not the one given here;
     *     regions that are not named are not compared
     * @param isForced roll out although nothing would change
     */
    record Submitted(
            long ticket,
            Job job,
            long sourceHash,
            long submitTimeMs,
            SortedMap<String, Long> checkIndexes,
            boolean isForced)
            implements RolloutEvent {
        /** Takes an ordered copy. */
        public Submitted {
            checkIndexes = OrderedCopy.of(checkIndexes);
        }

        /** A submission without conditions. */
        public Submitted(long ticket, Job job, long sourceHash, long submitTimeMs) {
            this(ticket, job, sourceHash, submitTimeMs, Collections.emptySortedMap(), false);
        }
    }

    /**
     * An operator queries the rollout of a job, or wants to steer it in all of its regions; requires exactly one
     * {@link RolloutIntent.Report}. Only for watchers of SPI version 1 and up.
     *
     * @param ticket unique within the term
     * @param rolloutId the rollout that the operator means, which must be the newest; empty: whichever is the newest
     * @param verb what to do. Steppe's own commands send {@code status}, {@code hold}, {@code resume}, {@code release}
     *     and {@code abort}; a watcher may know others
     * @param arguments uninterpreted; Steppe's own commands send {@code region} for a single one, and {@code fresh} for
     *     a status that must not come from an earlier look
     */
    record Commanded(long ticket, JobKey job, String rolloutId, String verb, SortedMap<String, String> arguments)
            implements RolloutEvent {
        /** Takes an ordered copy. */
        public Commanded {
            arguments = OrderedCopy.of(arguments);
        }
    }

    /**
     * A deployment of a rollout changed in the own region. After a start this event also comes for each open
     * deployment, and for each that is its job's newest and failed or was stopped: other regions may still have to
     * react to it. The view is committed and applied. A job can have two open deployments, one running and one pending,
     * and each has its own events.
     */
    record Changed(RegionView view) implements RolloutEvent {}

    /** A rollout of this job changed in another region: a hint to look, without content. */
    record PeerChanged(String region, JobKey job) implements RolloutEvent {}

    /** The response to a {@link RolloutIntent.Look}, with regions in the requested order. */
    record Looked(long requestId, List<Seen> seen) implements RolloutEvent {
        /** Takes an ordered copy. */
        public Looked {
            seen = List.copyOf(seen);
        }

        /** One region; {@code view} is null if it did not answer in time: UNKNOWN. */
        public record Seen(String region, @Nullable RegionView view) {}
    }

    /**
     * The response to a {@link RolloutIntent.Stage} or {@link RolloutIntent.Move}.
     *
     * @param view the state of the region afterwards; null if UNKNOWN
     * @param detail why it was refused, else empty
     */
    record Answered(
            long requestId,
            String region,
            VerbOutcome outcome,
            @Nullable RegionView view,
            String detail) implements RolloutEvent {}
}
