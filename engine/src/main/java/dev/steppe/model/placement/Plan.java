package dev.steppe.model.placement;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a planner proposes for one evaluation, and the versions of everything that it read. Takes effect
 * only after apply has verified it at the plan's own log index
 * ({@code engine/docs/reference/evaluations.md#lost-races}).
 *
 * @param evalId the planned evaluation; must be pending and belong to this job
 * @param basis the state of the job that the planner read
 * @param allAtOnce whether the plan is committed completely or not at all
 * @param places new allocations, at most {@link AllocationId#ROWS_MAX}
 * @param stops allocations to stop
 * @param updates allocations to update in place to the job version of the basis
 * @param deployment changes to deployments
 * @param marks other changes to allocations that stay
 * @param evictions allocations to preempt; each is committed only if its placement is
 * @param followUps evaluations of the job to create for later; referred to by position in this list, from 1
 * @param concludesAt index of the view on which it was planned, if the evaluation is complete once the whole plan is
 *     committed; 0 = the evaluation stays open
 */
public record Plan(
        long evalId,
        JobKey job,
        Basis basis,
        boolean allAtOnce,
        List<Place> places,
        List<Stop> stops,
        List<InPlace> updates,
        DeploymentChange deployment,
        List<Mark> marks,
        List<Eviction> evictions,
        List<FollowUp> followUps,
        long concludesAt) {
    /** A plan that only places, stops and updates allocations. */
    public Plan(
            long evalId,
            JobKey job,
            Basis basis,
            boolean allAtOnce,
            List<Place> places,
            List<Stop> stops,
            List<InPlace> updates,
            DeploymentChange deployment) {
        this(evalId, job, basis, allAtOnce, places, stops, updates, deployment, List.of(), List.of(), List.of());
    }

    /** A plan after which the evaluation stays open. */
    public Plan(
            long evalId,
            JobKey job,
            Basis basis,
            boolean allAtOnce,
            List<Place> places,
            List<Stop> stops,
            List<InPlace> updates,
            DeploymentChange deployment,
            List<Mark> marks,
            List<Eviction> evictions,
            List<FollowUp> followUps) {
        this(evalId, job, basis, allAtOnce, places, stops, updates, deployment, marks, evictions, followUps, 0);
    }

    /** Takes ordered copies. */
    public Plan {
        places = PlaceColumns.of(places);
        stops = List.copyOf(stops);
        updates = List.copyOf(updates);
        marks = List.copyOf(marks);
        evictions = List.copyOf(evictions);
        followUps = List.copyOf(followUps);
    }

    /** The same plan, after which the evaluation that was planned on the view at {@code index} is complete. */
    public Plan concludingAt(long index) {
        return new Plan(
                evalId, job, basis, allAtOnce, places, stops, updates, deployment, marks, evictions, followUps, index);
    }

    /** Whether committing it would change nothing. */
    public boolean isEmpty() {
        return places.isEmpty()
                && stops.isEmpty()
                && updates.isEmpty()
                && marks.isEmpty()
                && followUps.isEmpty()
                && deployment.isNone();
    }

    /**
     * The state of the job that the planner read; apply rejects the whole plan if any of it has changed.
     *
     * @param jobCreateIndex incarnation of the job
     * @param jobVersion version whose spec was planned
     * @param placementIndex last entry in which a plan changed the job's allocations
     * @param deploymentId the active deployment of that version, 0 if none
     * @param deploymentModifyIndex its modify index, 0 if none
     */
    public record Basis(
            long jobCreateIndex, long jobVersion, long placementIndex, long deploymentId, long deploymentModifyIndex) {}

    /**
     * A new allocation. Rejected if its node has changed or has no capacity left; the rest of the plan is still
     * committed unless it is all-at-once.
     *
     * @param nodeSpecIndex the {@code NodeRow.specIndex} that the planner read
     * @param jobVersion job version that it runs: that of the basis, or the newest stable version for the replacement
     *     of a lost allocation while the version of the basis is halted (its latest deployment failed or was cancelled)
     * @param inDeployment whether it belongs to the deployment of the basis or the one that this plan creates
     * @param previous allocation that it replaces: terminal, unknown, or stopped by this plan; null if none
     * @param score normalised, millionths, at most {@link #SCORE_MAX} either way
     * @param held assigned ports, cores and devices
     * @param canary whether it is a canary
     * @param rescheduled whether it counts as a reschedule attempt of a failed allocation
     */
    public record Place(
            String group,
            int ordinal,
            String nodeId,
            long nodeSpecIndex,
            long jobVersion,
            boolean inDeployment,
            @Nullable AllocationId previous,
            int score,
            Held held,
            boolean canary,
            boolean rescheduled) {
        /**
         * Largest stored score. Without spreads no score is above 1,000,000; with spreads it depends on their number
         * ({@code engine/docs/reference/scoring.md#spread}), and {@code verify} enforces this limit.
         */
        public static final int SCORE_MAX = 1_000_000_000;

        /** A placement without ports, cores or devices that is neither a canary nor rescheduled. */
        public Place(
                String group,
                int ordinal,
                String nodeId,
                long nodeSpecIndex,
                long jobVersion,
                boolean inDeployment,
                @Nullable AllocationId previous,
                int score) {
            this(
                    group,
                    ordinal,
                    nodeId,
                    nodeSpecIndex,
                    jobVersion,
                    inDeployment,
                    previous,
                    score,
                    Held.NONE,
                    false,
                    false);
        }

        /** A builder that starts with the components of this record. */
        public Builder toBuilder() {
            return new Builder(this);
        }

        /** Builds a placement. Used by one thread. */
        public static final class Builder {
            private String group;
            private int ordinal;
            private String nodeId;
            private long nodeSpecIndex;
            private long jobVersion;
            private boolean inDeployment;
            private @Nullable AllocationId previous;
            private int score;
            private Held held;
            private boolean canary;
            private boolean rescheduled;

            private Builder(Place start) {
                group = start.group;
                ordinal = start.ordinal;
                nodeId = start.nodeId;
                nodeSpecIndex = start.nodeSpecIndex;
                jobVersion = start.jobVersion;
                inDeployment = start.inDeployment;
                previous = start.previous;
                score = start.score;
                held = start.held;
                canary = start.canary;
                rescheduled = start.rescheduled;
            }

            public Builder group(String value) {
                group = value;
                return this;
            }

            public Builder ordinal(int value) {
                ordinal = value;
                return this;
            }

            public Builder nodeId(String value) {
                nodeId = value;
                return this;
            }

            public Builder nodeSpecIndex(long value) {
                nodeSpecIndex = value;
                return this;
            }

            public Builder jobVersion(long value) {
                jobVersion = value;
                return this;
            }

            public Builder inDeployment(boolean value) {
                inDeployment = value;
                return this;
            }

            public Builder previous(@Nullable AllocationId value) {
                previous = value;
                return this;
            }

            public Builder score(int value) {
                score = value;
                return this;
            }

            public Builder held(Held value) {
                held = value;
                return this;
            }

            public Builder canary(boolean value) {
                canary = value;
                return this;
            }

            public Builder rescheduled(boolean value) {
                rescheduled = value;
                return this;
            }

            public Place build() {
                return new Place(
                        group,
                        ordinal,
                        nodeId,
                        nodeSpecIndex,
                        jobVersion,
                        inDeployment,
                        previous,
                        score,
                        held,
                        canary,
                        rescheduled);
            }
        }
    }

    /**
     * An allocation to stop.
     *
     * @param lost whether its node is down, so that its client status becomes lost
     * @param followUp position of the follow-up that will check it; 0 = none
     */
    public record Stop(AllocationId id, boolean lost, StopReason reason, int followUp) {
        /** A stop without a follow-up. */
        public Stop(AllocationId id, boolean lost, StopReason reason) {
            this(id, lost, reason, 0);
        }
    }

    /**
     * A change to an allocation that keeps running.
     *
     * @param followUp position of the follow-up that will check it; 0 = none
     */
    public record Mark(AllocationId id, MarkKind kind, int followUp) {}

    /** The kind of change. */
    public enum MarkKind {
        /** A follow-up evaluation will check it. */
        FOLLOW_UP,
        /** Its node is disconnected: its client status becomes unknown, and it may still reconnect. */
        DISCONNECTED,
        /** Its node has reconnected: its client status is again the one that the client reports. */
        RECONNECTED,
        /** It was to be rescheduled, but no feasible node was found. */
        FOUND_NO_NODE
    }

    /**
     * An allocation to preempt.
     *
     * @param place position of the new allocation that preempts it, from 0
     */
    public record Eviction(AllocationId id, int place) {}

    /** An evaluation of the job to create for {@code waitUntilMs} (log time). */
    public record FollowUp(Evaluation.Trigger trigger, long waitUntilMs) {}

    /** Why an allocation is stopped ({@code engine/docs/measure/place.md#stops}). */
    public enum StopReason {
        NOT_NEEDED(StopCause.NOT_NEEDED),
        LOST(StopCause.NODE_LOST),
        UPDATED(StopCause.UPDATED),
        MIGRATING(StopCause.DRAINED),
        RESCHEDULED(StopCause.RESCHEDULED),
        CANARY(StopCause.CANARY),
        RECONNECTED(StopCause.RECONNECTED),
        PURGED(StopCause.PURGED),
        MEMBER_LOST(StopCause.MEMBER_LOST);

        private final StopCause cause;

        StopReason(StopCause cause) {
            this.cause = cause;
        }

        /** The cause that the allocation gets, unless apply knows a more exact one. */
        public StopCause cause() {
            return cause;
        }

        /** The reason in words, for people. */
        public String text() {
            return cause.text();
        }
    }

    /**
     * An allocation that is updated in place to the job version of the basis; its resources do not change.
     *
     * @param inDeployment whether it belongs to the deployment of the basis or the one that this plan creates
     * @param nodeSpecIndex the {@code NodeRow.specIndex} of its node when that passed the checks of embedders, which
     *     apply cannot repeat; 0 = the node may have changed
     */
    public record InPlace(AllocationId id, boolean inDeployment, long nodeSpecIndex) {
        /** An update that is valid on any registration of the node that meets the job's own conditions. */
        public InPlace(AllocationId id, boolean inDeployment) {
            this(id, inDeployment, 0);
        }
    }

    /**
     * Changes of a plan to the deployments of its job.
     *
     * @param create groups of a deployment to create for the job version of the basis; empty = none
     * @param cancelId an active deployment of another version that this plan cancels; 0 = none
     * @param complete whether the deployment of the basis is complete: successful, or blocked in a rollout
     * @param adjust groups whose goal in the deployment of the basis changes: for jobs that run on every node, because
     *     nodes were added or removed; for others, only to add canaries that it does not have yet
     */
    public record DeploymentChange(List<GroupGoal> create, long cancelId, boolean complete, List<GroupGoal> adjust) {
        /** No change. */
        public static final DeploymentChange NONE = new DeploymentChange(List.of(), 0, false);

        /** A change that adjusts no goals. */
        public DeploymentChange(List<GroupGoal> create, long cancelId, boolean complete) {
            this(create, cancelId, complete, List.of());
        }

        /** Takes ordered copies. */
        public DeploymentChange {
            create = List.copyOf(create);
            adjust = List.copyOf(adjust);
        }

        /** Whether it changes no deployment. */
        public boolean isNone() {
            return create.isEmpty() && cancelId == 0 && !complete && adjust.isEmpty();
        }
    }

    /** How many allocations of a group a deployment has to place, 0 and up, and how many canaries before promotion. */
    public record GroupGoal(String group, int desiredTotal, int desiredCanaries) {
        /** A goal without canaries. */
        public GroupGoal(String group, int desiredTotal) {
            this(group, desiredTotal, 0);
        }

        /**
         * The goals of a new deployment of {@code job}: all groups with an update policy, in the job's order. A plan
         * that creates a deployment carries exactly these; an empty list means that the job has no deployments.
         */
        public static List<GroupGoal> allOf(Job job) {
            return job.groups().stream()
                    .filter(group -> !group.update().isNone())
                    .map(group -> new GroupGoal(group.name(), group.count()))
                    .toList();
        }
    }

    /** A builder that starts with the components of this record. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds a plan. Used by one thread. */
    public static final class Builder {
        private long evalId;
        private JobKey job;
        private Basis basis;
        private boolean allAtOnce;
        private List<Place> places;
        private List<Stop> stops;
        private List<InPlace> updates;
        private DeploymentChange deployment;
        private List<Mark> marks;
        private List<Eviction> evictions;
        private List<FollowUp> followUps;
        private long concludesAt;

        private Builder(Plan start) {
            evalId = start.evalId;
            job = start.job;
            basis = start.basis;
            allAtOnce = start.allAtOnce;
            places = start.places;
            stops = start.stops;
            updates = start.updates;
            deployment = start.deployment;
            marks = start.marks;
            evictions = start.evictions;
            followUps = start.followUps;
            concludesAt = start.concludesAt;
        }

        public Builder evalId(long value) {
            evalId = value;
            return this;
        }

        public Builder job(JobKey value) {
            job = value;
            return this;
        }

        public Builder basis(Basis value) {
            basis = value;
            return this;
        }

        public Builder allAtOnce(boolean value) {
            allAtOnce = value;
            return this;
        }

        public Builder places(List<Place> value) {
            places = value;
            return this;
        }

        public Builder stops(List<Stop> value) {
            stops = value;
            return this;
        }

        public Builder updates(List<InPlace> value) {
            updates = value;
            return this;
        }

        public Builder deployment(DeploymentChange value) {
            deployment = value;
            return this;
        }

        public Builder marks(List<Mark> value) {
            marks = value;
            return this;
        }

        public Builder evictions(List<Eviction> value) {
            evictions = value;
            return this;
        }

        public Builder followUps(List<FollowUp> value) {
            followUps = value;
            return this;
        }

        public Builder concludesAt(long value) {
            concludesAt = value;
            return this;
        }

        public Plan build() {
            return new Plan(
                    evalId,
                    job,
                    basis,
                    allAtOnce,
                    places,
                    stops,
                    updates,
                    deployment,
                    marks,
                    evictions,
                    followUps,
                    concludesAt);
        }
    }
}
