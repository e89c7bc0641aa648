package dev.steppe.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.client.link.GatewayClient;
import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.runtime.ManualClock;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import dev.steppe.transport.memory.MemoryNetwork;
import dev.steppe.workload.BatchJobGenerator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When jobs are submitted; no server answers them. */
final class JobSubmitterTest {
    private static final long MS = 1_000_000;

    private final ManualClock clock = new ManualClock(5 * MS);
    private final Transport transport =
            new MemoryNetwork(1 << 20, 1 << 20).join(new PeerIdentity(1, "load", PeerRole.CLIENT, 1, 1));
    private final JobSubmitter submitter = new JobSubmitter(
            new ProtocolChannel(GatewayClient.of("owner", List.of("server:1"), transport, clock, 1_000), () -> 0),
            new StageRecorder(),
            clock);
    private final BatchJobGenerator jobs = new BatchJobGenerator("job", 1);

    private Submission next(int count) {
        return new Submission.OfJob(jobs.next(count));
    }

    @Test
    void isDueAtTheIntendedTimeOfItsNextJob() {
        submitter.begin(this::next, 3, 10, new Pace.Open(1_000, 1));
        assertEquals(1, submitter.doWork());
        clock.advanceNs(4 * MS);
        assertEquals(0, submitter.doWork());
        assertEquals(6 * MS, submitter.untilDueNs());
        clock.advanceNs(9 * MS);
        assertEquals(1, submitter.doWork());
        assertEquals(7 * MS, submitter.untilDueNs(), "a late job does not delay the next one");
        clock.advanceNs(7 * MS);
        assertEquals(1, submitter.doWork());
        assertEquals(Long.MAX_VALUE, submitter.untilDueNs());
    }

    @Test
    void isNotDueWhileItWaitsForAnswers() {
        submitter.begin(this::next, 3, 10, new Pace.Closed(2));
        assertEquals(2, submitter.doWork());
        assertEquals(Long.MAX_VALUE, submitter.untilDueNs());
    }
}
