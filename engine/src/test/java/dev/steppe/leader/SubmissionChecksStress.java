package dev.steppe.leader;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.server.ServerFixture;
import java.util.Arrays;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Two threads validate two jobs, and so pass the validators back and forth. */
@JCStressTest
@Outcome(id = "true, true", expect = ACCEPTABLE, desc = "Each job has its own bytes, or is left to the leader agent.")
@Outcome(expect = FORBIDDEN, desc = "A validator was used by both at once.")
@State
public class SubmissionChecksStress {
    /** Too large to create for each trial. */
    private static final SubmissionChecks CHECKS = new SubmissionChecks(1 << 20);

    private static final LeaderMessage.Request SMALL = request(1);
    private static final LeaderMessage.Request LARGE = request(200);
    private static final byte[] SMALL_BODY =
            ((LeaderMessage.Validated) CHECKS.validated(SMALL, ApplyRule.NEWEST_LEVEL)).body;
    private static final byte[] LARGE_BODY =
            ((LeaderMessage.Validated) CHECKS.validated(LARGE, ApplyRule.NEWEST_LEVEL)).body;

    private static LeaderMessage.Request request(int count) {
        var submit = new GatewayMessage.Submit(1, ServerFixture.job(JobKey.of("web"), count), Command.ANY_INDEX, 0);
        return new LeaderMessage.Request(submit, false, response -> {});
    }

    @Actor
    public void first(ZZ_Result seen) {
        seen.r1 = encodes(SMALL, SMALL_BODY);
    }

    @Actor
    public void second(ZZ_Result seen) {
        seen.r2 = encodes(LARGE, LARGE_BODY);
    }

    private static boolean encodes(LeaderMessage.Request request, byte[] body) {
        return !(CHECKS.validated(request, ApplyRule.NEWEST_LEVEL) instanceof LeaderMessage.Validated valid)
                || Arrays.equals(body, valid.body);
    }
}
