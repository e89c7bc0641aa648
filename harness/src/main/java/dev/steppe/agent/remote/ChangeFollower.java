package dev.steppe.agent.remote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.agent.object.ApiEvaluation;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient.Reply;
import dev.steppe.agent.remote.ChangeEnding.Outcome;
import dev.steppe.agent.remote.ChangeEnding.RegionDeployment;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Follows a change of a job until its evaluation and its deployment have ended, in all regions of the job. Waits in
 * blocking queries: the agent answers when something has changed.
 */
public final class ChangeFollower {
    /** How long one region is listened to while others may change. */
    private static final long REGION_WAIT_MS = 1_000;
    /** Reads without a change after which a rollout that only waits is held, or a region has no deployment. */
    private static final int QUIET_READS = 5;

    private final AgentClient agent;
    private final Consumer<String> progress;
    private String shown = "";

    /** {@code progress} receives a line whenever something has changed. */
    public ChangeFollower(AgentClient agent, Consumer<String> progress) {
        this.agent = agent;
        this.progress = progress;
    }

    private void show(String line) {
        if (!line.equals(shown)) {
            shown = line;
            progress.accept(line);
        }
    }

    /** Follows an evaluation alone, and returns it. */
    public JsonNode evaluation(String id) throws OperatingFault, InterruptedException {
        String path = "/v1/evaluation/" + AgentClient.encoded(id);
        Reply reply = agent.poll(path, 0, 0);
        while (ApiJson.read(reply.json(), ApiEvaluation.class).stub().status().equals("pending")) {
            show("evaluation " + id + " is pending");
            reply = agent.poll(path, reply.index(), AgentClient.POLL_MAX_MS);
        }
        return reply.json();
    }

    /** Follows an evaluation, and the deployment that it belongs to. */
    public ChangeEnding change(String evaluationId) throws OperatingFault, InterruptedException {
        JsonNode json = evaluation(evaluationId);
        ApiEvaluation evaluation = ApiJson.read(json, ApiEvaluation.class);
        String status = evaluation.stub().status();
        String deployment = evaluation.stub().deploymentId();
        if (!deployment.isEmpty()) {
            RegionDeployment ended = new RegionDeployment("", deployment(deployment));
            return new ChangeEnding(outcome(List.of(ended)), json, List.of(ended));
        }
        if (!evaluation.failures().isEmpty()) {
            return new ChangeEnding(Outcome.ofFailures(evaluation.failures().values()), json, List.of());
        }
        boolean isUnplaced = status.equals("blocked");
        Outcome outcome =
                isUnplaced ? Outcome.UNPLACED : status.equals("complete") ? Outcome.SUCCESSFUL : Outcome.FAILED;
        return new ChangeEnding(outcome, json, List.of());
    }

    /** Follows a deployment of a single region to its end, and returns it. */
    private JsonNode deployment(String id) throws OperatingFault, InterruptedException {
        String path = "/v1/deployment/" + AgentClient.encoded(id);
        Reply reply = agent.poll(path, 0, 0);
        while (!new RegionDeployment("", reply.json()).isEnded()) {
            show("deployment " + id + ": " + describe(new RegionDeployment("", reply.json())));
            reply = agent.poll(path, reply.index(), AgentClient.POLL_MAX_MS);
        }
        return reply.json();
    }

    private static String describe(RegionDeployment row) {
        List<String> groups = new ArrayList<>();
        row.deployment()
                .taskGroups()
                .forEach((name, group) ->
                        groups.add(name + " " + group.healthyAllocs() + " of " + group.desiredTotal() + " healthy"));
        return row.status() + (groups.isEmpty() ? "" : ", " + String.join(", ", groups));
    }

    /**
     * Follows the rollout of a job's version over its regions. A version is staged with the same number in all of them,
     * and gets a higher one in a region that rolls back meanwhile.
     */
    public ChangeEnding rollout(String job, long version, List<String> regions)
            throws OperatingFault, InterruptedException {
        String path = "/v1/job/" + AgentClient.encoded(job) + "/deployments";
        List<Reply> replies = new ArrayList<>();
        for (String region : regions) {
            replies.add(agent.inRegion(region).poll(path, 0, 0));
        }
        String[] ids = new String[regions.size()];
        int quietReads = 0;
        while (true) {
            List<RegionDeployment> rows = new ArrayList<>();
            for (int i = 0; i < regions.size(); i++) {
                JsonNode deployment = find(replies.get(i).json(), version, ids[i]);
                ids[i] = deployment.path("ID").textValue();
                rows.add(new RegionDeployment(regions.get(i), deployment));
            }
            String line =
                    rows.stream().map(row -> row.region() + " " + describe(row)).collect(Collectors.joining("; "));
            quietReads = line.equals(shown) ? quietReads + 1 : 0;
            show(line);
            int awaited = awaited(rows, quietReads >= QUIET_READS);
            if (awaited < 0) {
                return new ChangeEnding(outcome(rows), MissingNode.getInstance(), rows);
            }
            for (int i = 0; i < regions.size(); i++) {
                long waitMs = i == awaited ? REGION_WAIT_MS : 0;
                AgentClient region = agent.inRegion(regions.get(i));
                replies.set(
                        i, region.poll(path, waitMs == 0 ? 0 : replies.get(i).index(), waitMs));
            }
        }
    }

    /** The region that will change next, as far as one can tell; -1 if nothing is left to wait for. */
    private static int awaited(List<RegionDeployment> rows, boolean isQuiet) {
        int waiting = -1;
        for (int i = 0; i < rows.size(); i++) {
            String status = rows.get(i).status();
            boolean canWait = status.equals("blocked") || status.equals("none");
            if (!rows.get(i).isEnded() && !canWait && !status.equals("pending")) {
                return i;
            }
            boolean isLeft = !isQuiet && (canWait || status.equals("pending"));
            waiting = isLeft ? i : waiting;
        }
        return waiting;
    }

    /** The deployment with {@code id}, or that of {@code version} while its id is not known. */
    private static JsonNode find(JsonNode deployments, long version, @Nullable String id) {
        for (JsonNode row : deployments) {
            if (id == null
                    ? ApiJson.read(row, ApiDeployment.class).jobVersion() == version
                    : id.equals(row.path("ID").textValue())) {
                return row;
            }
        }
        return MissingNode.getInstance();
    }

    private static Outcome outcome(List<RegionDeployment> rows) {
        if (rows.stream().allMatch(row -> row.status().equals("successful"))) {
            return Outcome.SUCCESSFUL;
        }
        return rows.stream().allMatch(RegionDeployment::isEnded) ? Outcome.FAILED : Outcome.HELD;
    }
}
