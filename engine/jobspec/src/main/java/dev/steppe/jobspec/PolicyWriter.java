package dev.steppe.jobspec;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Scaling;
import dev.steppe.model.job.policy.Update;
import java.io.IOException;
import java.util.Set;
import java.util.SortedMap;

/** Writes what {@link Policies} reads, omitting policies that the job's type does not support. */
final class PolicyWriter {
    private static final Set<String> OF_UPDATE = Set.of(
            "MaxParallel",
            "HealthCheck",
            "MinHealthyTime",
            "HealthyDeadline",
            "ProgressDeadline",
            "Canary",
            "AutoRevert",
            "AutoPromote",
            "Stagger");
    private static final Set<String> OF_RESCHEDULE =
            Set.of("Attempts", "Interval", "Delay", "DelayFunction", "MaxDelay", "Unlimited");
    private static final Set<String> OF_MIGRATE =
            Set.of("MaxParallel", "HealthCheck", "MinHealthyTime", "HealthyDeadline");
    private static final Set<String> OF_DISCONNECT = Set.of("LostAfter", "StopOnClientAfter", "Replace", "Reconcile");
    private static final Set<String> OF_SCALING = Set.of("Min", "Max", "Enabled");

    private final JsonGenerator out;
    private final JobType type;

    PolicyWriter(JsonGenerator out, JobType type) {
        this.out = out;
        this.type = type;
    }

    static long nanos(long ms) {
        return Math.multiplyExact(ms, Times.NANOS_PER_MILLI);
    }

    void write(TaskGroup group, SortedMap<String, Json> kept) throws IOException {
        if (type == JobType.SERVICE || type == JobType.SYSTEM) {
            update(group.update());
            end("Update", kept, OF_UPDATE);
        }
        if (!type.isOnEveryNode()) {
            reschedule(group.policies().reschedule());
            end("ReschedulePolicy", kept, OF_RESCHEDULE);
        }
        if (type == JobType.SERVICE) {
            Migrate migrate = group.policies().migrate();
            out.writeObjectFieldStart("Migrate");
            out.writeNumberField("MaxParallel", migrate.maxParallel());
            out.writeStringField("HealthCheck", migrate.health().text());
            out.writeNumberField("MinHealthyTime", nanos(migrate.minHealthyTimeMs()));
            out.writeNumberField("HealthyDeadline", nanos(migrate.healthyDeadlineMs()));
            end("Migrate", kept, OF_MIGRATE);
        }
        Disconnect disconnect = group.policies().disconnect();
        out.writeObjectFieldStart("Disconnect");
        out.writeNumberField("LostAfter", nanos(disconnect.lostAfterMs()));
        if (!type.isOnEveryNode() || disconnect.stopOnClientAfterMs() != 0) { // Nomad refuses even 0 for such a job.
            out.writeNumberField("StopOnClientAfter", nanos(disconnect.stopOnClientAfterMs()));
        }
        out.writeBooleanField("Replace", disconnect.replace());
        out.writeStringField("Reconcile", disconnect.reconcile().text());
        end("Disconnect", kept, OF_DISCONNECT);
        Scaling scaling = group.policies().scaling();
        if (scaling != null) {
            out.writeObjectFieldStart("Scaling");
            out.writeNumberField("Min", scaling.min());
            out.writeNumberField("Max", scaling.max());
            out.writeBooleanField("Enabled", scaling.enabled());
            end("Scaling", kept, OF_SCALING);
        }
        if (group.policies().maxRunDurationMs() != 0) {
            out.writeNumberField("MaxRunDuration", nanos(group.policies().maxRunDurationMs()));
        }
    }

    private void update(Update update) throws IOException {
        out.writeObjectFieldStart("Update");
        out.writeNumberField("MaxParallel", update.maxParallel());
        out.writeStringField("HealthCheck", update.health().text());
        out.writeNumberField("MinHealthyTime", nanos(update.minHealthyTimeMs()));
        out.writeNumberField("HealthyDeadline", nanos(update.healthyDeadlineMs()));
        out.writeNumberField("ProgressDeadline", nanos(update.progressDeadlineMs()));
        out.writeNumberField("Canary", update.canary());
        out.writeBooleanField("AutoRevert", update.autoRevert());
        out.writeBooleanField("AutoPromote", update.autoPromote());
        out.writeNumberField("Stagger", nanos(update.staggerMs()));
    }

    private void reschedule(Reschedule reschedule) throws IOException {
        out.writeObjectFieldStart("ReschedulePolicy");
        out.writeNumberField("Attempts", reschedule.attempts());
        out.writeNumberField("Interval", nanos(reschedule.intervalMs()));
        out.writeNumberField("Delay", nanos(reschedule.delayMs()));
        out.writeStringField("DelayFunction", reschedule.growth().text());
        out.writeNumberField("MaxDelay", nanos(reschedule.maxDelayMs()));
        out.writeBooleanField("Unlimited", reschedule.unlimited());
    }

    /** Writes the kept, uninterpreted fields of the object and closes it. */
    private void end(String name, SortedMap<String, Json> kept, Set<String> written) throws IOException {
        JsonText.writeFields(KeptFields.part(kept, name, written), out);
        out.writeEndObject();
    }
}
