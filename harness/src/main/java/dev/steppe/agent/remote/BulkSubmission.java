package dev.steppe.agent.remote;

import static java.net.HttpURLConnection.HTTP_OK;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.server.JointSubmission;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Submits any number of jobs, each after those that it awaits. The order is made here, as the jobs may need several
 * requests, and agents of earlier releases keep none. Jobs that await nothing else travel together. Used once.
 */
public final class BulkSubmission {

    /** Far below the limits of a body, in bytes and in values. */
    private static final int BODY_MAX_BYTES = 512 << 10;

    private final AgentClient agent;
    private final List<ObjectNode> bodies;
    private final List<Pending> pending = new ArrayList<>();

    /** A job that may be sent now. */
    private record Pending(ObjectNode body, List<String> togetherIds, CompletableFuture<Outcome> outcome) {
        String text() {
            ObjectNode step = body.objectNode().setAll(body);
            if (!togetherIds.isEmpty()) {
                togetherIds.forEach(step.putArray("SubmittedWith")::add);
            }
            return step.toString();
        }
    }

    private BulkSubmission(AgentClient agent, List<ObjectNode> bodies) {
        this.agent = agent;
        this.bodies = bodies;
    }

    /**
     * What became of one job.
     *
     * @param written the response to its submission; missing unless it was accepted
     * @param fault null if it was accepted
     */
    public record Outcome(JsonNode written, @Nullable OperatingFault fault) {
        /** Empty if the job was accepted. */
        public String error() {
            return fault == null ? "" : String.valueOf(fault.getMessage());
        }

        private static Outcome failed(OperatingFault fault) {
            return new Outcome(MissingNode.getInstance(), fault);
        }
    }

    /**
     * An outcome for each body of {@code PUT /v1/jobs}, in their order; {@code steps} are their jobs, all of one
     * region. A request that fails ends only its own jobs, and those that await them.
     */
    public static List<Outcome> send(AgentClient agent, List<JointSubmission.Step> steps, List<ObjectNode> bodies)
            throws InterruptedException {
        BulkSubmission submission = new BulkSubmission(agent, bodies);
        CompletableFuture<List<Outcome>> all = JointSubmission.submit(steps, submission.new StepSender());
        while (!submission.pending.isEmpty()) {
            submission.sendPending();
        }
        return all.join();
    }

    /** Only collects jobs. The outcome of the last of them makes the next jobs pending, on the same thread. */
    private final class StepSender implements JointSubmission.Sender<Outcome> {
        @Override
        public CompletableFuture<Outcome> submit(int position, List<String> togetherIds) {
            Pending job = new Pending(bodies.get(position), togetherIds, new CompletableFuture<>());
            pending.add(job);
            return job.outcome();
        }

        @Override
        public boolean isAccepted(Outcome outcome) {
            return outcome.fault() == null;
        }

        @Override
        public boolean isRefused(Outcome outcome) {
            return !isAccepted(outcome);
        }

        @Override
        public Outcome refuse(int position, Refusal refusal) {
            return Outcome.failed(new OperatingFault(
                    refusal.code() == RefusalCode.DEPENDENCY_REFUSED
                            ? ApiJob.Outcome.notSubmitted(refusal)
                            : refusal.message()));
        }
    }

    private void sendPending() throws InterruptedException {
        List<Pending> jobs = List.copyOf(pending);
        pending.clear();
        List<Outcome> outcomes = sendAll(jobs.stream().map(Pending::text).toList());
        for (int i = 0; i < jobs.size(); i++) {
            Pending job = jobs.get(i);
            boolean mayBeOldAgent = !job.togetherIds().isEmpty()
                    && outcomes.get(i).fault() instanceof RefusedByAgent refusal
                    && refusal.isMalformed();
            job.outcome().complete(mayBeOldAgent ? sendAlone(job.body()) : outcomes.get(i));
        }
    }

    /** An agent of an earlier release rejects {@code SubmittedWith}. */
    private Outcome sendAlone(ObjectNode body) throws InterruptedException {
        Outcome outcome = sendAll(List.of(body.toString())).get(0);
        if (outcome.written() instanceof ObjectNode written) {
            String warning = "this agent runs no unchanged job again with the jobs that it awaits: upgrade it";
            written.put("Warnings", (written.path("Warnings").asText("") + "\n" + warning).strip());
        }
        return outcome;
    }

    private List<Outcome> sendAll(List<String> texts) throws InterruptedException {
        List<Outcome> outcomes = new ArrayList<>();
        List<String> part = new ArrayList<>();
        int partBytes = 0;
        for (String text : texts) {
            int bytes = text.getBytes(StandardCharsets.UTF_8).length;
            if (!part.isEmpty() && partBytes + bytes > BODY_MAX_BYTES) {
                outcomes.addAll(sendPart(agent, part));
                part.clear();
                partBytes = 0;
            }
            part.add(text);
            partBytes += bytes;
        }
        outcomes.addAll(sendPart(agent, part));
        return outcomes;
    }

    private static List<Outcome> sendPart(AgentClient agent, List<String> bodies) throws InterruptedException {
        try {
            return agent.put("/v1/jobs/bulk", String.join("\n", bodies))
                    .valueStream()
                    .map(BulkSubmission::outcome)
                    .toList();
        } catch (OperatingFault fault) {
            if (!(fault instanceof RefusedByAgent refusal && (refusal.isMissing() || refusal.isUnsupported()))) {
                return Collections.nCopies(bodies.size(), Outcome.failed(fault));
            }
        }
        List<Outcome> outcomes = new ArrayList<>(); // Nomad and earlier releases take one job at a time.
        for (String body : bodies) {
            try {
                outcomes.add(new Outcome(agent.put("/v1/jobs", body), null));
            } catch (OperatingFault fault) {
                outcomes.add(Outcome.failed(fault));
            }
        }
        return Collections.unmodifiableList(outcomes);
    }

    private static Outcome outcome(JsonNode row) {
        int status = row.path("Status").asInt();
        return status == HTTP_OK
                ? new Outcome(row.path("Result"), null)
                : Outcome.failed(new RefusedByAgent(
                        status, RefusedByAgent.Kind.OTHER, row.path("Error").asText(), "PUT /v1/jobs"));
    }
}
