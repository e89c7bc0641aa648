package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The specification that a command would give to a job. The budget and the apply level judge this instead of the
 * command, so that they treat equivalent requests alike, whichever command carries them.
 *
 * @param source empty if the command has none
 */
public record RequestedJob(Job spec, Opaque source) {
    /** The versions that {@code command} would store; none if it names a job, version or group that is missing. */
    public static List<RequestedJob> allOf(Command command, StateReads state) {
        return switch (command) {
            case Command.Submit submit -> {
                List<RequestedJob> jobs = new ArrayList<>(submit.items().size());
                for (Submission item : submit.items()) {
                    jobs.add(new RequestedJob(specOf(item, state), item.source()));
                }
                yield Collections.unmodifiableList(jobs);
            }
            case Command.StageJob stage -> only(stage.spec(), stage.source());
            case Command.RevertJob revert -> {
                JobVersion target = state.jobVersion(revert.job(), revert.version());
                yield target == null ? List.of() : only(target.spec(), Opaque.NONE);
            }
            case Command.ScaleGroup scaling -> ofScaling(scaling, state.job(scaling.job()));
            case Command.AdoptJobs adopt -> allOf(Command.AdoptWork.of(adopt), state);
            case Command.AdoptWork adopt ->
                adopt.jobs().stream()
                        .map(adopted -> new RequestedJob(adopted.job(), Opaque.NONE))
                        .toList();
            case Command.WithKeyValues combined -> allOf(combined.command(), state);
            default -> List.of();
        };
    }

    /** The job of {@code item}, with the values that it preserves from the stored job. */
    static Job specOf(Submission item, StateReads state) {
        JobVersion current =
                item.preservation().isEmpty() ? null : state.job(item.job().key());
        return current == null ? item.job() : item.preservation().apply(current.spec(), item.job());
    }

    private static List<RequestedJob> only(Job spec, Opaque source) {
        return List.of(new RequestedJob(spec, source));
    }

    private static List<RequestedJob> ofScaling(Command.ScaleGroup scaling, @Nullable JobVersion current) {
        if (current == null || current.spec().group(scaling.group()).isEmpty()) {
            return List.of();
        }
        int count = Math.max(0, Math.min(scaling.count(), JobRules.COUNT_MAX));
        Job spec = current.spec()
                .withGroups(current.spec().groups().stream()
                        .map(group -> group.name().equals(scaling.group()) ? group.withCount(count) : group)
                        .toList());
        Multiregion regions = spec.multiregion();
        // As if the count were submitted, so that it does not pass for an earlier scaling that is kept.
        return only(
                regions == null ? spec : spec.withMultiregion(regions.withUnscaledCounts(Collections.emptySortedMap())),
                Opaque.NONE);
    }

    /** Whether {@code spec} is that of {@code stored}, with the same or lower counts. */
    public static boolean isWithin(Job spec, JobVersion stored) {
        Job known = stored.spec();
        Job scaled = Interpolation.keepingScale(known, spec);
        if (scaled.groups().size() != known.groups().size() || !Objects.equals(regionsOf(scaled), regionsOf(known))) {
            return false;
        }
        for (int i = 0; i < known.groups().size(); i++) {
            TaskGroup group = scaled.groups().get(i);
            TaskGroup limit = known.groups().get(i);
            if (group.count() > limit.count() || !group.withCount(limit.count()).equals(limit)) {
                return false;
            }
        }
        // The effect of the multiregion block on this region is already part of the region's copy.
        return scaled.withGroups(known.groups())
                .withMultiregion(known.multiregion())
                .equals(known);
    }

    private static @Nullable List<String> regionsOf(Job job) {
        Multiregion multiregion = job.multiregion();
        return multiregion == null ? null : multiregion.regionNames();
    }
}
