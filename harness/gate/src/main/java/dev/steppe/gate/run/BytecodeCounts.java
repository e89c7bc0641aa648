package dev.steppe.gate.run;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What {@code BytecodeProfiler} has written about one fork.
 *
 * @param perOperation by benchmark with its parameters, and by method: the bytecodes of one operation
 * @param operationsPerIteration by benchmark with its parameters
 * @param fault why there are no counts; empty if there are
 */
record BytecodeCounts(
        Map<String, Map<String, Double>> perOperation, Map<String, Double> operationsPerIteration, String fault) {
    private static final String LAMBDA = ".lambda$";

    static BytecodeCounts read(Path file, Predicate<String> isCounted) throws IOException {
        if (!Files.exists(file)) {
            return new BytecodeCounts(Map.of(), Map.of(), "JMH did not call the profiler");
        }
        Map<String, Map<String, Double>> counts = new TreeMap<>();
        Map<String, Long> operationCounts = new TreeMap<>();
        Map<String, Integer> iterationCounts = new TreeMap<>();
        DataInputStream content = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
        while (content.available() > 0) {
            String benchmark = content.readUTF();
            String fault = content.readUTF();
            if (!fault.isEmpty()) {
                return new BytecodeCounts(Map.of(), Map.of(), fault);
            }
            iterationCounts.merge(benchmark, 1, Integer::sum);
            operationCounts.merge(benchmark, content.readLong(), Long::sum);
            Map<String, Double> methods = counts.computeIfAbsent(benchmark, unused -> new TreeMap<>());
            for (int left = content.readInt(); left > 0; left--) {
                methods.merge(method(content.readUTF()), (double) content.readLong(), Double::sum);
            }
        }
        counts.values().forEach(methods -> methods.keySet().removeIf(isCounted.negate()));
        counts.keySet().removeIf(benchmark -> operationCounts.getOrDefault(benchmark, 0L) == 0);
        counts.forEach((benchmark, methods) ->
                methods.replaceAll((method, count) -> count / operationCounts.getOrDefault(benchmark, 1L)));
        counts.values().removeIf(Map::isEmpty);
        Map<String, Double> perIteration = new TreeMap<>();
        operationCounts.forEach((benchmark, count) ->
                perIteration.put(benchmark, (double) count / iterationCounts.getOrDefault(benchmark, 1)));
        return new BytecodeCounts(counts, perIteration, counts.isEmpty() ? "no benchmark method was seen to run" : "");
    }

    /** Without the number of a lambda, which changes whenever its class gains another. */
    private static String method(String internalName) {
        String name = internalName.replace('/', '.');
        return name.contains(LAMBDA) ? name.substring(0, name.lastIndexOf('$')) : name;
    }
}
