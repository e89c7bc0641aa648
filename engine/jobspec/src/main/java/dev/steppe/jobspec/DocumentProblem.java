package dev.steppe.jobspec;

/**
 * Why a document was rejected.
 *
 * @param field path of the member, such as {@code TaskGroups[0].Tasks[1].Resources.MemoryMB}; empty for the document
 * @param line from 1; 0 if the problem has no position
 * @param column from 1; 0 if the problem has no position
 * @param sentence what is wrong, where, and what to do; includes {@code field} and the position
 */
public record DocumentProblem(String field, int line, int column, String sentence) {
    private static final String DOCUMENT = "The document";

    /** What is wrong and what to do: the sentence without {@code field} and the position. */
    public String breach() {
        int start = field.isEmpty() ? DOCUMENT.length() : field.length();
        int end = sentence.lastIndexOf(" (line ");
        return sentence.substring(start + 1, end < 0 ? sentence.length() : end);
    }

    /** The problem of {@code field} at {@code place}, worded {@code field} {@code breach} (line …, column …). */
    public static DocumentProblem at(String field, Json.Place place, String breach) {
        String subject = field.isEmpty() ? DOCUMENT : field;
        return new DocumentProblem(
                field, place.line(), place.column(), subject + " " + breach + shown(place.line(), place.column()));
    }

    private static String shown(int line, int column) {
        return " (line " + line + ", column " + column + ")";
    }
}
