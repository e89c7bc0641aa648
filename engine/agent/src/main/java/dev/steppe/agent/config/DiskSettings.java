package dev.steppe.agent.config;

import dev.steppe.client.DiskConfig;
import dev.steppe.client.artifact.ArtifactLimits;
import java.util.Arrays;
import java.util.List;

/** Reads what the {@code client} block says about ended allocations and about artifacts. */
final class DiskSettings {
    private static final int ANY = Integer.MAX_VALUE;

    private DiskSettings() {}

    static DiskConfig disk(ConfigSection client) {
        DiskConfig defaults = DiskConfig.DEFAULT;
        long intervalMs = client.timeMs("gc_interval", defaults.intervalMs());
        if (intervalMs == 0) {
            client.problem("gc_interval", "must be above 0");
        }
        return new DiskConfig(
                intervalMs,
                percent(client, "gc_disk_usage_threshold", defaults.bytesMaxPercent()),
                percent(client, "gc_inode_usage_threshold", defaults.inodesMaxPercent()),
                client.whole("gc_max_allocs", 0, ANY, defaults.endedMax()),
                client.whole("gc_parallel_destroys", 1, ANY, defaults.deletionsMax()),
                client.timeMs("disk_migration_timeout", defaults.migrationTimeoutMs()));
    }

    private static double percent(ConfigSection section, String name, double whenAbsent) {
        double percent = number(section.text(name, Double.toString(whenAbsent)));
        if (percent < 0 || percent > 100) {
            section.problem(name, "must be a percentage from 0 to 100");
        }
        return percent;
    }

    static ArtifactLimits artifacts(ConfigSection artifact) {
        ArtifactLimits defaults = ArtifactLimits.DEFAULT;
        for (String name : List.of("gcs_timeout", "hg_timeout", "s3_timeout")) {
            artifact.ignore(name, "clients fetch artifacts by HTTP and git only");
        }
        for (String name : List.of(
                "disable_artifact_inspection", "disable_filesystem_isolation", "filesystem_isolation_extra_paths")) {
            artifact.ignore(name, "an artifact is always confined to the directories of its task");
        }
        int entriesMax = artifact.whole("decompression_file_count_limit", 0, ANY, defaults.unpackedEntriesMax());
        return new ArtifactLimits(
                artifact.timeMs("http_read_timeout", defaults.httpTimeoutMs()),
                limitBytes(artifact, "http_max_size", defaults.httpMaxBytes()),
                artifact.timeMs("git_timeout", defaults.gitTimeoutMs()),
                limitBytes(artifact, "decompression_size_limit", defaults.unpackedMaxBytes()),
                entriesMax == 0 ? ANY : entriesMax,
                Arrays.stream(artifact.text("set_environment_variables", "").split(",", -1))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList());
    }

    /** A size such as {@code 100GB} or {@code 1.5 GiB}; 0 stands for no limit. The default is whole GiB. */
    private static long limitBytes(ConfigSection section, String name, long whenAbsentBytes) {
        long bytes = ByteSize.parse(section.text(name, (whenAbsentBytes >> 30) + "GiB"));
        if (bytes < 0) {
            section.problem(name, ByteSize.VIOLATION);
        }
        return bytes <= 0 ? Long.MAX_VALUE : bytes;
    }

    /** -1 if it is none. */
    static double number(String text) {
        try {
            double number = Double.parseDouble(text);
            return Double.isFinite(number) ? number : -1;
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
