package dev.steppe.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.fault.SeededRandom;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/**
 * Derives the tables from the traces in the directory {@code -Dsteppe.data}, if it exists. A failure prints the values
 * and frequencies that the table must have.
 */
final class DistributionTest {
    private static final Path DATA = Path.of(System.getProperty("steppe.data", "../../../shared/data"));
    /** The resolution of Azure's trace. */
    private static final int STEP_SECONDS = 300;

    @Test
    void drawsRowsAsOftenAsTheTraceHasThem() {
        SeededRandom random = new SeededRandom(1);
        Map<Distribution.Row, Long> drawn =
                count(Stream.generate(() -> Distribution.NODES.draw(random)).limit(121_300), row -> row);

        for (Distribution.Row row : Distribution.NODES.rows()) {
            assertEquals(100.0 * row.frequency(), drawn.get(row), 50 * Math.sqrt(row.frequency()));
        }
    }

    @Test
    void nodesAndGpuRequestsAreThoseOfAlibabasTrace() throws IOException {
        assertTable(
                Distribution.NODES,
                count(read("openb/openb_node_list_gpu_node.csv"), node -> String.join(" ", node.subList(1, 5))));

        Map<String, Long> requests = new HashMap<>();
        read("openb/openb_pod_list_default.csv")
                .filter(pod -> number(pod, 3) > 0)
                .collect(groupingBy(pod -> (number(pod, 3) * number(pod, 4) + 249) / 250 * 250))
                .forEach((gpu, pods) ->
                        requests.put(mean(pods, 1) + " " + mean(pods, 2) + " " + gpu, (long) pods.size()));
        assertTable(Distribution.GPU_REQUESTS, requests);
    }

    /** An order is the machines of one size that a customer starts together. */
    @Test
    void requestsCountsAndLifetimesAreThoseOfAzuresTrace() throws IOException {
        List<List<String>> machines =
                read("azure_v1_arrivals/azure_v1_dev.csv.gz").toList();
        Map<List<String>, Long> orders = count(machines.stream(), machine -> machine.subList(0, 3));
        Map<String, String> sizes = read("azure_v1_arrivals/flavors.csv")
                .collect(toMap(
                        flavor -> flavor.get(0),
                        flavor -> 1_000 * number(flavor, 1) + " " + (int) (1_024 * Double.parseDouble(flavor.get(2)))));
        Map<String, String> lifetimes = read("azure_v1_arrivals/duration_bins.csv")
                .collect(toMap(bin -> bin.get(0), bin -> lifetimeRange(number(bin, 2) + STEP_SECONDS)));

        assertTable(Distribution.REQUESTS, count(orders.keySet().stream(), order -> sizes.get(order.get(2))));
        assertTable(
                Distribution.COUNTS,
                count(orders.values().stream().map(Long::highestOneBit), low -> low + " " + (2 * low - 1)));
        assertTable(Distribution.LIFETIMES, count(machines.stream(), machine -> lifetimes.get(machine.get(3))));
    }

    private static String lifetimeRange(int seconds) {
        int high = STEP_SECONDS;
        while (high < seconds) {
            high *= 2;
        }
        return (high == STEP_SECONDS ? 1 : high / 2 + 1) + " " + high;
    }

    private static void assertTable(Distribution table, Map<String, Long> frequencies) {
        assertEquals(frequencies, table.rows().stream().collect(toMap(row -> String.join(" ", row.values()), row ->
                (long) row.frequency())));
    }

    private static <T, K> Map<K, Long> count(Stream<T> items, Function<T, K> key) {
        return items.collect(groupingBy(key, counting()));
    }

    private static long mean(List<List<String>> rows, int column) {
        return rows.stream().mapToLong(row -> number(row, column)).sum() / rows.size();
    }

    private static int number(List<String> row, int column) {
        return Integer.parseInt(row.get(column));
    }

    private static Stream<List<String>> read(String name) throws IOException {
        Path file = DATA.resolve(name);
        assumeTrue(Files.exists(file), "the trace is not in -Dsteppe.data");
        try (InputStream stored = Files.newInputStream(file);
                InputStream text = name.endsWith(".gz") ? new GZIPInputStream(stored) : stored) {
            return new String(text.readAllBytes(), UTF_8).lines().skip(1).map(line -> List.of(line.split(",")));
        }
    }
}
