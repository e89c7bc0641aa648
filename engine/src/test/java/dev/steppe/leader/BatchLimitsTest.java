package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.Submission;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.server.ServerFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where the queues of submissions and task states begin another entry, or hold one back. */
final class BatchLimitsTest {
    private final ManualLog log = new ManualLog();
    private final SubmissionQueue submissions = new SubmissionQueue(log.proposals, 1_000);
    private final List<Answer> responses = new ArrayList<>();
    private int jobCount;

    @ParameterizedTest
    @CsvSource({"1, 256", "500, 2"})
    void boundsTheJobsAndBytesOfAnEntry(int lengthBytes, int perEntryCount) {
        IntStream.rangeClosed(0, perEntryCount).forEach(i -> submit(lengthBytes));

        assertEquals(perEntryCount, ((Command.Submit) log.open().get(0)).items().size());
        assertEquals(1, submissions.doWork());
    }

    @Test
    void letsJobsWaitWhileFourEntriesAreInFlight() {
        for (int i = 0; i < 4; i++) {
            assertEquals(1, submitAndWork());
        }
        assertEquals(List.of(0, 0), List.of(submitAndWork(), submitAndWork()));

        log.decline();
        assertEquals(2, submissions.doWork());
        assertEquals(0, submitAndWork());
        log.commitFirst();
        assertEquals(1, submissions.doWork());

        assertEquals(List.of(new NotLeader(1, -1), new Accepted(2, log.view().index(), 0)), responses);
    }

    @Test
    void forgetsTheJobsOfAnEntryThatItHasProposed() {
        submitAndWork();
        submit(1);
        jobCount = 0;
        submit(1);

        assertEquals(2, submissions.doWork());
    }

    @ParameterizedTest
    @CsvSource({"1024, 2", "1023, 1"})
    void countsEachRequestAndWriteOfTaskStatesAs128BytesMore(int entryMaxBytes, int requestCount) {
        TaskStateQueue queue = new TaskStateQueue(log.proposals::propose, entryMaxBytes);
        List.of(1, 2).forEach(id -> queue.add(id, states(Opaque.of(new byte[256])), responses::add));

        assertEquals(requestCount, queue.doWork());
    }

    @Test
    void isFullWhile32MebibytesOfTaskStatesWait() {
        TaskStateQueue queue = new TaskStateQueue((command, handler) -> {}, 1);
        Command.WriteKeyValues write = states(Opaque.of(new byte[(32 << 10) - 256]));
        IntStream.range(1, 1_024).forEach(id -> queue.add(id, write, responses::add));
        assertFalse(queue.isFull());

        queue.add(0, write, responses::add);
        assertTrue(queue.isFull());

        queue.doWork();
        assertFalse(queue.isFull());
    }

    private static Command.WriteKeyValues states(Opaque value) {
        return new Command.WriteKeyValues(
                List.of(Write.put(TaskStateKeys.of(new AllocationId(1, 1)), value, Command.ANY_INDEX)));
    }

    private int submitAndWork() {
        submit(1);
        return submissions.doWork();
    }

    private void submit(int lengthBytes) {
        Job job = ServerFixture.job(JobKey.of("job-" + ++jobCount), 1);
        submissions.submit(jobCount, new Submission(job, Command.ANY_INDEX, 0), lengthBytes, responses::add);
    }
}
