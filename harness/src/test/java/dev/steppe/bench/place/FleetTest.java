package dev.steppe.bench.place;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.node.Node;
import dev.steppe.workload.FleetGenerator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FleetTest {
    @Test
    void readsNamesOfFleets() {
        assertEquals(100, Fleet.named("fleet100").nodes().size());
        assertEquals(10_000, Fleet.named("racks10k").nodeCount());
        assertEquals(Fleet.Kind.RACKS, Fleet.named("racks10k").kind());
    }

    @Test
    void hasThreeSizesAndAllClasses() {
        List<Node> nodes = Fleet.named("fleet600").nodes();
        assertEquals(3, nodes.stream().map(Node::capacity).distinct().count());
        assertEquals(
                FleetGenerator.CLASS_COUNT,
                nodes.stream().map(Node::nodeClass).distinct().count());
        assertEquals(
                FleetGenerator.PLATFORM_COUNT,
                nodes.stream().map(Fleet.named("fleet600")::zoneOf).distinct().count());
    }

    @ParameterizedTest
    @EnumSource
    void makesValidJobsThatDependOnlyOnTheFleet(JobShape shape) {
        Fleet fleet = Fleet.named("mixed20");
        List<Job> jobs = Stream.generate(shape.jobs(fleet, 3)).limit(20).toList();

        assertEquals(jobs, Stream.generate(shape.jobs(fleet, 3)).limit(20).toList());
        assertEquals(20, jobs.stream().map(Job::key).distinct().count());
        jobs.forEach(job -> assertEquals(List.of(), JobRules.check(job)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "fleet", "fleet0", "fleetk", "fleet-1", "fleet10kk", "herd5", "own99999k"})
    void refusesOtherNames(String name) {
        assertThrows(IllegalArgumentException.class, () -> Fleet.named(name));
    }
}
