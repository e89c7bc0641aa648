package dev.steppe.client.artifact;

import java.util.Map;

/**
 * An artifact as a job describes it, with the values of its targets.
 *
 * @param destination the file itself in the mode {@code file}, else its directory
 * @param mode {@code any}, {@code file} or {@code dir}
 * @param isInsecure whether any certificate of the server is accepted
 */
public record ArtifactRequest(
        String source,
        String destination,
        String mode,
        Map<String, String> options,
        Map<String, String> headers,
        boolean isInsecure) {
    /** Without what may be a secret. */
    @Override
    public String toString() {
        return ArtifactAddress.redacted(source);
    }
}
