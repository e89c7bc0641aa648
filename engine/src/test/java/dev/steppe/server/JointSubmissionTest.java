package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.server.JointSubmission.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order of requests, with responses that the test gives. */
final class JointSubmissionTest implements JointSubmission.Sender<String> {
    private final TreeMap<Integer, CompletableFuture<String>> open = new TreeMap<>();
    private final List<List<String>> together = new ArrayList<>();

    @Test
    void sendsNoStepBehindAJobWhoseFateIsUnknown() {
        var responses = JointSubmission.submit(
                List.of(step("d", "c"), step("c", "b"), step("b", "a", "outside"), step("a")), this);

        assertEquals(3, respond("accepted"));
        assertEquals(2, respond("unknown"));

        assertEquals(List.of("unknown", "unknown", "unknown", "accepted"), responses.getNow(null));
        assertEquals(List.of(List.of(), List.of("a")), together);
    }

    @Test
    void sendsAChainOfTenThousandStepsOneByOne() {
        var responses = JointSubmission.submit(
                IntStream.range(0, 10_000)
                        .mapToObj(i -> step("job-" + i, "job-" + (i + 1)))
                        .toList(),
                this);

        for (int position = 9_999; position >= 0; position--) {
            assertEquals(1, open.size());
            assertEquals(position, respond("accepted"));
        }
        assertEquals(Collections.nCopies(10_000, "accepted"), responses.getNow(null));
    }

    @Test
    void sendsFewerStepsAtATimeIfTheyHaveManyDependencies() {
        String[] awaited =
                IntStream.range(0, 1_024).mapToObj(i -> "outside-" + i).toArray(String[]::new);

        JointSubmission.submit(
                IntStream.range(0, 10).mapToObj(i -> step("job-" + i, awaited)).toList(), this);

        assertEquals(4, open.size());
    }

    private static Step step(String id, String... awaited) {
        return new Step(JobKey.of(id), List.of(awaited));
    }

    private int respond(String response) {
        var first = open.pollFirstEntry();
        first.getValue().complete(response);
        return first.getKey();
    }

    @Override
    public CompletableFuture<String> submit(int position, List<String> togetherIds) {
        together.add(togetherIds);
        return open.computeIfAbsent(position, unused -> new CompletableFuture<>());
    }

    @Override
    public boolean isAccepted(String response) {
        return response.equals("accepted");
    }

    @Override
    public boolean isRefused(String response) {
        return response.equals("refused");
    }

    @Override
    public String refuse(int position, Refusal refusal) {
        return "refused";
    }
}
