package dev.steppe.jobspec;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The body of a request with a job, after the one pass over its bytes ({@link JsonIndex}). The job's template is the
 * object {@code Job} without the values of {@code ID}, {@code Name} and {@code Meta}. A long job has no template, nor
 * has a body without an index. Immutable.
 */
public final class JobBody {
    /** Longer jobs are rarely one of many. */
    private static final int JOB_MAX_BYTES = 32 << 10;

    private static final long OWN_MARKS = FieldMap.markOf("ID") | FieldMap.markOf("Name") | FieldMap.markOf("Meta");

    private final byte[] whole;
    private final Json.@Nullable Obj document;
    private final Map<String, Json> ownFields = new LinkedHashMap<>();
    /** Start and end of each piece of the template, in turn; empty if no job was found. */
    private final int[] pieces;

    private JobBody(byte[] whole) {
        this.whole = whole;
        JsonIndex index = whole.length <= JobRequest.BODY_MAX_BYTES ? JsonIndex.of(whole) : null;
        document = index != null && index.value(JsonIndex.ROOT) instanceof Json.Obj outer ? outer : null;
        pieces = index != null && document != null && document.field("Job") instanceof Json.Obj job
                ? split(index, ((FieldMap) job.fields()).entry(), ownFields)
                : new int[0];
    }

    /** Indexes {@code body}, which is not copied and must not change. */
    public static JobBody of(byte[] body) {
        return new JobBody(body);
    }

    private static int[] split(JsonIndex index, int job, Map<String, Json> ownFields) {
        IntArrayList cuts = new IntArrayList();
        cuts.addInt(index.fromOffset(job));
        for (int field = JsonIndex.firstChild(job); field < index.next(job); field = index.next(field)) {
            String name = (index.nameMark(field) & OWN_MARKS) == 0 ? "" : index.name(field);
            if (name.equalsIgnoreCase("ID") || name.equalsIgnoreCase("Name") || name.equalsIgnoreCase("Meta")) {
                ownFields.put(name, index.value(field));
                cuts.addInt(index.fromOffset(field));
                cuts.addInt(index.toOffset(field));
            }
        }
        cuts.addInt(index.toOffset(job));
        return cuts.toIntArray();
    }

    byte[] whole() {
        return whole;
    }

    /** Without positions; null if the body has no index. */
    Json.@Nullable Obj document() {
        return document;
    }

    /** The fields of the job that are no part of its template. */
    Json.Obj ownFields() {
        return new Json.Obj(ownFields, Json.Place.START);
    }

    /** The body, in which the fields of the job may be missing. Not to be changed. */
    public byte[] envelope() {
        if (pieces.length == 0) {
            return whole;
        }
        int headBytes = pieces[0] + 1;
        int closingBrace = pieces[pieces.length - 1] - 1;
        byte[] envelope = Arrays.copyOf(whole, headBytes + whole.length - closingBrace);
        System.arraycopy(whole, closingBrace, envelope, headBytes, whole.length - closingBrace);
        return envelope;
    }

    boolean hasTemplate() {
        return pieces.length > 0 && pieces[pieces.length - 1] - pieces[0] <= JOB_MAX_BYTES;
    }

    int templateHash() {
        CRC32C checksum = new CRC32C();
        for (int i = 0; i < pieces.length; i += 2) {
            checksum.update(whole, pieces[i], pieces[i + 1] - pieces[i]);
        }
        return (int) checksum.getValue();
    }

    /** A copy of the pieces of the template. */
    byte[][] template() {
        byte[][] template = new byte[pieces.length / 2][];
        Arrays.setAll(template, i -> Arrays.copyOfRange(whole, pieces[2 * i], pieces[2 * i + 1]));
        return template;
    }

    boolean hasTemplate(byte[][] template) {
        boolean isEqual = 2 * template.length == pieces.length;
        for (int i = 0; isEqual && i < template.length; i++) {
            isEqual = Arrays.equals(template[i], 0, template[i].length, whole, pieces[2 * i], pieces[2 * i + 1]);
        }
        return isEqual;
    }
}
