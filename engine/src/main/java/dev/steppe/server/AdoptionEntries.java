package dev.steppe.server;

import dev.steppe.command.Command;
import dev.steppe.command.Command.AdoptWork.Work;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.PlanSize;
import java.util.ArrayList;
import java.util.List;

/** Splits the jobs of an adoption into log entries. A job is never split. */
final class AdoptionEntries {
    /** The limit on the jobs of one entry, by their estimated heap size, which is more than they take in the log. */
    private static final long ENTRY_MAX_BYTES = 512 << 10;

    private AdoptionEntries() {}

    /** The jobs of each entry, in their order. There is at least one entry, which may be empty. */
    static List<List<Work>> split(List<Work> jobs) {
        List<List<Work>> entries = new ArrayList<>();
        int start = 0;
        long bytes = 0;
        for (int i = 0; i < jobs.size(); i++) {
            long jobBytes = sizeOf(jobs.get(i));
            if (bytes + jobBytes > ENTRY_MAX_BYTES && i > start) {
                entries.add(jobs.subList(start, i));
                start = i;
                bytes = 0;
            }
            bytes += jobBytes;
        }
        entries.add(jobs.subList(start, jobs.size()));
        return entries;
    }

    private static long sizeOf(Work work) {
        long bytes = HeapSize.of(work.job());
        for (Command.AdoptJobs.Running row : work.running()) {
            bytes += sizeOf(row.held(), row.nodeId(), row.group());
        }
        for (Command.AdoptWork.Succeeded row : work.succeeded()) {
            bytes += sizeOf(Held.NONE, row.nodeId(), row.group());
        }
        return bytes;
    }

    private static long sizeOf(Held held, String nodeId, String group) {
        return PlanSize.ofPlace(held, false) + nodeId.length() + group.length();
    }
}
