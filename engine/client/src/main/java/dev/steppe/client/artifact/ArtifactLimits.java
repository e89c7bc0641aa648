package dev.steppe.client.artifact;

import dev.steppe.base.Api;
import java.util.List;

/**
 * What an operator allows each artifact.
 *
 * @param httpTimeoutMs for a whole download; 0 = no limit
 * @param gitTimeoutMs for a whole clone; 0 = no limit
 * @param unpackedEntriesMax files, directories and links of an archive
 * @param gitVariables names of the agent's environment variables that git gets besides the default ones
 */
@Api
public record ArtifactLimits(
        long httpTimeoutMs,
        long httpMaxBytes,
        long gitTimeoutMs,
        long unpackedMaxBytes,
        int unpackedEntriesMax,
        List<String> gitVariables) {
    /** Without any setting. */
    public static final ArtifactLimits DEFAULT =
            new ArtifactLimits(0, 16L << 30, 30 * 60_000, 64L << 30, 1_000_000, List.of());

    /** Takes a copy. */
    public ArtifactLimits {
        gitVariables = List.copyOf(gitVariables);
    }
}
