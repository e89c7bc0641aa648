package dev.steppe.raft.node;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.J_Result;

/** A reader races with the first lease of a leader. */
@JCStressTest
@Outcome(
        id = {"-1", "7"},
        expect = ACCEPTABLE,
        desc = "No lease yet, or the lease with its index.")
@Outcome(expect = FORBIDDEN, desc = "The lease with an older index.")
@State
public class ReadLeaseStress {
    private final ReadLease lease = new ReadLease(new ConsensusAgent.NodeClock(() -> 0, 0, null), null);

    @Actor
    public void consensus() {
        lease.publish(7, 1_000);
    }

    @Actor
    public void reader(J_Result seen) {
        seen.r1 = lease.index();
    }
}
