package dev.steppe.keyvalue;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import dev.steppe.model.job.Opaque;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Two threads decode two rows that compete for the same slots. */
@JCStressTest
@Outcome(id = "true, true", expect = ACCEPTABLE, desc = "Each row gives its own value.")
@Outcome(expect = FORBIDDEN, desc = "The value of the other row.")
@State
public class CachingDecoderStress {
    private final CachingDecoder<String> decoder = new CachingDecoder<>(Opaque::text);

    @Actor
    public void first(ZZ_Result seen) {
        seen.r1 = decodes("Aa") && decodes("BB");
    }

    @Actor
    public void second(ZZ_Result seen) {
        seen.r2 = decodes("BB") && decodes("Aa");
    }

    private boolean decodes(String text) {
        return text.equals(decoder.apply(Opaque.of(text)));
    }
}
