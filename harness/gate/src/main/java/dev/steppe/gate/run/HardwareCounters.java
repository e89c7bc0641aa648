package dev.steppe.gate.run;

import dev.steppe.gate.compare.MetricName;
import java.io.IOException;
import java.nio.file.Path;

/** Whether Linux's {@code perf} can count the processor's instructions. Most virtual machines hide that counter. */
final class HardwareCounters {
    /** JMH's own profiler, which divides the counts of {@code perf} by the operations. */
    static final String PROFILER = "perfnorm:events=" + MetricName.INSTRUCTIONS;

    private static final long PROBE_MAX_MS = 10_000;

    private HardwareCounters() {}

    /** Why instructions cannot be counted; empty if they can. Overwrites {@code log}. */
    static String obstacle(Path log) throws InterruptedException {
        if (!System.getProperty("os.name", "").equals("Linux")) {
            return "that needs Linux";
        }
        ProcessBuilder probe = new ProcessBuilder("perf", "stat", "-x", ",", "-e", MetricName.INSTRUCTIONS, "true")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        try {
            ChildProcess.End end = ChildProcess.run(probe, log, new ChildProcess.Durations(PROBE_MAX_MS, PROBE_MAX_MS));
            boolean isCounted = ForkLog.read(log).lines().stream()
                    .anyMatch(line -> line.contains(MetricName.INSTRUCTIONS) && Character.isDigit(line.charAt(0)));
            return end.exitCode() == 0 && isCounted ? "" : "the kernel does not count them here";
        } catch (IOException missing) {
            return "perf is not installed";
        }
    }
}
