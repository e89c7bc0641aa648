package dev.steppe.agent.remote;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;

/** Finds rows by what people type: a job by its id, other rows by the first digits of theirs. */
public final class RowLookup {
    private static final int SHOWN_MAX = 5;

    private final AgentClient agent;

    /** Looks in the region and namespace of {@code agent}. */
    public RowLookup(AgentClient agent) {
        this.agent = agent;
    }

    /** Rows whose ids are looked up by their first digits. */
    public enum Kind {
        ALLOCATION("allocation", "allocations", "job status JOB"),
        DEPLOYMENT("deployment", "deployments", "deployment status"),
        EVALUATION("evaluation", "evaluations", "eval list"),
        NODE("node", "nodes", "node status"),
        SCALING_POLICY("scaling policy", "scaling policies", "scaling policy list");

        private final String singular;
        private final String plural;
        private final String listing;

        Kind(String singular, String plural, String listing) {
            this.singular = singular;
            this.plural = plural;
            this.listing = listing;
        }
    }

    /** The whole row whose id begins with {@code digits}. */
    public JsonNode row(Kind kind, String digits) throws OperatingFault, InterruptedException {
        return agent.read("/v1/" + kind.singular.replace(' ', '/') + "/" + id(kind, digits));
    }

    /** The whole id that begins with {@code digits}. */
    public String id(Kind kind, String digits) throws OperatingFault, InterruptedException {
        String name = kind.singular;
        String list = "/v1/" + kind.plural.replace(' ', '/');
        List<String> ids = digits.isEmpty() ? List.of() : ids(list + "?prefix=" + AgentClient.encoded(digits));
        if (ids.isEmpty()) {
            throw new OperatingFault("no " + name + " has an id that begins with \"" + digits
                    + "\" in this region: steppe " + kind.listing + " lists them, and --region names another region");
        }
        if (ids.size() > 1 && !ids.contains(digits)) {
            throw new OperatingFault(ids.size() + " " + kind.plural + " have ids that begin with " + digits + " ("
                    + some(ids) + "): write more digits");
        }
        return ids.size() > 1 ? digits : ids.get(0);
    }

    /** The deployment whose id begins with {@code digits}, which must not have ended. */
    public ApiDeployment openDeployment(String digits) throws OperatingFault, InterruptedException {
        ChangeEnding.RegionDeployment row = new ChangeEnding.RegionDeployment("", row(Kind.DEPLOYMENT, digits));
        if (row.isEnded()) {
            throw new OperatingFault("deployment " + digits + " has ended (" + row.status()
                    + "), and nothing can be decided about it: steppe deployment status lists the others");
        }
        return row.deployment();
    }

    /** The registered volume whose id begins with {@code start}. */
    public JsonNode volume(String start) throws OperatingFault, InterruptedException {
        List<JsonNode> found = new ArrayList<>();
        agent.read("/v1/volumes?prefix=" + AgentClient.encoded(start)).forEach(found::add);
        List<String> ids = found.stream().map(row -> row.path("ID").asText()).toList();
        if (ids.isEmpty()) {
            throw new OperatingFault(
                    "no volume has an id that begins with \"" + start + "\": steppe volume status lists them");
        }
        int at = ids.size() == 1 ? 0 : ids.indexOf(start);
        if (at < 0) {
            throw new OperatingFault(ids.size() + " volumes have ids that begin with " + start + " (" + some(ids)
                    + "): write more characters");
        }
        return agent.read("/v1/volume/" + found.get(at).path("Type").asText() + "/" + AgentClient.encoded(ids.get(at)));
    }

    /** Whether the agent says that nothing is at {@code path}. A token may delete what it may not read. */
    public boolean isAbsent(String path) throws OperatingFault, InterruptedException {
        try {
            return agent.find(path) == null;
        } catch (RefusedByAgent unreadable) {
            return false;
        }
    }

    /** The job with exactly this id. */
    public ApiJob.Outline job(String id) throws OperatingFault, InterruptedException {
        return ApiJson.read(wholeJob(id), ApiJob.Outline.class);
    }

    /**
     * The job as the entry {@code index} has left it, since a rollback or another user may have changed it again. The
     * newest version if the index is 0, if that version is not kept, or if regions begin their versions later.
     */
    public ApiJob.Outline jobAfter(String id, long index) throws OperatingFault, InterruptedException {
        ApiJob.Outline newest = job(id);
        if (index == 0 || isWrittenBy(newest, index) || !newest.regionNames().isEmpty()) {
            return newest;
        }
        JsonNode kept = agent.read("/v1/job/" + AgentClient.encoded(id) + "/versions");
        return ApiJson.read(kept, ApiJob.Versions.class).versions().stream()
                .map(version -> ApiJson.read(version, ApiJob.Outline.class))
                .filter(version -> isWrittenBy(version, index))
                .findFirst()
                .orElse(newest);
    }

    private static boolean isWrittenBy(ApiJob.Outline job, long index) {
        return job.state().indexes().jobModifyIndex() <= index;
    }

    /** The job as it was received. */
    public JsonNode wholeJob(String id) throws OperatingFault, InterruptedException {
        JsonNode job = agent.find("/v1/job/" + AgentClient.encoded(id));
        if (job != null) {
            return job;
        }
        List<String> similar = ids("/v1/jobs?per_page=" + SHOWN_MAX + "&prefix=" + AgentClient.encoded(id));
        throw new OperatingFault("there is no job \"" + id + "\" in this region and namespace: "
                + (similar.isEmpty() ? "steppe job status lists the jobs" : "did you mean " + some(similar) + "?"));
    }

    private List<String> ids(String listPath) throws OperatingFault, InterruptedException {
        return agent.read(listPath)
                .valueStream()
                .map(row -> row.path("ID").asText())
                .toList();
    }

    private static String some(List<String> ids) {
        return String.join(", ", ids.subList(0, Math.min(SHOWN_MAX, ids.size())))
                + (ids.size() > SHOWN_MAX ? ", …" : "");
    }
}
