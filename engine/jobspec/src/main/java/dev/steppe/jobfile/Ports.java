package dev.steppe.jobfile;

import dev.steppe.jobspec.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Divides the ports of a network into those with a number of their own and the others. */
final class Ports {
    private Ports() {}

    /** Returns the lists that replace the list of all ports. */
    static List<Json> divide(Map<String, Json> network) {
        if (!(network.remove("Ports") instanceof Json.Arr ports)) {
            return List.of();
        }
        List<Json> fixed = new ArrayList<>();
        List<Json> dynamic = new ArrayList<>();
        for (Json port : ports.items()) {
            Json number = port instanceof Json.Obj object ? object.member("Value") : null;
            (number == null || number.isEmpty() ? dynamic : fixed).add(port);
        }
        Json fixedList = new Json.Arr(fixed, ports.place());
        Json dynamicList = new Json.Arr(dynamic, ports.place());
        if (!fixed.isEmpty()) {
            network.put("ReservedPorts", fixedList);
        }
        if (!dynamic.isEmpty()) {
            network.put("DynamicPorts", dynamicList);
        }
        return List.of(fixedList, dynamicList);
    }
}
