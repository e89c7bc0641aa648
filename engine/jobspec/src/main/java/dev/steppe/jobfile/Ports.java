package dev.steppe.jobfile;

import dev.steppe.jobspec.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Divides the ports of a network into those with a number of their own and the others. */
final class Ports {
    private Ports() {}

    static void divide(Map<String, Json> network) {
        if (!(network.remove("Ports") instanceof Json.Arr ports)) {
            return;
        }
        List<Json> fixed = new ArrayList<>();
        List<Json> dynamic = new ArrayList<>();
        for (Json port : ports.items()) {
            Json number = port instanceof Json.Obj object ? object.member("Value") : null;
            (number == null || number.isEmpty() ? dynamic : fixed).add(port);
        }
        if (!fixed.isEmpty()) {
            network.put("ReservedPorts", new Json.Arr(fixed, ports.place()));
        }
        if (!dynamic.isEmpty()) {
            network.put("DynamicPorts", new Json.Arr(dynamic, ports.place()));
        }
    }
}
