package dev.steppe.jobspec;

import dev.steppe.jobspec.JobRequest.Malformed;
import dev.steppe.model.job.Job;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Reads requests as {@link JobRequest#read} does, with equal results, but reads each template once (see
 * {@link JobBody}). Jobs of one template share their objects, by which later checks recognize them. Whatever is wrong
 * with a request is found and worded by parsing it with positions. Thread-safe.
 */
public final class JobRequestReader {
    /** A power of two. A template has two places; a new one displaces the older of both. */
    private static final int TEMPLATES_MAX = 256;

    private final AtomicReferenceArray<@Nullable Template> templates = new AtomicReferenceArray<>(TEMPLATES_MAX);

    /** A job that was accepted, with the bytes of its template and the namespace that replaced its own. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared, and never handed out.
    private record Template(int hash, byte[][] bytes, String namespace, JobRequest.JobPart part) {}

    /** A reader that knows no template. */
    public JobRequestReader() {}

    /** Reads a body; a {@code namespace} that is not empty replaces that of the job. */
    public JobRequest read(JobBody body, String namespace) throws Malformed {
        JobRequest accepted = accepted(body, namespace);
        return accepted == null ? JobRequest.read(body.whole(), namespace) : accepted;
    }

    /** Null if the body has no index, or its job is refused. */
    private @Nullable JobRequest accepted(JobBody body, String namespace) throws Malformed {
        Json.Obj document = body.document();
        if (document == null) {
            return null;
        }
        String wanted = JobRequest.namespaceOf(document, namespace);
        int hash = body.templateHash() + 2 * wanted.hashCode();
        int place = hash & (TEMPLATES_MAX - 2);
        Template template = find(place, hash, body, wanted);
        JobRequest.JobPart part = template == null ? null : instance(template.part(), body.ownFields());
        if (part == null) {
            part = JobRequest.jobOf(document, wanted);
            if (part.reading() instanceof JobReading.Refused) {
                return null;
            }
            // An instance takes its whole meta from Meta, so no field of a template may add to that.
            if (template == null
                    && body.hasTemplate()
                    && document.field("Job") instanceof Json.Obj job
                    && !SettingFields.addToMetaOf(job)) {
                templates.set(place + 1, templates.getAndSet(place, new Template(hash, body.template(), wanted, part)));
            }
        }
        return JobRequest.of(document, part);
    }

    private @Nullable Template find(int firstPlace, int hash, JobBody body, String namespace) {
        for (int place = firstPlace; place <= firstPlace + 1; place++) {
            Template template = templates.get(place);
            if (template != null
                    && template.hash() == hash
                    && body.hasTemplate()
                    && template.namespace().equals(namespace)
                    && body.hasTemplate(template.bytes())) {
                return template;
            }
        }
        return null;
    }

    private static JobRequest.@Nullable JobPart instance(JobRequest.JobPart template, Json.Obj ownFields) {
        JobReading.Accepted first = (JobReading.Accepted) template.reading();
        Job job = JobDocumentReader.instance(first.job(), ownFields);
        return job == null
                ? null
                : new JobRequest.JobPart(
                        new JobReading.Accepted(job, first.warnings(), first.literalGroups()),
                        template.region(),
                        template.origin());
    }
}
