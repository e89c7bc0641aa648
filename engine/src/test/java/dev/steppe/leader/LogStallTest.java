package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log that always has an entry which is not committed. */
final class LogStallTest {
    private final ManualLog log = new ManualLog();
    private final LogStall stall = new LogStall(log);
    private long clockMs = -5_000;

    @BeforeEach
    void begin() {
        log.uncommittedCount = 1;
        stall.check(clockMs);
    }

    @Test
    void findsAStallAfterTenSecondsAndForgetsItWithTheNextCommit() {
        pass(LogStall.UNCOMMITTED_MS - 100);
        assertNull(stall.reason());
        pass(100);
        assertEquals(Refusal.of(RefusalCode.LOG_STALLED, 1), stall.reason());

        log.skip(1);

        assertNull(stall.reason());
        pass(LogStall.UNCOMMITTED_MS);
        assertNull(stall.reason());
    }

    @Test
    void takesAPauseOfTheProcessForNoStall() {
        stall.check(clockMs + 3_600_000);

        assertNull(stall.reason());
    }

    @Test
    void anOnlyServerThatCannotLeadOnItsFullDiskRefusesWritesWithoutAwaitingItsElection() {
        ManualServer server = new ManualServer(log).follow(-1);
        log.isDiskFull = true;
        Command stop = new Command.StopJob(JobKey.of("web"));
        server.leader.post(new LeaderMessage.ToLeader(new GatewayMessage.Propose(7, stop), server.responses::add));
        server.leader.post(new LeaderMessage.ToLeader(new GatewayMessage.Read(8), server.responses::add));

        for (long passedMs = 0; passedMs <= LogStall.DISK_FULL_MS + 100; passedMs += 100) {
            server.pass(100);
        }

        assertEquals(
                List.of(
                        new GatewayMessage.Refused(7, Refusal.of(RefusalCode.DISK_FULL, 1)),
                        new GatewayMessage.Busy(8)),
                server.responses);
    }

    private void pass(long durationMs) {
        for (long endMs = clockMs + durationMs; clockMs < endMs; ) {
            clockMs += 100;
            stall.check(clockMs);
        }
    }
}
