package dev.steppe.leader.node;

import dev.steppe.gateway.AssignedSpec;
import dev.steppe.gateway.JobCache;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import dev.steppe.worker.NodeWork;
import java.util.ArrayList;
import java.util.List;

/**
 * The jobs that one client has in its {@link JobCache}, as far as the leader knows. A mistake costs the client a
 * request. Owned by the leader agent.
 */
public final class SentJobs {
    /**
     * The limit on the heap size of the jobs in one response. One link may carry the responses for thousands of nodes.
     */
    public static final long RESPONSE_MAX_BYTES = 128 << 10;

    /** A ring buffer of the hashes of the jobs that were sent last. */
    private final long[] hashes = new long[JobCache.JOB_COUNT];

    private long sentCount;

    /** The specifications that go with the assignments of {@code rows}; it omits those whose jobs find no room. */
    public List<AssignedSpec> specsOf(List<Allocation> rows, StateView view) {
        List<AssignedSpec> specs = new ArrayList<>(rows.size());
        long leftBytes = RESPONSE_MAX_BYTES;
        for (int i = 0; i < rows.size(); i++) {
            Allocation row = rows.get(i);
            JobVersion version = NodeWork.versionOf(row, view);
            if (version == null) {
                continue;
            }
            boolean isSent = contains(version.specHash());
            if (!isSent) {
                long sizeBytes = HeapSize.of(version.spec());
                if (sizeBytes > leftBytes) {
                    continue;
                }
                leftBytes -= sizeBytes;
                hashes[(int) (sentCount++ % hashes.length)] = version.specHash();
            }
            Allocation.Origin origin = row.origin();
            specs.add(new AssignedSpec(
                    row.id(),
                    origin.deploymentId(),
                    origin.canary(),
                    version.specHash(),
                    isSent ? null : version.spec()));
        }
        return specs;
    }

    private boolean contains(long specHash) {
        for (int i = 0; i < Math.min(sentCount, hashes.length); i++) {
            if (hashes[i] == specHash) {
                return true;
            }
        }
        return false;
    }
}
