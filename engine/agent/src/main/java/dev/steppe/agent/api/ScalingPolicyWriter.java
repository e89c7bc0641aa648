package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiScalingPolicy;
import dev.steppe.agent.object.Indexes;
import dev.steppe.jobspec.AutoscalerPolicy;
import dev.steppe.keyvalue.ScalingIndexes;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Scaling;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Derives scaling policies from the versions of jobs and their stored indexes. */
public final class ScalingPolicyWriter {
    private final RegionRows rows;

    public ScalingPolicyWriter(RegionRows rows) {
        this.rows = rows;
    }

    /** The policies of a version, in the order of its groups. */
    public List<ApiScalingPolicy> policies(JobVersion version) {
        List<ApiScalingPolicy> policies = new ArrayList<>();
        for (TaskGroup group : version.spec().groups()) {
            ApiScalingPolicy policy = policy(version, group);
            if (policy != null) {
                policies.add(policy.withIndexes(indexes(policy, version)));
            }
        }
        return policies;
    }

    /** Adds to the {@code Scaling} blocks in the JSON of a job what identifies their policies. */
    static void complete(ObjectNode job, List<ApiScalingPolicy> policies) {
        for (ApiScalingPolicy policy : policies) {
            for (JsonNode group : job.path("TaskGroups")) {
                if (group.path("Name").asText().equals(policy.target().group())
                        && group.get("Scaling") instanceof ObjectNode block) {
                    // Enabled remains as submitted, so that a stopped job starts again with its policy.
                    block.setAll(((ObjectNode) ApiJson.tree(policy.stub())).<ObjectNode>without("Enabled"));
                }
            }
        }
    }

    /** With the indexes of the job; null if the group has no {@code scaling} block. */
    private @Nullable ApiScalingPolicy policy(JobVersion version, TaskGroup group) {
        Scaling scaling = group.policies().scaling();
        if (scaling == null) {
            return null;
        }
        JobKey job = version.key();
        AutoscalerPolicy content = AutoscalerPolicy.of(group);
        JobVersion.Indexes written = version.indexes();
        boolean isDisabledByStop = scaling.enabled() && version.stopped(); // which creates no version
        return new ApiScalingPolicy(
                rows.ids().scalingPolicyText(job, group.name()),
                scaling.enabled() && !version.stopped(),
                content.type(),
                new ApiScalingPolicy.Target(job.namespace(), job.id(), group.name()),
                scaling.min(),
                scaling.max(),
                content.json().isEmpty() ? null : new RawValue(content.json()),
                new Indexes(
                        written.createIndex(), isDisabledByStop ? written.modifyIndex() : written.jobModifyIndex()));
    }

    /** When the policy appeared and last changed: the earliest that the kept versions or the stored row prove. */
    private Indexes indexes(ApiScalingPolicy policy, JobVersion version) {
        long modifyIndex = policy.indexes().modifyIndex();
        long firstIndex = version.indexes().jobModifyIndex();
        boolean isUnchanged = true;
        boolean isInAll = true;
        for (JobVersion older : rows.view().jobVersions(version.key())) {
            if (older.version() >= version.version()) {
                continue;
            }
            ApiScalingPolicy earlier = older.spec()
                    .group(policy.target().group())
                    .map(group -> policy(older, group))
                    .orElse(null);
            if (earlier == null) {
                isInAll = false;
                break;
            }
            firstIndex = older.indexes().jobModifyIndex();
            isUnchanged &= earlier.hasContentOf(policy);
            modifyIndex = isUnchanged ? earlier.indexes().modifyIndex() : modifyIndex;
        }
        JobVersion current = rows.view().job(version.key());
        ScalingIndexes row = ScalingIndexes.stored(rows.view(), version.key());
        ScalingIndexes.Indexes stored =
                row == null ? null : row.groups().get(policy.target().group());
        if (current == null || stored == null) {
            return new Indexes(isInAll ? policy.indexes().createIndex() : firstIndex, modifyIndex);
        }
        boolean isAfterRow = modifyIndex > current.indexes().jobModifyIndex(); // by a stop or a staged version
        return new Indexes(
                Math.min(firstIndex, stored.createIndex()),
                isAfterRow ? modifyIndex : Math.min(modifyIndex, stored.modifyIndex()));
    }
}
