package dev.steppe.api;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Required;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.JsonFromValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link WorkControl#resumePipeline}.
 *
 * @param jobs the jobs that run again, ordered by key; empty unless the request was accepted, and if nothing had failed
 */
public record Resumption(EngineAnswer answer, List<JobKey> jobs) {
    /** Refuses null, and takes an ordered copy. */
    public Resumption {
        Required.value("Resumption.answer", answer);
        jobs = Required.list("Resumption.jobs", jobs);
    }

    /** The JSON form, with one field for each kind of answer. All three are null if the engine was busy. */
    record Json(
            EngineAnswer.@Nullable Accepted accepted,
            EngineAnswer.@Nullable Refused refused,
            EngineAnswer.@Nullable Unknown unknown,
            List<JobKey> jobs) {}

    @JsonValue
    Json toJson() {
        return new Json(
                answer instanceof EngineAnswer.Accepted accepted ? accepted : null,
                answer instanceof EngineAnswer.Refused refused ? refused : null,
                answer instanceof EngineAnswer.Unknown unknown ? unknown : null,
                jobs);
    }

    @JsonFromValue
    static Resumption fromJson(Json json) {
        EngineAnswer answer = json.accepted() != null ? json.accepted() : json.refused();
        answer = answer != null ? answer : json.unknown();
        return new Resumption(answer != null ? answer : new EngineAnswer.Busy(), json.jobs());
    }
}
