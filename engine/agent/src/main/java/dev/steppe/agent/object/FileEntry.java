package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.steppe.client.AllocationFiles;
import java.time.Instant;

/** A file or directory of an allocation. */
@Schema("FileEntry")
@ConstantFields("'ContentType': ''")
public record FileEntry(
        String name, boolean isDir, @JsonProperty("Size") long sizeBytes, String fileMode, String modTime) {
    public static FileEntry of(AllocationFiles.Entry entry) {
        return new FileEntry(
                entry.name(),
                entry.isDirectory(),
                entry.lengthBytes(),
                (entry.isDirectory() ? "d" : "-") + entry.permissions(),
                Instant.ofEpochMilli(entry.modifiedMs()).toString());
    }
}
