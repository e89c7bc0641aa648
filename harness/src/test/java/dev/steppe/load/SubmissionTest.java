package dev.steppe.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.workload.BatchJobGenerator;
import org.junit.jupiter.api.Test;

/** Without the time of its submission, a periodic job seems to have missed every launch since 1970. */
final class SubmissionTest {
    private static final long NOW_MS = 1_800_000_000_000L;

    private final Job job = new BatchJobGenerator("job", 1).next(1);

    @Test
    void givesAJobTheTimeOfItsSubmission() {
        var request = (GatewayMessage.Submit) new Submission.OfJob(job).request(1, NOW_MS);
        assertEquals(NOW_MS, request.submitTimeMs());
    }

    @Test
    void givesAChildTheTimeWithoutChangingItsName() {
        Submission child = new Submission.OfChild(job.key(), 1, "item-1");
        var command = (Command.Dispatch) ((GatewayMessage.Propose) child.request(1, NOW_MS)).command();
        assertEquals(NOW_MS, command.items().get(0).submitTimeMs());
        assertEquals(child.key(), command.items().get(0).namedChild());
    }
}
