package dev.steppe.agent.object;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.keyvalue.ScalingEvent;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The counts of a job's groups, and who changed them. */
@Schema("JobScale")
public record JobScale(
        String jobId,
        String namespace,
        long jobCreateIndex,
        long jobModifyIndex,
        boolean jobStopped,
        Map<String, Group> taskGroups) {
    /** {@code events} is null if the group was never scaled. */
    public record Group(
            int desired,
            int placed,
            int running,
            int healthy,
            int unhealthy,
            @Nullable List<Event> events) {}

    /** {@code count} is null if the event changed no count. */
    @Schema("ScalingEvent")
    public record Event(
            @Nullable Integer count,
            int previousCount,
            boolean error,
            String message,
            @Schema(keywords = "'type': 'object'") @Nullable Object meta,
            long time,
            @Nullable String evalId,
            long createIndex) {
        public static Event of(ScalingEvent row, PublicIds ids) {
            ScalingEvent.Effect effect = row.effect();
            String evaluation = effect.evalId() == 0 ? effect.publicEvalId() : ids.evaluationText(effect.evalId());
            return new Event(
                    row.count() == ScalingEvent.NO_COUNT ? null : row.count(),
                    row.previousCount(),
                    row.isError(),
                    row.message(),
                    row.metaJson().isEmpty() ? null : new RawValue(row.metaJson()),
                    row.timeNs(),
                    evaluation.isEmpty() ? null : evaluation,
                    effect.index());
        }
    }
}
