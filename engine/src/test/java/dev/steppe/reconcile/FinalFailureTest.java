package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.cases.CaseLine;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.AllocationId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which unhealthy allocations a deployment cannot get over. {@link CaseWorld} explains the words. */
final class FinalFailureTest {
    @ParameterizedTest
    @CsvSource({
        "SERVICE, retry=never,        failed,           true",
        "SERVICE, '',                 failed,           false",
        "SERVICE, retry=never,        running,          true",
        "SERVICE, '',                 running,          false",
        "SERVICE, manual,             running,          true",
        "SERVICE, manual,             failed,           false",
        "SERVICE, retry=never,        complete,         false",
        "SERVICE, retry=never,        lost,             false",
        "SERVICE, retry=never,        failed stop,      false",
        "SERVICE, retry=never,        failed next=9,    false",
        "SERVICE, retry=never,        failed api,       false",
        "SYSTEM,  '',                 failed,           true",
        "SYSTEM,  '',                 running silent=1m, true",
        "SYSTEM,  '',                 failed silent=1m, false",
    })
    void aFailureIsFinalIfNothingReplacesTheAllocation(JobType type, String policy, String row, boolean isFinal) {
        CaseWorld world = new CaseWorld();
        world.read(CaseLine.of("job 1 mp=1 " + policy));
        world.read(CaseLine.of("alloc 0 unhealthy " + row));
        JobVersion version = JobFixture.row(world.current().spec().withType(type), 0);

        assertEquals(isFinal, GroupUpdate.isFailureFinal(world.allocation(new AllocationId(1, 1)), version));
    }
}
