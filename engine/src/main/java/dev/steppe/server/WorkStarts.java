package dev.steppe.server;

import dev.steppe.api.ReleasedCalls;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.Work;
import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.state.StateView;
import dev.steppe.worker.NodeWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Describes claimed allocations to their worker, as many as fit into one response. Sizes are those of JSON. */
final class WorkStarts {
    /** The size of the names, numbers and punctuation of a start. */
    private static final int START_BYTES = 512;
    /** The size of the names, numbers and punctuation of a task, a port, a device or an entry of a map. */
    private static final int ITEM_BYTES = 96;
    /** The size of a job, and of each of its groups and tasks, with all defaults spelled out. */
    private static final int SPELLED_BYTES = 1_024;

    private WorkStarts() {}

    /**
     * The starts of the first row, and of as many more rows as fit. {@code withJobs} gives the starts of
     * {@code Engine.sync}.
     */
    static List<Work> of(List<Allocation> rows, StateView view, boolean withJobs) {
        List<Work> starts = new ArrayList<>(rows.size());
        long bytes = 0;
        JobVersion measured = null;
        long jobBytes = 0;
        for (Allocation row : rows) {
            JobVersion version = Objects.requireNonNull(NodeWork.versionOf(row, view));
            if (withJobs && (measured == null || !isOf(row, measured))) {
                measured = version;
                jobBytes = bytesOf(version.spec());
            }
            Work work = withJobs
                    ? ReleasedCalls.current(
                            new Start(row.id(), row.slot(), row.createIndex(), version.spec(), row.held()))
                    : version.spec().hasHandler() ? TaskJobs.startOf(row, version.spec(), view) : of(row, version);
            bytes += withJobs ? START_BYTES + jobBytes + bytesOf(row.held()) : bytesOf(work);
            if (bytes > SessionResponse.STARTS_MAX_BYTES && !starts.isEmpty()) {
                break;
            }
            starts.add(work);
        }
        return starts;
    }

    private static boolean isOf(Allocation row, JobVersion version) {
        return row.origin().isOf(version)
                && row.slot().job().equals(version.spec().key());
    }

    private static Work of(Allocation row, JobVersion version) {
        Job job = version.spec();
        TaskGroup group = job.group(row.slot().group()).orElseThrow();
        Disconnect disconnect = group.policies().disconnect();
        Work.Builder work = Work.builder(row.id(), row.slot().name())
                .namespace(job.key().namespace())
                .ordinal(row.slot().ordinal())
                .fence(row.createIndex())
                .attempt(row.history().tracker().attempts().size() + 1)
                .tasks(group.tasks().stream()
                        .map(task -> Work.Part.of(task.name(), task.env(), task.labels(), task.opaque()))
                        .toList())
                .meta(labelsOf(job, group))
                .held(row.held())
                .lostAfterMs(disconnect.lostAfterMs())
                .stopAfterMs(disconnect.stopOnClientAfterMs());
        if (job.hasDeployments()) {
            // A deployment judges health by its update block. Outside a deployment, only a move or a drain awaits the
            // health of a service.
            Update rules = row.origin().deploymentId() == 0 && job.type() == JobType.SERVICE
                    ? group.policies().migrate().healthRules(group.update())
                    : group.update();
            work.service(true)
                    .minHealthyTimeMs(rules.minHealthyTimeMs())
                    .healthyDeadlineMs(rules.health() == HealthSource.MANUAL ? 0 : rules.healthyDeadlineMs());
        }
        return work.build();
    }

    private static SortedMap<String, String> labelsOf(Job job, TaskGroup group) {
        if (group.labels().isEmpty()) {
            return job.labels();
        }
        SortedMap<String, String> labels = new TreeMap<>(job.labels());
        labels.putAll(group.labels());
        return labels;
    }

    private static long bytesOf(Work work) {
        long bytes = START_BYTES + bytesOf(work.name()) + bytesOf(work.namespace()) + bytesOf(work.handler());
        bytes += bytesOf(work.meta()) + bytesOf(work.held()) + bytesOf(work.input());
        for (Work.Part task : work.tasks()) {
            bytes += ITEM_BYTES + bytesOf(task.name()) + bytesOf(task.env()) + bytesOf(task.meta());
            bytes += bytesOf(task.config());
        }
        for (Map.Entry<String, Opaque> awaited : work.awaited().entrySet()) {
            bytes += ITEM_BYTES + bytesOf(awaited.getKey()) + bytesOf(awaited.getValue());
        }
        return bytes;
    }

    /** An estimate: the size in memory covers the texts, and twice that their escapes and Base64. */
    private static long bytesOf(Job job) {
        long partCount = 1;
        for (TaskGroup group : job.groups()) {
            partCount += 1 + group.tasks().size();
        }
        return partCount * SPELLED_BYTES + 2 * HeapSize.of(job);
    }

    private static long bytesOf(Held held) {
        if (held.isNone()) {
            return 0;
        }
        long bytes = (long) ITEM_BYTES * held.cores().size();
        for (Held.Port port : held.ports()) {
            bytes += ITEM_BYTES + bytesOf(port.label()) + bytesOf(port.address());
        }
        for (Held.Device device : held.devices()) {
            bytes += ITEM_BYTES + bytesOf(device.task()) + bytesOf(device.group());
            bytes += device.instances().stream().mapToLong(WorkStarts::bytesOf).sum();
        }
        return bytes + bytesOf(held.amounts().toMap()) + bytesOf(held.limits().toMap());
    }

    private static long bytesOf(Map<String, ?> entries) {
        long bytes = 0;
        for (Map.Entry<String, ?> entry : entries.entrySet()) {
            bytes += bytesOf(entry.getKey()) + bytesOf(entry.getValue().toString());
        }
        return bytes;
    }

    /** Bytes travel as Base64, or as text in which each may have a short escape. */
    private static long bytesOf(Opaque payload) {
        return 2L * payload.lengthBytes();
    }

    /** The size of a text with its quotes and a separator. Any character but plain ASCII may be escaped. */
    private static long bytesOf(String text) {
        long bytes = 3;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            bytes += next < ' ' || next > '~' ? 6 : next == '"' || next == '\\' ? 2 : 1;
        }
        return bytes;
    }
}
