package dev.steppe.gate.run;

import dev.steppe.gate.compare.MethodCounts;
import dev.steppe.gate.compare.MetricName;
import dev.steppe.gate.compare.Reading;
import dev.steppe.gate.fork.CallProbes;
import dev.steppe.gate.fork.Counters;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What {@code BytecodeProfiler} has written about one fork.
 *
 * @param perOperation by benchmark with its parameters
 * @param calls the metrics of {@link CallProbes} for one operation
 * @param operationsPerIteration by benchmark with its parameters
 * @param fault why there are no counts; empty if there are
 */
record BytecodeCounts(
        Map<String, MethodCounts> perOperation,
        Map<MetricName, Double> calls,
        Map<String, Double> operationsPerIteration,
        String fault) {
    private static final String LAMBDA = ".lambda$";
    private static final List<String> CALL_PARTS =
            List.of(CallProbes.SLEEPS, CallProbes.PARKS, CallProbes.FORCES, CallProbes.COPIED);
    /** Beside this amount, one wait in a thousand operations is within the threshold. */
    private static final double WAITS_OFFSET = 0.01;

    static BytecodeCounts read(Path file, Predicate<String> isCounted) throws IOException {
        if (!Files.exists(file)) {
            return new BytecodeCounts(Map.of(), Map.of(), Map.of(), "JMH did not call the profiler");
        }
        Map<String, MethodCounts> counts = new TreeMap<>();
        Map<MetricName, Double> calls = new TreeMap<>();
        Map<String, Long> operationCounts = new TreeMap<>();
        Map<String, Integer> iterationCounts = new TreeMap<>();
        DataInputStream content = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
        while (content.available() > 0) {
            String benchmark = content.readUTF();
            String fault = content.readUTF();
            if (!fault.isEmpty()) {
                return new BytecodeCounts(Map.of(), Map.of(), Map.of(), fault);
            }
            iterationCounts.merge(benchmark, 1, Integer::sum);
            operationCounts.merge(benchmark, content.readLong(), Long::sum);
            MethodCounts methods =
                    counts.computeIfAbsent(benchmark, _ -> new MethodCounts(new TreeMap<>(), new TreeMap<>()));
            for (int left = content.readInt(); left > 0; left--) {
                String counter = content.readUTF();
                double count = (double) content.readLong();
                String part = CALL_PARTS.stream()
                        .filter(name -> counter.startsWith(name + " "))
                        .findAny()
                        .orElse("");
                if (part.isEmpty()) {
                    add(counter, count, methods);
                } else if (isCounted.test(method(counter.substring(part.length() + 1)))) {
                    calls.merge(new MetricName(benchmark, part), count, Double::sum);
                }
            }
        }
        counts.values().forEach(methods -> methods.byMethod().keySet().removeIf(isCounted.negate()));
        counts.keySet().removeIf(benchmark -> operationCounts.getOrDefault(benchmark, 0L) == 0);
        counts.forEach((benchmark, methods) -> divide(methods, operationCounts.getOrDefault(benchmark, 1L)));
        counts.values().removeIf(methods -> methods.byMethod().isEmpty());
        calls.replaceAll((name, count) -> count / operationCounts.getOrDefault(name.benchmark(), 1L));
        Map<String, Double> perIteration = new TreeMap<>();
        operationCounts.forEach((benchmark, count) ->
                perIteration.put(benchmark, (double) count / iterationCounts.getOrDefault(benchmark, 1)));
        return new BytecodeCounts(
                counts, calls, perIteration, counts.isEmpty() ? "no benchmark method was seen to run" : "");
    }

    private static void add(String counter, double count, MethodCounts methods) {
        int callerAt = counter.indexOf(Counters.CALLED_FROM);
        if (callerAt < 0) {
            methods.byMethod().merge(method(counter), count, Double::sum);
        } else {
            methods.byCaller()
                    .computeIfAbsent(method(counter.substring(0, callerAt)), _ -> new TreeMap<>())
                    .merge(method(counter.substring(callerAt + 1)), count, Double::sum);
        }
    }

    private static void divide(MethodCounts methods, long operationCount) {
        methods.byMethod().replaceAll((method, count) -> count / operationCount);
        methods.byCaller().values().forEach(callers -> callers.replaceAll((caller, count) -> count / operationCount));
    }

    /** The bytecodes and the calls of each benchmark. Copies that are small beside its bytecodes make no difference. */
    Map<MetricName, Reading> readings() {
        Map<MetricName, Reading> readings = new TreeMap<>();
        perOperation.forEach((benchmark, methods) -> {
            double bytecodes = methods.byMethod().values().stream()
                    .mapToDouble(Double::doubleValue)
                    .sum();
            readings.put(new MetricName(benchmark, MetricName.BYTECODES), Reading.of(bytecodes, "#/op"));
            for (String part : CALL_PARTS) {
                MetricName name = new MetricName(benchmark, part);
                double count = calls.getOrDefault(name, 0.0);
                readings.put(
                        name,
                        part.equals(CallProbes.COPIED)
                                ? new Reading(count, bytecodes, "B/op", 1)
                                : new Reading(count, WAITS_OFFSET, "#/op", 1));
            }
        });
        return readings;
    }

    /** Without the number of a lambda, which changes whenever its class gains another. */
    private static String method(String internalName) {
        String name = internalName.replace('/', '.');
        return name.contains(LAMBDA) ? name.substring(0, name.lastIndexOf('$')) : name;
    }
}
