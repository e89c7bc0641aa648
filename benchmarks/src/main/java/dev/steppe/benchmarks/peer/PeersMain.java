package dev.steppe.benchmarks.peer;

import dev.steppe.bench.raft.WindowFigures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Measures Steppe's log and its peers with the same closed loop and prints a table and the ratios:
 *
 * <pre>
 * mvn -q -pl benchmarks -am package -DskipTests
 * java -cp benchmarks/target/benchmarks.jar dev.steppe.benchmarks.peer.PeersMain --seconds 360
 * </pre>
 *
 * <p>{@code --seconds} limits the total time; {@code --only steppe,aeron} selects groups; {@code --disk} and
 * {@code --memory} are the directories of forced groups (default: that of temporary files) and of unforced ones
 * (default: {@code /dev/shm}). Compared groups run in one round: all are opened and warmed up, and then take turns,
 * window by window, until the round's time is over. Idle groups stay open; the CPU that they use meanwhile counts as
 * that of others.
 */
public final class PeersMain {
    private static final List<List<ComparedGroup>> ROUNDS = List.of(
            List.of(ComparedGroup.STEPPE, ComparedGroup.AERON, ComparedGroup.SOFA),
            List.of(ComparedGroup.STEPPE_UNFORCED, ComparedGroup.AERON_UNFORCED),
            List.of(ComparedGroup.STEPPE_1, ComparedGroup.STEPPE_5, ComparedGroup.STEPPE_7, ComparedGroup.STEPPE_TLS),
            List.of(ComparedGroup.RATIS, ComparedGroup.MICRORAFT));
    private static final int[] IN_FLIGHT_COUNTS = {1, 256, 1024};
    private static final long WINDOW_MS = 1_500;
    private static final long WARM_UP_MS = 5_000;

    private final Comparison comparison = new Comparison();
    private final Options options;

    /** The command line options. */
    private record Options(long seconds, List<ComparedGroup> only, Path disk, Path memory) {
        static Options of(String[] arguments) {
            Options options = new Options(
                    360,
                    ROUNDS.stream().flatMap(List::stream).toList(),
                    Path.of(System.getProperty("java.io.tmpdir")),
                    Path.of("/dev/shm"));
            for (int i = 0; i + 1 < arguments.length; i += 2) {
                options = options.with(arguments[i], arguments[i + 1]);
            }
            if (arguments.length % 2 != 0) {
                throw new IllegalArgumentException("an option without a value: " + Arrays.toString(arguments));
            }
            return options;
        }

        private Options with(String option, String text) {
            return switch (option) {
                case "--seconds" -> new Options(Long.parseLong(text), only, disk, memory);
                case "--only" ->
                    new Options(
                            seconds,
                            Arrays.stream(text.split(",", -1))
                                    .map(ComparedGroup::named)
                                    .toList(),
                            disk,
                            memory);
                case "--disk" -> new Options(seconds, only, Path.of(text), memory);
                case "--memory" -> new Options(seconds, only, disk, Path.of(text));
                default ->
                    throw new IllegalArgumentException(
                            "options are --seconds, --only, --disk and --memory, not " + option);
            };
        }
    }

    private PeersMain(Options options) {
        this.options = options;
    }

    /** Measures and prints. */
    public static void main(String[] arguments) throws IOException {
        new PeersMain(Options.of(arguments)).run();
    }

    private void run() throws IOException {
        List<List<ComparedGroup>> rounds = ROUNDS.stream()
                .map(round -> round.stream().filter(options.only()::contains).toList())
                .filter(round -> !round.isEmpty())
                .toList();
        long groupCount = rounds.stream().mapToLong(List::size).sum();
        for (List<ComparedGroup> round : rounds) {
            measure(round, TimeUnit.SECONDS.toNanos(options.seconds()) * round.size() / groupCount);
        }
        System.out.println();
        System.out.println(comparison.table());
        System.out.println(comparison.ratios());
    }

    private void measure(List<ComparedGroup> round, long roundNs) throws IOException {
        long startNs = System.nanoTime();
        List<ForkedGroup> open = new ArrayList<>();
        try {
            for (ComparedGroup group : round) {
                Path parent = group.isForced() ? options.disk() : options.memory();
                openInto(open, group, parent);
            }
            long repetitionNs = 0;
            while (!open.isEmpty() && System.nanoTime() - startNs + repetitionNs < roundNs) {
                long repetitionStartNs = System.nanoTime();
                for (int inFlightCount : IN_FLIGHT_COUNTS) {
                    open.removeIf(forked -> !isMeasured(forked, inFlightCount));
                }
                repetitionNs = System.nanoTime() - repetitionStartNs;
            }
        } finally {
            for (ForkedGroup forked : open) {
                forked.close();
            }
        }
    }

    /** Opens and warms up a group; one that fails is reported and left out. */
    private static void openInto(List<ForkedGroup> open, ComparedGroup group, Path parent) throws IOException {
        ForkedGroup forked = new ForkedGroup(group, parent);
        System.out.println("# " + group.optionName() + ": " + forked.description());
        try {
            for (int inFlightCount : IN_FLIGHT_COUNTS) {
                forked.window(inFlightCount, inFlightCount == 1 ? WARM_UP_MS / 5 : WARM_UP_MS);
            }
            open.add(forked);
        } catch (IOException fault) {
            giveUp(forked, fault);
        }
    }

    /** Measures one window; false if the group failed and is left out from now on. */
    private boolean isMeasured(ForkedGroup forked, int inFlightCount) {
        try {
            WindowFigures figures = forked.window(inFlightCount, WINDOW_MS);
            comparison.add(forked.kind(), figures);
            System.out.printf(
                    Locale.ROOT,
                    "%-16s %5d in flight %9.0f/s, p50 %7.0f us, p99 %7.0f us, foreign %.2f%n",
                    forked.kind().optionName(),
                    inFlightCount,
                    figures.commitsPerSecond(),
                    figures.p50Us(),
                    figures.p99Us(),
                    figures.foreignShare());
            return true;
        } catch (IOException fault) {
            giveUp(forked, fault);
            return false;
        }
    }

    private static void giveUp(ForkedGroup forked, IOException fault) {
        System.out.println("# " + forked.kind().optionName() + " is out: " + fault.getMessage());
        try {
            forked.close();
        } catch (IOException second) {
            System.out.println("# and could not be closed: " + second.getMessage());
        }
    }
}
