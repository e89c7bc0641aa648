package dev.steppe.agent.identity;

import com.nimbusds.jwt.JWTClaimsSet;
import dev.steppe.agent.config.IdentityConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.gateway.GatewayMessage.SignIdentity;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettingsReader;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.jobspec.TaskIdentity;
import dev.steppe.jobspec.TaskVault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Which identities the tasks of a region have, and what their tokens state. Immutable, any thread. */
record TaskClaims(String region, IdentityConfig config) {
    /** The audience of the tokens that the HTTP API accepts. */
    static final String API_AUDIENCE = TaskIdentity.API_AUDIENCE;

    static final String NAMESPACE = "nomad_namespace";
    static final String JOB_ID = "nomad_job_id";
    static final String ALLOCATION_ID = "nomad_allocation_id";
    static final String TASK = "nomad_task";

    /**
     * What the job and the server's settings decide about the tokens of an identity.
     *
     * @param ttlMs 0 = they do not expire
     * @param vault null unless the identity is for the task's login to Vault
     * @param extraClaims with their targets
     */
    record Terms(
            List<String> audience, long ttlMs, @Nullable TaskVault vault, SortedMap<String, String> extraClaims) {}

    /** The version of its job that an allocation runs; null if that is gone. */
    static @Nullable Job jobOf(Allocation allocation, StateView view) {
        Allocation.Origin origin = allocation.origin();
        JobVersion version = view.jobVersion(allocation.slot().job(), origin.jobCreateIndex(), origin.jobVersion());
        return version == null ? null : version.spec();
    }

    /** The identities of each task of the group, by the names of both. No other identity is ever signed. */
    SortedMap<String, SortedMap<String, Terms>> identitiesOf(Job job, String groupName) {
        SortedMap<String, SortedMap<String, Terms>> byTask = new TreeMap<>();
        job.group(groupName)
                .ifPresent(group -> GroupSettingsReader.read(job.type(), group, new ArrayList<>())
                        .tasks()
                        .forEach((name, task) -> byTask.put(name, identitiesOf(task))));
        return byTask;
    }

    private SortedMap<String, Terms> identitiesOf(GroupSettings.Task task) {
        SortedMap<String, Terms> identities = new TreeMap<>();
        TaskVault vault = task.vault();
        if (vault != null) {
            IdentityConfig.VaultIdentity defaults = config.vault();
            identities.put(
                    TaskVault.IDENTITY,
                    new Terms(defaults.audience(), defaults.ttlMs(), vault, defaults.extraClaims()));
        }
        for (TaskIdentity identity : task.identities()) {
            Set<String> audience = new LinkedHashSet<>(identity.audience());
            if (identity.name().equals(TaskIdentity.DEFAULT_NAME)) {
                audience.add(API_AUDIENCE);
            }
            boolean isForVault = vault != null && identity.name().equals(TaskVault.IDENTITY);
            identities.put(
                    identity.name(),
                    new Terms(
                            List.copyOf(audience),
                            identity.ttlMs(),
                            isForVault ? vault : null,
                            isForVault ? config.vault().extraClaims() : Collections.emptySortedMap()));
        }
        return identities;
    }

    /** The claims of a new token; refuses an allocation that has ended, and an identity that its task lacks. */
    @SuppressWarnings("JavaUtilDate") // The library's type.
    JWTClaimsSet claims(SignIdentity request, StateView view, long nowMs) throws OperatingFault {
        Allocation allocation = view.allocation(request.allocation());
        Job job = allocation == null ? null : jobOf(allocation, view);
        if (allocation == null || job == null || allocation.status().client().isTerminal()) {
            throw new OperatingFault("the allocation has ended, and gets no identities");
        }
        String group = allocation.slot().group();
        Terms terms = identitiesOf(job, group)
                .getOrDefault(request.task(), Collections.emptySortedMap())
                .get(request.name());
        if (terms == null) {
            throw new OperatingFault("the task has no identity \"" + request.name() + "\": add an identity block");
        }
        String namespace = job.key().namespace();
        String jobId = publicJobId(job);
        Date issued = new Date(nowMs - nowMs % 1_000);
        JWTClaimsSet.Builder claims = new JWTClaimsSet.Builder()
                .issuer(config.issuer().isEmpty() ? null : config.issuer())
                .subject(String.join(":", region, namespace, jobId, group, request.task(), request.name()))
                .audience(terms.audience().isEmpty() ? null : terms.audience())
                .jwtID(UUID.randomUUID().toString())
                .issueTime(issued)
                .notBeforeTime(issued)
                .expirationTime(terms.ttlMs() == 0 ? null : new Date(issued.getTime() + terms.ttlMs() / 1_000 * 1_000))
                .claim(NAMESPACE, namespace)
                .claim(JOB_ID, jobId)
                .claim(ALLOCATION_ID, new PublicIds(region).text(allocation.id()))
                .claim(TASK, request.task());
        TaskVault vault = terms.vault();
        if (vault != null) {
            claims.claim("vault_role", vault.role().isEmpty() ? null : vault.role());
            claims.claim("vault_namespace", vault.namespace().isEmpty() ? null : vault.namespace());
        }
        if (!terms.extraClaims().isEmpty()) {
            SortedMap<String, String> extra = new TreeMap<>(terms.extraClaims());
            SortedMap<String, String> targets = targets(allocation, job, request.task(), view);
            extra.replaceAll((name, value) -> replaced(value, targets));
            claims.claim("extra_claims", extra);
        }
        return claims.build();
    }

    /**
     * Children share the identity of their parent, as nobody can write a policy for ids that are yet to be made. A
     * submitter may name any parent, so that counts only for a job with the ID of a child.
     */
    static String publicJobId(Job job) {
        String parentId = job.lineage().parentId();
        return !parentId.isEmpty() && job.key().id().startsWith(parentId + "/")
                ? parentId
                : job.key().id();
    }

    private SortedMap<String, String> targets(Allocation allocation, Job job, String task, StateView view) {
        PublicIds ids = new PublicIds(region);
        SortedMap<String, String> targets = new TreeMap<>(Map.of(
                "job.region", region,
                "job.namespace", job.key().namespace(),
                "job.id", publicJobId(job),
                "job.node_pool", job.nodePool(),
                "group.name", allocation.slot().group(),
                "alloc.id", ids.text(allocation.id()),
                "task.name", task,
                "node.id", ids.nodeText(allocation.nodeId())));
        NodeRow row = view.node(allocation.nodeId());
        if (row != null) {
            targets.put("node.datacenter", row.node().datacenter());
            targets.put("node.pool", row.node().nodePool());
            targets.put("node.class", row.node().nodeClass());
        }
        return targets;
    }

    /** In one pass: the name of a job must not stand for another target. */
    private static String replaced(String text, SortedMap<String, String> targets) {
        StringBuilder result = new StringBuilder();
        int from = 0;
        for (int start = text.indexOf("${"); start >= 0; start = text.indexOf("${", from)) {
            int end = text.indexOf('}', start);
            if (end < 0) {
                break;
            }
            String written = text.substring(start, end + 1);
            result.append(text, from, start).append(targets.getOrDefault(text.substring(start + 2, end), written));
            from = end + 1;
        }
        return result.append(text, from, text.length()).toString();
    }
}
