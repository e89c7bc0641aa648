package dev.steppe.runtime;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/**
 * A sender raises a signal that was raised before, while the draining thread clears it and polls a last time before it
 * idles.
 */
@JCStressTest
@Outcome(
        id = {"true, false", "false, true", "true, true"},
        expect = ACCEPTABLE,
        desc = "The message was found, or the drainer is woken.")
@Outcome(id = "false, false", expect = FORBIDDEN, desc = "A message waits and the drainer is not woken.")
@State
public class WakeupSignalStress {
    private final WakeupSignal signal = new WakeupSignal();
    private final Mailbox<String> box = new Mailbox<>(2, signal);
    private final AtomicInteger responseCount = new AtomicInteger();

    public WakeupSignalStress() {
        signal.raise();
        signal.onRaised(responseCount::incrementAndGet);
    }

    @Actor
    public void sender() {
        box.offer("message");
    }

    @Actor
    public void drainer(ZZ_Result result) {
        signal.clear();
        result.r1 = box.drain(mail -> {}, 1) == 1;
    }

    @Arbiter
    public void afterwards(ZZ_Result result) {
        result.r2 = responseCount.get() > 0;
    }
}
