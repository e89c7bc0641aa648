package dev.steppe.jobspec;

import dev.steppe.keyvalue.JobSource;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The body of a request that submits, plans or validates a job: the job and what is said about it.
 *
 * <p>The region of the job is decided by the request, and is not kept with the job.
 *
 * @param reading the job, or what is wrong with it
 * @param region the region that the body or the job names; empty if none
 * @param checkIndex the job must have this index, 0 if it must not exist; -1 = not checked
 * @param checkIndexes the same for the regions of a job of several ones, by region; empty if not checked
 * @param source the file that the job was made of; null if the body has none
 * @param origin where the job was read from; null if it has none of the fields that only a server sets
 */
public record JobRequest(
        JobReading reading,
        String region,
        long checkIndex,
        SortedMap<String, Long> checkIndexes,
        @Nullable JobSource source,
        @Nullable Origin origin) {
    /** Longest body: a job, and the file that it was made of. */
    public static final int BODY_MAX_BYTES = 4 << 20;

    private static final List<String> SET_BY_SERVERS =
            List.of("CreateIndex", "ModifyIndex", "JobModifyIndex", "SubmitTime");

    private static final String NO_JOB = "Job must be specified";

    /** A job was read from {@code region} in {@code version}, which is {@link Long#MAX_VALUE} if it is not named. */
    public record Origin(String region, long version) {}

    /** The body is no JSON, or has no job. */
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        private Malformed(String message) {
            super(message);
        }
    }

    /** What the object {@code Job} of a body says. */
    record JobPart(
            JobReading reading, String region, @Nullable Origin origin) {}

    /** Reads a body; a {@code namespace} that is not empty replaces that of the job. */
    public static JobRequest read(byte[] body, String namespace) throws Malformed {
        Json.Obj outer = parse(body);
        return of(outer, jobOf(outer, namespaceOf(outer, namespace)));
    }

    private static Json.Obj parse(byte[] body) throws Malformed {
        try {
            if (JsonText.parse(body, BODY_MAX_BYTES) instanceof Json.Obj outer) {
                return outer;
            }
        } catch (JsonText.Refused refusal) {
            throw new Malformed(message(refusal.problem()));
        }
        throw new Malformed(NO_JOB);
    }

    /** The namespace that replaces that of the job; empty if none does. */
    static String namespaceOf(Json.Obj outer, String ofQuery) {
        return ofQuery.isEmpty() ? textOf(outer.field("Namespace")) : ofQuery;
    }

    static JobPart jobOf(Json.Obj outer, String namespace) throws Malformed {
        if (!(outer.field("Job") instanceof Json.Obj job)) {
            throw new Malformed(NO_JOB);
        }
        Map<String, Json> fields = new TreeMap<>();
        FieldMap.forEachSet(job.fields(), fields::put);
        String region = textOf(fields.remove(job.written("Region")));
        if (!namespace.isEmpty()) {
            fields.put(job.written("Namespace"), new Json.Text(namespace, job.place()));
        }
        return new JobPart(JobDocumentReader.read(new Json.Obj(fields, job.place())), region, originOf(job, region));
    }

    /** The request of {@code job}, with the fields of {@code outer} beside it. */
    static JobRequest of(Json.Obj outer, JobPart job) throws Malformed {
        String outerRegion = textOf(outer.field("Region"));
        boolean isChecked = outer.field("EnforceIndex") instanceof Json.Bool flag && flag.value();
        return new JobRequest(
                job.reading(),
                outerRegion.isEmpty() ? job.region() : outerRegion,
                isChecked ? indexOf(outer.field("JobModifyIndex")) : -1,
                indexesOf(outer.field("CheckIndexes")),
                JobSourceReader.read(outer.field("Submission")),
                job.origin());
    }

    private static @Nullable Origin originOf(Json.Obj job, String region) {
        boolean wasRead = false;
        for (String name : SET_BY_SERVERS) {
            wasRead |= numberOf(job.field(name)) > 0;
        }
        long version = numberOf(job.field("Version"));
        return wasRead ? new Origin(region, version < 0 ? Long.MAX_VALUE : version) : null;
    }

    /** -1 unless {@code value} is a whole number. */
    private static long numberOf(@Nullable Json value) {
        try {
            return value instanceof Json.Num number ? Long.parseLong(number.digits()) : -1;
        } catch (NumberFormatException fraction) {
            return -1;
        }
    }

    private static String textOf(@Nullable Json value) {
        return value instanceof Json.Text text ? text.value() : "";
    }

    private static SortedMap<String, Long> indexesOf(@Nullable Json value) throws Malformed {
        SortedMap<String, Long> indexes = new TreeMap<>();
        if (value instanceof Json.Obj object) {
            for (Map.Entry<String, Json> entry : object.fields().entrySet()) {
                indexes.put(entry.getKey(), indexOf(entry.getValue()));
            }
        }
        return indexes;
    }

    private static long indexOf(@Nullable Json value) throws Malformed {
        try {
            return value instanceof Json.Num number ? Long.parseLong(number.digits()) : 0;
        } catch (NumberFormatException e) {
            throw new Malformed("JobModifyIndex is no index");
        }
    }

    /**
     * The messages about the job without positions: whoever sent the request wrote another file, from which a program
     * made this body.
     */
    public List<String> problems() {
        return reading instanceof JobReading.Refused refused
                ? refused.problems().stream().map(JobRequest::message).toList()
                : List.of();
    }

    private static String message(DocumentProblem problem) {
        String position = " (line " + problem.line() + ", column " + problem.column() + ")";
        return problem.message().replace(position, "");
    }
}
