package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.metrics.StageTimer;
import dev.steppe.model.job.JobKey;
import dev.steppe.server.planning.ServerWatch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GuardedWatchTest {
    private final List<String> calls = new ArrayList<>();

    /** Throws at each call that an agent of the leader makes. */
    private final class Faulty implements ServerWatch {
        @Override
        public void written(int memberId, long lastIndex, int byteCount) {
            calls.add("written " + lastIndex);
        }

        @Override
        public void forced(int memberId, long tookNs) {
            calls.add("forced " + tookNs);
        }

        @Override
        public void committed(int memberId, long index) {
            calls.add("committed " + index);
        }

        @Override
        public void reached(Station station, JobKey job) {
            throwAfter("reached");
        }

        @Override
        public void answered(JobKey job, PlanAnswer response) {
            throwAfter("answered");
        }

        @Override
        public void repaired(JobKey job, String change) {
            throwAfter("repaired");
        }

        @Override
        public void applied(int memberId, long index) {
            throwAfter("applied");
        }

        private void throwAfter(String call) {
            calls.add(call);
            throw new IllegalStateException(call);
        }
    }

    @Test
    void forwardsEachCallAndContainsItsException() {
        ServerWatch watch = new GuardedWatch(new Faulty());
        JobKey job = JobKey.of("web");

        List<String> warnings = Warnings.of(() -> {
            watch.written(1, 2, 3);
            watch.forced(1, 4);
            watch.committed(1, 5);
            watch.reached(ServerWatch.Station.LEASED, job);
            watch.answered(job, new PlanAnswer.Unknown(), new StageTimer(() -> 0));
            watch.repaired(job, "place");
            watch.applied(1, 6);
        });

        assertEquals(
                List.of("written 2", "forced 4", "committed 5", "reached", "answered", "repaired", "applied"), calls);
        assertEquals(4, warnings.size());
    }
}
