package dev.steppe.jobspec;

import dev.steppe.jobspec.Json.Place;
import java.util.regex.Pattern;

/** Finds the position of a path such as {@code TaskGroups[0].Tasks[1].Resources.MemoryMB} in a document. */
final class SourceLocations {
    /** An array index. Names chosen by users, such as those of volumes, may end in a bracket as well. */
    private static final Pattern INDEX = Pattern.compile("[0-9]{1,9}]");

    private SourceLocations() {}

    /** The position of {@code path}, or of its innermost part that the document contains. */
    static Place of(Json.Obj document, String path) {
        Json at = document;
        for (String step : path.split("[.\\[]", -1)) {
            Json next = INDEX.matcher(step).matches()
                    ? item(at, Integer.parseInt(step, 0, step.length() - 1, 10))
                    : field(at, step);
            if (next == at) {
                break;
            }
            at = next;
        }
        return at.place();
    }

    private static Json field(Json at, String name) {
        Json field = at instanceof Json.Obj object ? object.field(name) : null;
        return field == null ? at : field;
    }

    private static Json item(Json at, int index) {
        return at instanceof Json.Arr list && index < list.items().size()
                ? list.items().get(index)
                : at;
    }
}
