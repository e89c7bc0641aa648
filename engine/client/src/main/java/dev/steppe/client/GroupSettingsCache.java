package dev.steppe.client;

import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettingsReader;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the settings of a group once for all its allocations that arrive in a row. Owned by the client's thread. */
public final class GroupSettingsCache {
    private @Nullable Entry latest;

    private record Entry(JobType type, TaskGroup group, GroupSettings settings, List<String> problems) {}

    /** As {@link GroupSettingsReader#read}. */
    public GroupSettings read(JobType type, TaskGroup group, List<String> problems) {
        Entry entry = latest;
        if (entry == null || entry.type() != type || !entry.group().equals(group)) {
            List<String> found = new ArrayList<>();
            entry = new Entry(type, group, GroupSettingsReader.read(type, group, found), found);
            latest = entry;
        }
        problems.addAll(entry.problems());
        return entry.settings();
    }
}
