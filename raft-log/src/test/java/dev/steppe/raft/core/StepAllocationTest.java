package dev.steppe.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** Commands, their acknowledgements, reads and heartbeats allocate nothing; only {@link LogTerms} may grow. */
class StepAllocationTest {
    private static final int STEPS = 100_000;
    private static final int BYTES_PER_STEP_MAX = 1;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final RaftInput.Arrived arrived = new RaftInput.Arrived(new AppendRequest());
    private final RaftInput.Forced forced = new RaftInput.Forced();
    private final RaftInput.Proposed proposed = new RaftInput.Proposed();
    private final RaftInput.ReadRequested readRequested = new RaftInput.ReadRequested();
    private final AppendReply reply = new AppendReply();
    private final AppendRequest request = new AppendRequest();

    private long allocatedBytes() {
        return threads.getCurrentThreadAllocatedBytes();
    }

    @Test
    void allocatesNothingAsALeader() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted();
        lead(server, STEPS);
        long before = allocatedBytes();
        lead(server, STEPS);
        long bytes = allocatedBytes() - before;
        assertEquals(Role.LEADER, server.core.role());
        assertEquals(2L * STEPS + 3, server.core.commitIndex());
        assertTrue(bytes < (long) BYTES_PER_STEP_MAX * STEPS, "bytes for " + STEPS + " commands: " + bytes);
    }

    private void lead(OneCore server, int count) {
        for (int i = 0; i < count; i++) {
            server.core.step(proposed.set(1, 100), server.nowNs, server.output);
            long last = server.core.logTerms().lastIndex();
            server.core.step(forced.set(last, 0), server.nowNs, server.output);
            server.core.step(readRequested.set(i), server.nowNs, server.output);
            long round = 0;
            for (int m = 0; m < server.output.messageCount(); m++) {
                if (server.output.message(m).message() instanceof AppendRequest sent) {
                    round = Math.max(round, sent.roundId());
                }
            }
            reply.from(2, 0, 7, server.core.term(), OneCore.INCARNATION)
                    .round(round)
                    .accepting(last, last);
            server.core.step(arrived.set(reply), server.nowNs, server.output);
            server.nowNs += i % 8 == 0 ? OneCore.TIMES.heartbeatNs() : 1;
            server.core.step(RaftInput.Signal.TIME_PASSED, server.nowNs, server.output);
        }
    }

    @Test
    void allocatesNothingAsAFollower() {
        OneCore server = new OneCore(3, 4, 1, 4);
        follow(server, STEPS);
        long before = allocatedBytes();
        follow(server, STEPS);
        long bytes = allocatedBytes() - before;
        assertEquals(2L * STEPS + 2, server.core.logTerms().lastIndex());
        assertTrue(bytes < (long) BYTES_PER_STEP_MAX * STEPS, "bytes for " + STEPS + " appends: " + bytes);
    }

    private void follow(OneCore server, int count) {
        for (int i = 0; i < count; i++) {
            long last = server.core.logTerms().lastIndex();
            request.from(2, 0, 7, 4).after(last, 4, last).entries(4, 1, 100).round(i + 1L);
            server.core.step(arrived.set(request), server.nowNs, server.output);
            server.core.step(forced.set(last + 1, 0), server.nowNs, server.output);
            server.nowNs += 10;
            server.core.step(RaftInput.Signal.TIME_PASSED, server.nowNs, server.output);
        }
    }
}
