package dev.steppe.gate.compare;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Finds the methods that explain why an operation executes more bytecodes. */
final class MethodGrowth {
    private static final int NAMED_MAX = 5;
    /** If the JDK's methods fill the list, their callers are what the reader can change. */
    private static final int OWN_NAMED_MIN = 3;
    /** A method must have grown by this part of all bytecodes of the operation. */
    private static final double GROWTH_MIN = 0.0002;

    private static final List<String> JDK = List.of("java.", "javax.", "jdk.", "sun.");

    private MethodGrowth() {}

    /** Those that grew most, first. {@code base} and {@code head} have the bytecodes of an operation by method. */
    static List<GateReport.Growth> of(String benchmark, Map<String, Double> base, Map<String, Double> head) {
        double least = GROWTH_MIN
                * base.values().stream().mapToDouble(Double::doubleValue).sum();
        List<GateReport.Growth> grown = head.entrySet().stream()
                .map(method -> new GateReport.Growth(
                        benchmark, method.getKey(), base.getOrDefault(method.getKey(), 0.0), method.getValue()))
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
}
