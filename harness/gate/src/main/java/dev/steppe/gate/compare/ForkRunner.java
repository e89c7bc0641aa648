package dev.steppe.gate.compare;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.util.List;

/** Runs one benchmark of one build at a time. */
public interface ForkRunner {
    /** Runs {@code benchmark}, a full name, in a new JVM. */
    Fork run(ForkSide side, String benchmark, Measure measure) throws OperatingFault, IOException, InterruptedException;

    /** Waits until other processes use little of the machine; false if they go on for too long. */
    boolean awaitCalm() throws InterruptedException;

    /** What the forks so far could not see, in sentences. */
    List<String> limits();
}
