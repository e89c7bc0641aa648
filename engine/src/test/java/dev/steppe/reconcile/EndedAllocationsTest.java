package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.cases.CaseLine;
import dev.steppe.model.placement.AllocationId;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which allocations of a batch job need no further decision. {@link CaseWorld} explains the words. */
final class EndedAllocationsTest {
    /** The job has the versions 0 and 1, a count of 2, and one attempt. */
    private static AllocationColumns columns(String run, String rows) {
        CaseWorld world = new CaseWorld();
        world.read(CaseLine.of("job 2 batch retry=1/24h/5s"));
        world.read(CaseLine.of("job 2 batch retry=1/24h/5s " + run));
        for (String row : rows.split(";")) {
            world.read(CaseLine.of("alloc " + row));
        }
        return world.reconcileInput().allocations();
    }

    @ParameterizedTest
    @CsvSource({
        // the run; the allocations; the positions of those that are settled; the names that they keep
        "run=0, 0 complete;1,                                      {0},  {0}",
        "run=0, 0 v0 complete,                                     {0},  {0}",
        "run=1, 0 v0 complete,                                     {0},  {}",
        "run=0, 0 failed ended=1s tries=1,                         {0},  {0}",
        "run=0, 0 failed ended=1s,                                 {},   {}",
        "run=0, 0 failed ended=1s tries=1 silent=1m,               {},   {}",
        "run=0, 0 complete reschedule,                             {},   {}",
        "run=0, 0 complete force,                                  {},   {}",
        "run=0, 0 complete next=2;1 complete,                      {},   {}",
        "run=0, 0 complete;0 complete,                             {0},  {0}",
        "run=0, 2 complete,                                        {0},  {}",
        "'',    2 complete,                                        {},   {}",
        "'',    0 api complete,                                    {},   {}",
        "'',    0 api complete stop,                               {0},  {}",
        "run=0, 0 stop complete,                                   {0},  {}",
        "run=0, 0 stop lost,                                       {},   {}",
        "run=0, 0 stop lost next=2;0,                              {0},  {}",
        "run=0, 0 stop complete migrate,                           {},   {}",
        "run=0, 0 next=2;0 stop complete,                          {},   {}",
        "run=0, 0 stop complete migrate stay-stopped,              {0},  {0}",
        "run=0, 0 complete;0 stop complete migrate stay-stopped,   {0},  {0}",
        "run=0, 0 v0 stop complete migrate stay-stopped,           {},   {}",
        "'',    0 v0 stop complete migrate stay-stopped,           {0},  {0}",
        "'',    0 v0 stop failed migrate stay-stopped,             {},   {}",
    })
    void areReducedToTheNamesThatTheyKeep(String run, String rows, String settled, String names) {
        EndedAllocations ended = columns(run, rows).ended;
        BitSet positions = new BitSet();
        IntStream.range(0, 2).filter(ended::contains).forEach(positions::set);

        assertEquals(settled, positions.toString());
        assertEquals(names, ended.of("web").names.toString());
    }

    @Test
    void theOthersAreNumberedWithoutThem() {
        AllocationColumns columns = columns("run=0", "0 complete;1;1 migrate");

        assertEquals(2, columns.count());
        assertNull(columns.find(new AllocationId(1, 1)));
        assertEquals(1, columns.positionOf(new AllocationId(1, 3)));
        assertTrue(columns.hasPlainHistory(0));
        assertFalse(columns.hasPlainHistory(1));
    }
}
