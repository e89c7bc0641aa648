package dev.steppe.agent.object;

import dev.steppe.command.Command.DeregisterJob;
import dev.steppe.keyvalue.StopIntent;
import java.util.concurrent.TimeUnit;

/**
 * A stop of a job in all regions that {@code region} has not confirmed.
 *
 * @param submitTime Unix nanoseconds; a version that was submitted later is not stopped
 * @param refusal why the region has not stopped the job; empty if it has not responded
 */
@Schema("PendingStop")
public record ApiPendingStop(
        String namespace, String jobId, String region, boolean purge, long submitTime, String refusal) {
    public static ApiPendingStop of(String region, StopIntent intent) {
        DeregisterJob stop = intent.command().stop();
        return new ApiPendingStop(
                stop.job().namespace(),
                stop.job().id(),
                region,
                stop.purge(),
                TimeUnit.MILLISECONDS.toNanos(intent.command().timeMs()),
                intent.refusal());
    }
}
