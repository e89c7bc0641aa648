package dev.steppe.client.template;

/**
 * A variable as {@code nomadVar} names it: {@code PATH} or {@code PATH@NAMESPACE}.
 *
 * @param namespace empty = that of the job
 */
public record VariableName(String path, String namespace) {
    /** Blanks and slashes around the path do not count. */
    public static VariableName parse(String written) {
        int at = written.indexOf('@');
        return new VariableName(
                Texts.trimmed(at < 0 ? written : written.substring(0, at), "/ "),
                at < 0 ? "" : written.substring(at + 1).strip());
    }
}
