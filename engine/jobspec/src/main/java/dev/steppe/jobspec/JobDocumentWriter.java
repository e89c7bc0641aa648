package dev.steppe.jobspec;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.TaskGroup;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;

/**
 * Writes a job in Nomad's JSON format, with defaults filled in and with the fields that {@link JobDocumentReader} kept.
 * Reading the output yields the same job. Durations are in nanoseconds.
 */
public final class JobDocumentWriter {

    // Fields written from the model; a kept field of the same name must not be written a second time.
    private static final Set<String> OF_JOB = Set.of(
            "ID",
            "Name",
            "Namespace",
            "Type",
            "Priority",
            "AllAtOnce",
            "Datacenters",
            "NodePool",
            "Constraints",
            "Affinities",
            "Spreads",
            "Meta",
            "Multiregion",
            "ParentID",
            "Dispatched",
            "TaskGroups");
    private static final Set<String> OF_PERIODIC =
            Set.of("Enabled", "Spec", "Specs", "SpecType", "ProhibitOverlap", "TimeZone");
    private static final Set<String> OF_PARAMETERIZED = Set.of("Payload", "MetaRequired", "MetaOptional");

    private final JsonGenerator out;
    private final ConditionWriter conditions;

    private JobDocumentWriter(JsonGenerator out) {
        this.out = out;
        conditions = new ConditionWriter(out);
    }

    /**
     * The job as one JSON object in UTF-8. Throws if the kept fields were not produced by a reader. Since defaults make
     * a document longer, a job with very many small tasks may exceed the reader's size limit.
     */
    public static byte[] write(Job job) throws OperatingFault {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator generator = JsonText.FACTORY.createGenerator(bytes)) {
            generator.writeStartObject();
            writeFields(job, generator);
            generator.writeEndObject();
        } catch (IOException e) {
            throw Invariant.broken("writing to memory failed", e.toString());
        }
        return bytes.toByteArray();
    }

    /**
     * Writes the fields of {@code job} into the object that {@code generator} has open. The caller adds the server's
     * own fields (status, version, indexes).
     */
    static void writeFields(Job job, JsonGenerator generator) throws IOException, OperatingFault {
        new JobDocumentWriter(generator).job(job);
    }

    private void job(Job job) throws IOException, OperatingFault {
        SortedMap<String, Json> kept = KeptFields.together(job.opaque(), Opaque.NONE, OF_JOB);
        out.writeStringField("ID", job.key().id());
        out.writeStringField("Name", job.name());
        out.writeStringField("Namespace", job.key().namespace());
        out.writeStringField("Type", job.type().text());
        out.writeNumberField("Priority", job.priority());
        out.writeBooleanField("AllAtOnce", job.allAtOnce());
        conditions.texts("Datacenters", job.datacenters());
        out.writeStringField("NodePool", job.nodePool());
        conditions.constraints(job.constraints());
        conditions.preferences(job.preferences());
        conditions.texts("Meta", job.settings().spelledOut());
        lineage(job.lineage(), kept);
        if (job.multiregion() != null) {
            multiregion(job.multiregion());
        }
        GroupWriter writer = new GroupWriter(out, conditions, job.type());
        out.writeArrayFieldStart("TaskGroups");
        for (TaskGroup group : job.groups()) {
            writer.group(group);
        }
        out.writeEndArray();
        JsonText.writeFields(kept, out);
    }

    private void lineage(Lineage lineage, SortedMap<String, Json> kept) throws IOException {
        Lineage.Periodic periodic = lineage.periodic();
        if (periodic != null) {
            out.writeObjectFieldStart("Periodic");
            out.writeBooleanField("Enabled", periodic.enabled());
            boolean isSingle = periodic.crons().size() == 1;
            out.writeStringField("Spec", isSingle ? periodic.crons().get(0) : "");
            conditions.texts("Specs", isSingle ? List.of() : periodic.crons());
            out.writeStringField("SpecType", "cron");
            out.writeBooleanField("ProhibitOverlap", periodic.prohibitOverlap());
            out.writeStringField("TimeZone", periodic.timeZone());
            JsonText.writeFields(KeptFields.part(kept, "Periodic", OF_PERIODIC), out);
            out.writeEndObject();
        }
        Lineage.Parameterized parameterized = lineage.parameterized();
        if (parameterized != null) {
            out.writeObjectFieldStart("ParameterizedJob");
            out.writeStringField("Payload", parameterized.payload().name().toLowerCase(Locale.ROOT));
            conditions.texts("MetaRequired", parameterized.metaRequired());
            conditions.texts("MetaOptional", parameterized.metaOptional());
            JsonText.writeFields(KeptFields.part(kept, "ParameterizedJob", OF_PARAMETERIZED), out);
            out.writeEndObject();
        }
        out.writeStringField("ParentID", lineage.parentId());
        out.writeBooleanField("Dispatched", lineage.dispatched());
    }

    /** Values that Nomad's strategy does not have are written only if they say something. */
    private void strategy(RolloutStrategy strategy) throws IOException {
        text("OnStall", strategy.onStall().text());
        text("OnUnreachable", strategy.onUnreachable().text());
        if (strategy.bakeMs() != 0) {
            out.writeNumberField("Bake", PolicyWriter.nanos(strategy.bakeMs()));
        }
        text("Approval", strategy.approval().text());
        text("Commit", strategy.commit().text());
    }

    private void text(String name, String value) throws IOException {
        if (!value.isEmpty()) {
            out.writeStringField(name, value);
        }
    }

    private void multiregion(Multiregion multiregion) throws IOException {
        out.writeObjectFieldStart("Multiregion");
        out.writeObjectFieldStart("Strategy");
        out.writeNumberField("MaxParallel", multiregion.maxParallel());
        out.writeStringField("OnFailure", multiregion.onFailure().text());
        strategy(multiregion.strategy());
        out.writeEndObject();
        out.writeArrayFieldStart("Regions");
        for (RegionSpec region : multiregion.regions()) {
            out.writeStartObject();
            out.writeStringField("Name", region.name());
            out.writeNumberField("Count", region.count());
            conditions.texts("Datacenters", region.datacenters());
            out.writeStringField("NodePool", region.nodePool());
            conditions.texts("Meta", region.meta());
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeEndObject();
    }
}
