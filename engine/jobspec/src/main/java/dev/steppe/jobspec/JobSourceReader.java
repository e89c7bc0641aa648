package dev.steppe.jobspec;

import dev.steppe.keyvalue.JobSource;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the file that a job was made of. */
final class JobSourceReader {
    private JobSourceReader() {}

    /** Reads the field of a request; null if it has no text. */
    static @Nullable JobSource read(@Nullable Json submission) {
        if (!(submission instanceof Json.Obj object) || textOf(object, "Source").isEmpty()) {
            return null;
        }
        TreeMap<String, String> flags = new TreeMap<>();
        if (object.field("VariableFlags") instanceof Json.Obj given) {
            given.fields().keySet().forEach(name -> flags.put(name, textOf(given, name)));
        }
        return new JobSource(textOf(object, "Source"), textOf(object, "Format"), flags, textOf(object, "Variables"));
    }

    private static String textOf(Json.Obj object, String name) {
        return object.field(name) instanceof Json.Text text ? text.value() : "";
    }
}
