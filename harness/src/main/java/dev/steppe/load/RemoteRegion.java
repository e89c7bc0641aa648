package dev.steppe.load;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RefusedByAgent;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.JobKey;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** What a load run reads from a running region through its API. Thread-safe. */
final class RemoteRegion {
    private static final int PAGE_ROWS = 2_000;

    private final RemoteTarget target;
    private final AgentClient agent;

    RemoteRegion(RemoteTarget target) throws OperatingFault {
        this.target = target;
        agent = target.client();
    }

    RemoteTarget target() {
        return target;
    }

    /** A client for requests in {@code namespace}. */
    AgentClient in(String namespace) {
        return agent.withDefaultNamespace(namespace);
    }

    /** Refuses a region with a job that has not ended, or with nodes whose jobs the token may not see. */
    void checkIdle() throws OperatingFault, InterruptedException {
        List<JobKey> others = new ArrayList<>();
        List<JobKey> marked = new ArrayList<>();
        forEach(in("*"), "/v1/jobs?", job -> {
            if (!job.path("Status").asText().equals("dead")) {
                (RunMark.ANY.isOnJob(job) ? marked : others).add(keyOf(job));
            }
        });
        if (!others.isEmpty()) {
            throw new OperatingFault("the region at " + target + " has other work, " + named(others)
                    + ", which the load would delay: choose an idle region, or add --allow-busy");
        }
        if (!marked.isEmpty()) {
            throw new OperatingFault("the region at " + target + " has " + named(marked)
                    + " of another load run: wait for its end, or remove what it left with --clean");
        }
        if (!seesAllJobs() && mayHaveRealNodes()) {
            throw new OperatingFault("the token cannot show that the region at " + target + " is idle, as it may not"
                    + " see all namespaces: use a management token, or add --allow-busy");
        }
    }

    private boolean seesAllJobs() throws OperatingFault, InterruptedException {
        try {
            return agent.read("/v1/acl/token/self").path("Type").asText().equals("management");
        } catch (RefusedByAgent refusal) {
            return refusal.kind() == RefusedByAgent.Kind.ACLS_DISABLED;
        }
    }

    private boolean mayHaveRealNodes() throws OperatingFault, InterruptedException {
        boolean[] isFound = {false};
        try {
            forEach(agent, "/v1/nodes?", node -> isFound[0] |= !RunMark.ANY.isOnNode(node));
        } catch (RefusedByAgent refusal) {
            if (!refusal.isForbidden()) {
                throw refusal;
            }
            return true;
        }
        return isFound[0];
    }

    private static String named(List<JobKey> jobs) {
        return "job " + jobs.get(0).id() + (jobs.size() == 1 ? "" : " and " + (jobs.size() - 1) + " more");
    }

    /** Refuses a region from which simulated nodes could not be removed again. */
    void checkNodesCanLeave() throws OperatingFault, InterruptedException {
        JsonNode routes = agent.find("/v1/openapi.json");
        if (routes == null || !routes.path("paths").has("/v1/node/{id}/purge")) {
            throw new OperatingFault("the agent at " + target + " is Nomad or an older Steppe, where simulated nodes"
                    + " cannot register and leave again: add --submit-only");
        }
        try {
            purgeNode(UUID.randomUUID().toString());
        } catch (RefusedByAgent refusal) {
            if (refusal.isForbidden()) {
                throw new OperatingFault(
                        "the token may not remove the simulated nodes again: give it node { policy = \"write\" }, or"
                                + " add --submit-only",
                        refusal);
            }
            if (refusal.kind() != RefusedByAgent.Kind.UNKNOWN_NODE) {
                throw new OperatingFault(
                        "the simulated nodes could not be removed again, so add --submit-only: " + refusal.getMessage(),
                        refusal);
            }
        }
    }

    /** The jobs with which the addressed agent has warmed itself up; 0 if it does not tell, as Nomad. */
    long warmUpJobCount() throws OperatingFault, InterruptedException {
        try {
            return ScrapedMetrics.ofProcess(agent).warmUpJobCount();
        } catch (RefusedByAgent noMetrics) {
            return 0;
        }
    }

    /** The name of the region. */
    String name() throws OperatingFault, InterruptedException {
        return target.region().isEmpty()
                ? agent.read("/v1/agent/members").path("ServerRegion").asText()
                : target.region();
    }

