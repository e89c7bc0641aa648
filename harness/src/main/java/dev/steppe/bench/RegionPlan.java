package dev.steppe.bench;

import dev.steppe.bench.RegionMeasurement.Scale;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The plan of the part {@code region}. */
final class RegionPlan {
    private static final List<String> PHASES = List.of("warm", "cold");

    private RegionPlan() {}

    /** With the program {@code nomad}, the part also compares both systems. */
    static PartPlan of(boolean isQuick, long seed, @Nullable Path nomad) {
        return isQuick
                ? of(new Scale(1_000, 500, 60, 2_000), new Scale(0, 500, 20, 1_000), seed, nomad)
                : of(new Scale(5_000, 1_000, 120, 3_000), new Scale(0, 500, 60, 1_000), seed, nomad);
    }

    static PartPlan of(Scale placing, Scale compared, long seed, @Nullable Path nomad) {
        List<Fork> forks = new ArrayList<>(List.of(new Fork(false, words(placing, seed), placingMetrics())));
        String description = String.format(
                Locale.ROOT,
                "Three server processes on loopback force their logs, and get the mixed workload through the leader's"
                        + " HTTP API, with 64 jobs in flight. %,d simulated nodes run the jobs and report their tasks;"
                        + " they and the client are a fourth process on the same processors. Updates and node events"
                        + " come on top of the jobs; TLS, ACLs, reservations and CSI volumes are not"
                        + " included. %s",
                placing.nodeCount(),
                phases(placing));
        if (nomad != null) {
            List<String> ofNomad = new ArrayList<>(words(compared, seed));
            ofNomad.add(nomad.toAbsolutePath().toString());
            forks.add(new Fork(false, words(compared, seed), comparedMetrics("Steppe")));
            forks.add(new Fork(false, ofNomad, comparedMetrics("Nomad")));
            description += " The simulated nodes cannot join Nomad, so both systems are compared without nodes: three"
                    + " new servers accept and evaluate the same jobs, and place nothing. " + phases(compared);
        }
        return new PartPlan(Part.REGION, description, forks);
    }

    private static String phases(Scale scale) {
        return String.format(
                Locale.ROOT,
                "Cold: the first %,d jobs. Warm: %,d jobs after at least %d s of further load.",
                scale.coldJobCount(),
                scale.warmJobCount(),
                scale.warmUpSeconds());
    }

    private static List<String> words(Scale scale, long seed) {
        return Stream.of(
                        Part.REGION.text(),
                        scale.nodeCount(),
                        scale.coldJobCount(),
                        scale.warmUpSeconds(),
                        scale.warmJobCount(),
                        seed)
                .map(String::valueOf)
                .toList();
    }

    private static List<Metric> placingMetrics() {
        List<Metric> metrics = new ArrayList<>();
        for (String phase : PHASES) {
            metrics.add(Metric.main(
                    phase + ".jobsPerSecond", "jobs/s accepted and planned, " + phase, "/" + phase + "/jobsPerSecond"));
            metrics.add(detail("", phase, "placedJobsPerSecond", "jobs/s placed wholly"));
            metrics.add(detail("", phase, "placementsPerSecond", "placements/s"));
            metrics.add(detail("", phase, "p50Us", "p50 of the response"));
            metrics.add(detail("", phase, "p99Us", "p99 of the response"));
            metrics.add(detail("", phase, "placedP99Us", "p99 until a job is placed"));
            metrics.add(detail("", phase, "cpuUs", "servers' processor time per job"));
            metrics.add(detail("", phase, "clientCpuUs", "processor time of client and nodes per job"));
        }
        return metrics;
    }

    private static List<Metric> comparedMetrics(String system) {
        List<Metric> metrics = new ArrayList<>();
        for (String phase : PHASES) {
            metrics.add(detail(system, phase, "jobsPerSecond", "jobs/s accepted"));
            metrics.add(detail(system, phase, "evaluatedPerSecond", "jobs/s evaluated"));
            metrics.add(detail(system, phase, "p50Us", "p50 of the response"));
            metrics.add(detail(system, phase, "p99Us", "p99 of the response"));
            metrics.add(detail(system, phase, "cpuUs", "servers' processor time per job"));
        }
        return metrics;
    }

    /** {@code system} is empty for the region with nodes. */
    private static Metric detail(String system, String phase, String field, String label) {
        return Metric.detail(
                (system.isEmpty() ? "" : system.toLowerCase(Locale.ROOT) + ".") + phase + "." + field,
                label + ", " + phase + (system.isEmpty() ? "" : ", " + system + " without nodes"),
                "/" + phase + "/" + field);
    }
}
