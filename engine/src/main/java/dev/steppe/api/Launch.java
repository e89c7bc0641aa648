package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.model.job.JobKey;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@link Engine#launch}.
 *
 * @param child the job that was started; null unless {@code answer} is {@link EngineAnswer.Accepted}
 */
public record Launch(EngineAnswer answer, @Nullable JobKey child) {
    /** Refuses null. */
    public Launch {
        Required.value("Launch.answer", answer);
    }

    /** The job that was started; throws {@code IllegalStateException} with the response if none was. */
    public JobKey job() {
        if (child == null) {
            throw new IllegalStateException("no child was started: " + answer);
        }
        return child;
    }
}