    /** Where the servers have their logs, each {@code host:port}. */
    List<String> peers() throws OperatingFault, InterruptedException {
        List<String> peers = new ArrayList<>();
        agent.read("/v1/status/peers").forEach(peer -> peers.add(peer.asText()));
        return peers;
    }

    /** The allocations of the jobs with {@code mark} in {@code namespace} that have one of {@code statuses}. */
    long allocationCount(RunMark mark, String namespace, List<String> statuses)
            throws OperatingFault, InterruptedException {
        long[] count = {0};
        forEachJob(mark, namespace, job -> {
            for (JsonNode group : job.path("JobSummary").path("Summary")) {
                statuses.forEach(status -> count[0] += group.path(status).asLong());
            }
        });
        return count[0];
    }

    /** The paths of the namespaces, quotas or pools with {@code mark}; {@code kind} is as in their routes. */
    List<String> settings(RunMark mark, String kind) throws OperatingFault, InterruptedException {
        List<String> paths = new ArrayList<>();
        try {
            forEach(agent, "/v1/" + kind + "s?prefix=" + mark.prefix() + "&", row -> {
                if (mark.isOnSetting(row)) {
                    paths.add("/v1/" + kind + "/"
                            + AgentClient.encoded(row.path("Name").asText()));
                }
            });
        } catch (RefusedByAgent refusal) {
            // A run cannot have created what the region lacks, or what the token may not even list.
            if (!refusal.isMissing() && !refusal.isForbidden() && !refusal.isUnsupported()) {
                throw refusal;
            }
        }
        return paths;
    }

    /** The jobs with {@code mark} in {@code namespace}, which may be {@code *}. */
    List<JobKey> jobs(RunMark mark, String namespace) throws OperatingFault, InterruptedException {
        List<JobKey> jobs = new ArrayList<>();
        forEachJob(mark, namespace, job -> jobs.add(keyOf(job)));
        return jobs;
    }

    /** The ids of the nodes with {@code mark}. */
    List<String> nodes(RunMark mark) throws OperatingFault, InterruptedException {
        List<String> ids = new ArrayList<>();
        forEach(agent, "/v1/nodes?", node -> {
            if (mark.isOnNode(node)) {
                ids.add(node.path("ID").asText());
            }
        });
        return ids;
    }

    /** Whether the agent is not one of Steppe, which describes its routes. */
    boolean isNomad() throws OperatingFault, InterruptedException {
        return agent.find("/v1/openapi.json") == null;
    }

    /** The ids of the pending evaluations of the jobs with {@code mark}. */
    List<String> pendingEvaluations(RunMark mark) throws OperatingFault, InterruptedException {
        List<String> ids = new ArrayList<>();
        forEach(in("*"), "/v1/evaluations?status=pending&", evaluation -> {
            if (evaluation.path("JobID").asText().startsWith(mark.prefix())) {
                ids.add(evaluation.path("ID").asText());
            }
        });
        return ids;
    }

    void stopJob(JobKey job) throws OperatingFault, InterruptedException {
        in(job.namespace()).delete("/v1/job/" + AgentClient.encoded(job.id()));
    }

    void purgeJob(JobKey job) throws OperatingFault, InterruptedException {
        in(job.namespace()).delete("/v1/job/" + AgentClient.encoded(job.id()) + "?purge=true");
    }

    void purgeNode(String id) throws OperatingFault, InterruptedException {
        agent.put("/v1/node/" + AgentClient.encoded(id) + "/purge", "{}");
    }

    private static JobKey keyOf(JsonNode job) {
        return new JobKey(job.path("Namespace").asText(), job.path("ID").asText());
    }

    private void forEachJob(RunMark mark, String namespace, Consumer<JsonNode> visitor)
            throws OperatingFault, InterruptedException {
        forEach(in(namespace), "/v1/jobs?prefix=" + mark.prefix() + "&", job -> {
            if (mark.isOnJob(job)) {
                visitor.accept(job);
            }
        });
    }

    /** Visits all pages of a list; another parameter may follow {@code query}. */
    private void forEach(AgentClient client, String query, Consumer<JsonNode> visitor)
            throws OperatingFault, InterruptedException {
        String next = "";
        do {
            String from = next.isEmpty() ? "" : "&next_token=" + AgentClient.encoded(next);
            AgentClient.Page page = client.page(query + "per_page=" + PAGE_ROWS + from);
            page.rows().forEach(visitor);
            next = page.nextToken();
        } while (!next.isEmpty());
    }
}
