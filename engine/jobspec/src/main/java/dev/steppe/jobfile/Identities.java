package dev.steppe.jobfile;

import dev.steppe.jobspec.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Divides the identities of a task: the default one has a field of its own. */
final class Identities {
    private Identities() {}

    static void add(List<Json> identities, Map<String, Json> task) {
        List<Json> others = new ArrayList<>();
        for (Json identity : identities) {
            Json name = identity instanceof Json.Obj object ? object.field("Name") : null;
            boolean isDefault = !(name instanceof Json.Text text)
                    || text.value().isEmpty()
                    || text.value().equals("default");
            if (isDefault) {
                task.putIfAbsent("Identity", identity);
            } else {
                others.add(identity);
            }
        }
        if (!others.isEmpty()) {
            task.put("Identities", new Json.Arr(others, others.get(0).place()));
        }
    }
}
