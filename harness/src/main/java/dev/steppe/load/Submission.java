package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.jobspec.JobDocumentWriter;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** A request that creates one job, or a new version of it, in the forms of both ways to the servers. */
sealed interface Submission {
    /** The job that results. */
    JobKey key();

    /** Its allocations. */
    int count();

    /**
     * The request in the servers' own protocol. Like the other form, it may be repeated.
     *
     * @param submitTimeMs Unix time, from which a new leader counts the launches of a periodic job
     */
    GatewayMessage.Ask request(long requestId, long submitTimeMs);

    /** Path and query of the request to the HTTP API. */
    String path();

    /** Its body. */
    String body() throws OperatingFault;

    /** A whole job. */
    record OfJob(Job job) implements Submission {
        @Override
        public JobKey key() {
            return job.key();
        }

        @Override
        public int count() {
            return job.lineage().isParent() ? 0 : job.totalCount();
        }

        @Override
        public GatewayMessage.Ask request(long requestId, long submitTimeMs) {
            return new GatewayMessage.Submit(requestId, job, Command.ANY_INDEX, submitTimeMs);
        }

        @Override
        public String path() {
            return "/v1/jobs";
        }

        @Override
        public String body() throws OperatingFault {
            return "{\"Job\":" + new String(JobDocumentWriter.write(job), StandardCharsets.UTF_8) + "}";
        }
    }

    /**
     * A child of a parameterized job. Its {@code item} is the value of its meta key and its idempotency token, so that
     * its name is known before the response, and its stages can be timed.
     */
    record OfChild(JobKey parent, int count, String item) implements Submission {
        /** The meta key in which children differ. */
        static final String META_KEY = "item";

        /** {@code job} as a parent of such children. */
        static Job asParent(Job job) {
            Lineage.Parameterized parameters =
                    new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(META_KEY), List.of());
            return job.withLineage(new Lineage(null, parameters, "", false));
        }

        @Override
        public JobKey key() {
            return request(0).childAt(0); // The name does not depend on the time.
        }

        @Override
        public GatewayMessage.Ask request(long requestId, long submitTimeMs) {
            return new GatewayMessage.Propose(requestId, new Command.Dispatch(request(submitTimeMs)));
        }

        /** Names the child as the HTTP API does for a token. */
        private ChildRequest request(long submitTimeMs) {
            return new ChildRequest(parent, new TreeMap<>(Map.of(META_KEY, item)), Opaque.NONE, submitTimeMs)
                    .named(UUID.nameUUIDFromBytes(item.getBytes(StandardCharsets.UTF_8))
                            .toString());
        }

        @Override
        public String path() {
            return "/v1/job/" + parent.id() + "/dispatch?idempotency_token=" + item;
        }

        @Override
        public String body() {
            return "{\"Meta\":{\"" + META_KEY + "\":\"" + item + "\"}}";
        }
    }
}
