package dev.steppe.jobspec;

/**
 * Why a document was rejected.
 *
 * @param field path of the field, such as {@code TaskGroups[0].Tasks[1].Resources.MemoryMB}; empty for the document
 * @param line from 1; 0 if the problem has no position
 * @param column from 1; 0 if the problem has no position
 * @param message what is wrong, where, and what to do; includes {@code field} and the position
 */
public record DocumentProblem(String field, int line, int column, String message) {
    private static final String DOCUMENT = "The document";

    /** What is wrong and what to do: the message without {@code field} and the position. */
    public String violation() {
        int start = field.isEmpty() ? DOCUMENT.length() : field.length();
        int end = message.lastIndexOf(" (line ");
        return message.substring(start + 1, end < 0 ? message.length() : end);
    }

    /** The problem of {@code field} at {@code place}, worded {@code field} {@code violation} (line …, column …). */
    public static DocumentProblem at(String field, Json.Place place, String violation) {
        String subject = field.isEmpty() ? DOCUMENT : field;
        return new DocumentProblem(
                field, place.line(), place.column(), subject + " " + violation + shown(place.line(), place.column()));
    }

    private static String shown(int line, int column) {
        return " (line " + line + ", column " + column + ")";
    }
}
