package dev.steppe.model.job;

import dev.steppe.base.Required;

/**
 * How a new version moves over the regions of a job ({@code engine/docs/jobs/rollouts.md#strategy}). Equal in all
 * regions and on all servers.
 *
 * @param maxParallel how many regions may roll out at once; 0 = all
 * @param onFailure which other regions fail if one fails
 * @param onStall what happens to regions that wait while nothing moves anywhere
 * @param onUnreachable what happens to regions that wait for one that cannot be reached
 * @param bakeMs how long a region that is complete has to stay healthy before the next one starts
 * @param approval which regions wait for an approval after that
 * @param commit whether regions become successful one by one, or all or none
 */
public record RolloutStrategy(
        int maxParallel,
        OnFailure onFailure,
        Waiting onStall,
        Waiting onUnreachable,
        long bakeMs,
        Approval approval,
        Commit commit) {
    /** What becomes of a region that waits for others longer than the stall time. */
    public enum Waiting {
        /**
         * The default. As {@code onStall}, only a pending region fails; as {@code onUnreachable}, the settings of the
         * rollout watcher decide.
         */
        DEFAULT(""),
        /** The region goes on waiting, until an operator decides. */
        HOLD("hold"),
        /** The region fails. */
        FAIL("fail");

        private final String text;

        Waiting(String text) {
            this.text = text;
        }

        /** As written in a job file; empty for the default. */
        public String text() {
            return text;
        }
    }

    /** Which regions wait for an approval once they are complete. */
    public enum Approval {
        /** None. */
        NONE(""),
        /** The first one of the list: a canary region. */
        FIRST("first"),
        /** Each region. */
        EACH("each");

        private final String text;

        Approval(String text) {
            this.text = text;
        }

        /** As written in a job file; empty for none. */
        public String text() {
            return text;
        }

        /** Whether the region at {@code position} in the list, from 0, waits for an approval. */
        public boolean concerns(int position) {
            return this == EACH || (this == FIRST && position == 0);
        }
    }

    /** How regions become successful at the end of a rollout. */
    public enum Commit {
        /** One after the other; a region that fails meanwhile does not affect those that are successful. */
        FAST(""),
        /** All of them or none: each first promises not to fail any more. Needs {@link OnFailure#FAIL_ALL}. */
        STRICT("strict");

        private final String text;

        Commit(String text) {
            this.text = text;
        }

        /** As written in a job file; empty for the default. */
        public String text() {
            return text;
        }
    }

    /** Refuses null. */
    public RolloutStrategy {
        Required.value("RolloutStrategy.onFailure", onFailure);
        Required.value("RolloutStrategy.onStall", onStall);
        Required.value("RolloutStrategy.onUnreachable", onUnreachable);
        Required.value("RolloutStrategy.approval", approval);
        Required.value("RolloutStrategy.commit", commit);
    }

    /** A strategy with these values, and the defaults of all others. */
    public static RolloutStrategy of(int maxParallel, OnFailure onFailure) {
        return new RolloutStrategy(
                maxParallel, onFailure, Waiting.DEFAULT, Waiting.DEFAULT, 0, Approval.NONE, Commit.FAST);
    }

    /** Whether it only has values that release 0.1.0 knew. */
    public boolean isBasic() {
        return equals(of(maxParallel, onFailure));
    }

    /** A copy with another number of regions at once. */
    public RolloutStrategy withMaxParallel(int newMaxParallel) {
        return new RolloutStrategy(newMaxParallel, onFailure, onStall, onUnreachable, bakeMs, approval, commit);
    }

    /** A copy with another failure policy. */
    public RolloutStrategy withOnFailure(OnFailure newOnFailure) {
        return new RolloutStrategy(maxParallel, newOnFailure, onStall, onUnreachable, bakeMs, approval, commit);
    }
}
