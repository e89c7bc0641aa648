package dev.steppe.place.world;

import dev.steppe.jobspec.ObjectReader;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.Canaries;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Reads deployments; see {@code engine/docs/measure/place.md#deployments}. */
final class DeploymentReader {
    private static final String REGION = "global";

    private final DocumentRows documentRows;
    private final WorldIds ids;

    DeploymentReader(DocumentRows documentRows, WorldIds ids) {
        this.documentRows = documentRows;
        this.ids = ids;
    }

    /** All deployments, ordered by id. */
    List<Deployment> read(List<ObjectReader> documents) {
        return order(documents).stream().map(this::deployment).toList();
    }

    /** Sorts deployments by age and assigns ids in that order: the latest deployment of a job has the highest id. */
    List<ObjectReader> order(List<ObjectReader> documents) {
        List<ObjectReader> byAge = new ArrayList<>(documents);
        byAge.sort(Comparator.comparingLong((ObjectReader document) -> document.index("CreateIndex", 0))
                .thenComparingLong(document -> document.index("JobCreateIndex", 0))
                .thenComparingLong(document -> document.index("JobVersion", 0)));
        byAge.forEach(document -> ids.deployment(document.text("ID", "")));
        return byAge;
    }

    private Deployment deployment(ObjectReader document) {
        String id = document.text("ID", "");
        if (id.isEmpty()) {
            document.problem("ID", "is missing; give the deployment an id");
        }
        JobKey job = documentRows.key(document.text("Namespace", ""), document.text("JobID", ""));
        JobVersion current = documentRows.current(job);
        long version = document.index("JobVersion", current == null ? 0 : current.version());
        long createIndex = document.index("JobCreateIndex", 0);
        JobVersion row = documentRows.version(job, createIndex, version);
        if (createIndex == 0) {
            createIndex = row != null ? row.indexes().createIndex() : WorldReader.FIRST_INDEX;
        }
        return new Deployment(
                ids.deployment(id),
                job,
                new Deployment.Version(createIndex, version),
                status(document),
                StatusReason.NONE,
                document.text("StatusDescription", ""),
                groups(document.named("TaskGroups"), row),
                document.flag("IsMultiregion", false) ? membership(id, row) : null,
                document.index("CreateIndex", WorldReader.FIRST_INDEX),
                document.index("ModifyIndex", WorldReader.FIRST_INDEX));
    }

    /** A deployment that is still being initialized counts as pending. */
    private static DeploymentStatus status(ObjectReader document) {
        return document.keyword("Status", "").equals("initializing")
                ? DeploymentStatus.PENDING
                : document.word("Status", DeploymentStatus.class, DeploymentStatus.RUNNING);
    }

    /** Groups in job order, then groups that the job does not have. */
    private List<GroupState> groups(SortedMap<String, ObjectReader> documents, @Nullable JobVersion row) {
        List<String> names = new ArrayList<>();
        if (row != null) {
            names.addAll(row.spec().groups().stream().map(TaskGroup::name).toList());
            names.retainAll(documents.keySet());
        }
        documents.keySet().stream().filter(name -> !names.contains(name)).forEach(names::add);
        List<GroupState> groups = new ArrayList<>();
        for (String name : names) {
            ObjectReader group = Objects.requireNonNull(documents.get(name));
            List<AllocationId> canaries = group.texts("PlacedCanaries", List.of()).stream()
                    .map(ids::known)
                    .sorted()
                    .toList();
            groups.add(new GroupState(
                    name,
                    group.flag("AutoRevert", false),
                    group.timeMs("ProgressDeadline", 0),
                    group.momentMs("RequireProgressBy"),
                    group.count("DesiredTotal", 0),
                    group.count("PlacedAllocs", 0),
                    group.count("HealthyAllocs", 0),
                    group.count("UnhealthyAllocs", 0),
                    new Canaries(
                            group.count("DesiredCanaries", 0),
                            canaries,
                            group.flag("Promoted", false),
                            group.flag("AutoPromote", false))));
        }
        return groups;
    }

    /** Membership in a multi-region rollout. The region's position does not matter here. */
    private static RolloutMembership membership(String id, @Nullable JobVersion row) {
        Multiregion multiregion = row == null ? null : row.spec().multiregion();
        List<String> regions =
                multiregion == null || multiregion.regions().isEmpty() ? List.of(REGION) : multiregion.regionNames();
        return new RolloutMembership(
                id,
                regions.get(0),
                regions,
                multiregion == null ? 0 : multiregion.maxParallel(),
                multiregion == null ? OnFailure.DEFAULT : multiregion.onFailure(),
                0,
                0,
                0);
    }
}
