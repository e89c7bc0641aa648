package dev.steppe.raft.node;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import dev.steppe.runtime.WakeupSignal;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** The apply agent reads an uncommitted entry while the log agent writes and truncates it. */
@JCStressTest
@Outcome(
        id = {"-1", "1"},
        expect = ACCEPTABLE,
        desc = "Not readable; or read as it was written.")
@Outcome(expect = FORBIDDEN, desc = "Read before it was written, or after it was truncated.")
@State
public class UncommittedTailStress {
    private final UncommittedTail tail = subscribed();
    private int entry;

    private static UncommittedTail subscribed() {
        UncommittedTail tail = new UncommittedTail(new WakeupSignal());
        tail.subscribe();
        return tail;
    }

    @Actor
    public void apply(I_Result result) {
        result.r1 = -1;
        if (tail.tryBeginRead(1)) {
            result.r1 = entry;
            tail.endRead();
        }
    }

    @Actor
    public void log() {
        entry = 1;
        tail.extendTo(1);
        if (tail.tryWithdraw()) {
            entry = 2;
        }
    }
}
