package dev.steppe.pipeline;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.retention.Past;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A part of the list of jobs that an {@link OpenResumption} runs again. Apply removes the jobs that it skips, so in the
 * end the parts list the jobs for the response.
 */
public record ResumptionPart(String namespace, List<String> jobIds) {
    /** The parts, by their resumption and their number. The garbage collector deletes the rows. */
    public static final KeyValueTable<String, ResumptionPart> TABLE = new KeyValueTable<>(
            "resumption/",
            KeyCodec.NAME,
            RowCodec.json(
                    1,
                    part -> new JsonFields().put("Namespace", part.namespace).putUnlessEmpty("Jobs", part.jobIds),
                    fields -> new ResumptionPart(fields.text("Namespace"), fields.texts("Jobs"))),
            ResumptionPart::isOrphan);

    private static final int JOBS_MAX = 1_024;
    /** JSON takes at most six bytes for a character. */
    private static final int CHAR_MAX_BYTES = 6;
    /**
     * How long a part is kept: far longer than the leader takes to store the other parts, or a response to reach its
     * caller.
     */
    private static final long KEPT_MS = 600_000;

    /** Takes an ordered copy. */
    public ResumptionPart {
        jobIds = List.copyOf(jobIds);
    }

    /**
     * The first part of a list that is not empty. It has at least one job, and further jobs only up to
     * {@code bytesMax}.
     */
    public static ResumptionPart firstOf(List<JobKey> jobs, int bytesMax) {
        List<String> ids = new ArrayList<>();
        long bytes = 0;
        for (JobKey job : jobs) {
            bytes += CHAR_MAX_BYTES * (job.id().length() + 1L);
            if (ids.size() == JOBS_MAX || (bytes > bytesMax && !ids.isEmpty())) {
                break;
            }
            ids.add(job.id());
        }
        return new ResumptionPart(jobs.get(0).namespace(), ids);
    }

    /** The key of a part of the resumption that was planned on the view at {@code seenIndex}. */
    public static String keyOf(long seenIndex, int number) {
        return DependentRelease.sortable(seenIndex) + DependentRelease.sortable(number);
    }

    /** The value of a row; a part without jobs if there is no row, or it cannot be read. */
    public static ResumptionPart valueOf(@Nullable KeyValue row) {
        ResumptionPart none = new ResumptionPart("", List.of());
        try {
            return row == null ? none : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return none;
        }
    }

    /** The jobs of the resumption whose last part entry {@code index} has applied; empty if there is none. */
    static SortedSet<JobKey> jobsEndedBy(StateReads state, long index) {
        List<KeyValue> rows = state.keyValues(TABLE.prefix(), "", Integer.MAX_VALUE);
        SortedSet<JobKey> jobs = new TreeSet<>();
        KeyValue last = rows.stream()
                .filter(row -> row.modifyIndex() == index)
                .findFirst()
                .orElse(null);
        if (last != null) {
            String prefix = last.key()
                    .substring(0, last.key().indexOf('/', TABLE.prefix().length()) + 1);
            rows.stream()
                    .filter(row -> row.key().startsWith(prefix))
                    .map(ResumptionPart::valueOf)
                    .forEach(part -> part.jobIds.forEach(id -> jobs.add(new JobKey(part.namespace, id))));
        }
        return jobs;
    }

    /** Whether the part has expired. The marks of the garbage collector are the only clock that the state has. */
    private static boolean isOrphan(StateReads state, String key, KeyValue row) {
        OpenResumption open = OpenResumption.of(state);
        List<Past.Mark> marks = state.past().marks();
        if (marks.isEmpty() || (open != null && key.startsWith(DependentRelease.sortable(open.seenIndex())))) {
            return false;
        }
        Past.Mark last = marks.get(marks.size() - 1);
        return row.modifyIndex() <= state.past().indexAt(last.logTimeMs() - KEPT_MS, last);
    }
}
