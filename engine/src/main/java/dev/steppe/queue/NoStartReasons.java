package dev.steppe.queue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.pipeline.JobGate;
import dev.steppe.queue.ForecastFleet.Opening;
import dev.steppe.queue.ForecastFleet.Shape;
import dev.steppe.queue.ForecastJob.Part;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds out why a job gets no start from a {@link StartForecast}, which owns it. */
final class NoStartReasons {
    static final ExpectedStart TOO_FAR_BACK = ExpectedStart.unknown(ReasonCode.TOO_FAR_BACK.reason());

    private static final ExpectedStart SERVICES = ExpectedStart.unknown(ReasonCode.SERVICES_IN_THE_WAY.reason());

    private final StateView view;
    private final ForecastFleet fleet;
    private final Map<Shape, Room> roomWhenEmpty = new HashMap<>(); // look-up only
    private final Map<Shape, Room> roomAfterLastEnd = new HashMap<>(); // look-up only

    /** Openings by time, and their sum. */
    private record Room(List<Opening> openings, long count) {
        static Room of(List<Opening> openings) {
            return new Room(openings, ForecastJob.countOf(openings));
        }
    }

    NoStartReasons(StateView view, ForecastFleet fleet) {
        this.view = view;
        this.fleet = fleet;
    }

    static ExpectedStart dependsOn(String omission) {
        return ExpectedStart.unknown(ReasonCode.START_DEPENDS.with(omission));
    }

    /** Null unless the job is held or awaits others. */
    static @Nullable ExpectedStart ofGate(QueueEntry entry, StateView view) {
        if (!entry.isGated()) {
            return null;
        }
        JobGate gate = JobGate.of(view, entry.key());
        if (gate.isHeld()) {
            return ExpectedStart.unknown(ReasonCode.HELD.reason());
        }
        return gate.awaitsJobs()
                ? ExpectedStart.unknown(ReasonCode.AWAITS_JOB.reason())
                : dependsOn("another attempt to place it");
    }

    /** Null if the forecast can play the job. */
    @Nullable
    ExpectedStart ofUnplayable(QueueEntry entry) {
        if (entry.job.type().isOnEveryNode()) {
            return dependsOn("each node, since it runs on all of them");
        }
        JobVersion version = view.job(entry.key());
        if (version != null
                && view.cursorOfJob(entry.key()).hasLive(live -> !live.origin().isOf(version))) {
            return dependsOn("the allocations that it replaces");
        }
        return entry.groups().isEmpty() ? dependsOn("another attempt to place it") : null;
    }

    /** Null if the job could start in an empty region. */
    @Nullable
    ExpectedStart inEmptyRegion(ForecastJob job) {
        return ofParts(job, part -> {
            Room room =
                    roomWhenEmpty.computeIfAbsent(part.shape, shape -> Room.of(fleet.openingsWhenEmpty(shape.need)));
            if (room.count == 0) {
                return ExpectedStart.unknown(ReasonCode.NO_NODE_FITS.reason());
            } else if (job.omission == null && enough(job, part, room).isEmpty()) {
                return ExpectedStart.unknown(ReasonCode.GANG_FITS_NOWHERE.reason());
            }
            for (ForecastAccount account : part.charges.keySet()) {
                if (!account.admits(needOf(job, part, account), Usage.NONE)) {
                    ReasonCode code = account.id.isLimit() ? ReasonCode.EXCEEDS_LIMIT : ReasonCode.EXCEEDS_QUOTA;
                    return ExpectedStart.unknown(code.with(account.id.name()));
                }
            }
            return null;
        });
    }

    /** For a job that still waits when all work with a time limit has ended; {@code binding} holds against it. */
    ExpectedStart afterLastEnd(ForecastJob job, List<ForecastReservations.Holder> binding, long nowMs) {
        Job spec = job.entry.job;
        if (view.config().preemption().isAllowedFor(spec.type())
                && fleet.lowestPriority() <= PreemptionSearch.victimPriorityMax(spec.priority())) {
            return dependsOn("what it can preempt");
        }
        ExpectedStart reason = ofParts(job, part -> afterLastEnd(job, part, binding, nowMs));
        return reason == null
                ? dependsOn("how its allocations fit beside each other, and beside earlier jobs")
                : reason;
    }

    private @Nullable ExpectedStart afterLastEnd(
            ForecastJob job, Part part, List<ForecastReservations.Holder> binding, long nowMs) {
        Room room = roomAfterLastEnd.computeIfAbsent(
                part.shape, shape -> Room.of(fleet.openings(shape.need, Map.of(), null, ForecastFleet.MANY, nowMs)));
        List<Opening> needed = enough(job, part, room);
        if (needed.isEmpty()) {
            return SERVICES;
        }
        JobKey obstacle = needed.get(needed.size() - 1).ended();
        for (ForecastAccount account : part.charges.keySet()) {
            long startMs = account.startMs(needOf(job, part, account), Usage.NONE, nowMs);
            if (startMs == Ending.NEVER) {
                return SERVICES;
            }
            obstacle = obstacle == null && startMs > nowMs ? account.untimed() : obstacle;
        }
        for (int i = 0; obstacle == null && i < binding.size(); i++) {
            obstacle = binding.get(i).plan().obstacleTo(part);
        }
        return obstacle == null ? null : ExpectedStart.behind(obstacle);
    }

    /** The earliest openings with which the part can start; empty if there are too few. */
    private List<Opening> enough(ForecastJob job, Part part, Room room) {
        int count = part.neededCount();
        if (room.count < count) {
            return List.of();
        }
        fleet.countSteps(job.hasTopology() ? room.openings.size() : Math.min(count, room.openings.size()) / 4);
        return job.choices(room.openings).stream()
                .map(choice -> ForecastJob.first(count, choice))
                .filter(first -> ForecastJob.countOf(first) == count)
                .min(Comparator.comparingLong(
                        first -> first.get(first.size() - 1).timeMs()))
                .orElse(List.of());
    }

    /** What has to be free in the account for the part to start. */
    private static Usage needOf(ForecastJob job, Part part, ForecastAccount account) {
        return (job.isGang() ? job.parts : List.of(part))
                .stream()
                        .map(each ->
                                each.charges.getOrDefault(account, Usage.NONE).times(each.neededCount()))
                        .reduce(Usage.NONE, Usage::plus);
    }

    /** A gang has the gravest reason of any part. Another job has the mildest, and none if a part has none. */
    private static @Nullable ExpectedStart ofParts(ForecastJob job, Function<Part, @Nullable ExpectedStart> reasonOf) {
        List<ExpectedStart> reasons = new ArrayList<>();
        for (Part part : job.parts) {
            ExpectedStart reason = reasonOf.apply(part);
            if (reason != null) {
                reasons.add(reason);
            } else if (!job.isGang()) {
                return null;
            }
        }
        reasons.sort(Comparator.comparing(reason -> reason.obstacle().isEmpty()));
        return reasons.isEmpty() ? null : reasons.get(job.isGang() ? reasons.size() - 1 : 0);
    }
}
