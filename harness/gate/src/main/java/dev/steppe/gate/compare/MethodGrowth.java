package dev.steppe.gate.compare;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Finds the methods that explain why an operation executes more bytecodes. */
final class MethodGrowth {
    private static final int NAMED_MAX = 5;
    /** If the JDK's methods fill the list, the other methods are what the reader can change. */
    private static final int OWN_NAMED_MIN = 3;
    /** A method must have grown by this part of all bytecodes of the operation. */
    private static final double GROWTH_MIN = 0.0002;

    private static final List<String> JDK = List.of("java.", "javax.", "jdk.", "sun.", "com.sun.");

    private MethodGrowth() {}

    /** The methods that grew most, in descending order of growth. */
    static List<GateReport.Growth> of(String benchmark, MethodCounts base, MethodCounts head) {
        double least = GROWTH_MIN
                * base.byMethod().values().stream()
                        .mapToDouble(Double::doubleValue)
                        .sum();
        List<GateReport.Growth> grown = head.byMethod().entrySet().stream()
                .map(method -> new GateReport.Growth(
                        benchmark,
                        method.getKey(),
                        caller(method.getKey(), base, head),
                        base.byMethod().getOrDefault(method.getKey(), 0.0),
                        method.getValue()))
                .filter(method -> method.head() - method.base() > least)
                .sorted(Comparator.comparingDouble(method -> method.base() - method.head()))
                .toList();
        List<GateReport.Growth> named = new ArrayList<>();
        int ownCount = 0;
        for (GateReport.Growth method : grown) {
            boolean isOwn = JDK.stream().noneMatch(method.method()::startsWith);
            if (named.size() < NAMED_MAX || (isOwn && ownCount < OWN_NAMED_MIN)) {
                named.add(method);
                ownCount += isOwn ? 1 : 0;
            }
        }
        return named;
    }

    /** The caller for which a method of the JDK grew most; empty if it grew for none. */
    private static String caller(String method, MethodCounts base, MethodCounts head) {
        Map<String, Double> before = base.byCaller().getOrDefault(method, Map.of());
        ToDoubleFunction<Map.Entry<String, Double>> growth =
                caller -> caller.getValue() - before.getOrDefault(caller.getKey(), 0.0);
        return head.byCaller().getOrDefault(method, Map.of()).entrySet().stream()
                .filter(caller -> growth.applyAsDouble(caller) > 0)
                .max(Comparator.comparingDouble(growth))
                .map(Map.Entry::getKey)
                .orElse("");
    }
}
