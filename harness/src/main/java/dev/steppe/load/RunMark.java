package dev.steppe.load;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Marks the jobs and nodes of a run in a region that others use, and keeps them apart from the others' jobs and nodes.
 * The run's datacenters keep its jobs off real nodes. Its driver keeps other jobs off its nodes, even jobs of every
 * pool and datacenter. Its pool spares system jobs an evaluation for each registration.
 *
 * @param prefix begins the names of the run's jobs, nodes, datacenters, pools, namespaces and quotas
 */
record RunMark(String prefix) {
    /** Matches what any run has made. */
    static final RunMark ANY = new RunMark("steppe-load-");

    /** The description of the pools, namespaces and quotas of a run. */
    static final String DESCRIPTION = "Created by steppe load, which removes it again";

    /** In the meta of the pools and namespaces of a run, with the value {@code true}. */
    static final String META_KEY = "steppe-load";

    private static final int DIGIT_COUNT = 8;
    private static final String DRIVER = "steppe-load";
    /** Nomad refuses a group whose disk is not larger than the default size of its logs, 100 MiB. */
    private static final int DISK_MB = 150;

    /** The mark of a new run; {@code entropy} must not follow from the seed, which runs may share. */
    static RunMark of(long entropy) {
        return new RunMark(ANY.prefix + HexFormat.of().toHexDigits((int) entropy));
    }

    /** The run's own object of this name. */
    String name(String plain) {
        return prefix + "-" + plain;
    }

    private String pool(String plain) {
        return plain.equals(Job.DEFAULT_POOL) ? prefix : name(plain);
    }

    /** {@code node} with the attributes {@code more}, and a UUID like that of a real client. */
    Node apply(Node node, Map<String, String> more) {
        String name = name(node.name());
        TreeMap<String, String> attributes = new TreeMap<>(node.attributes());
        attributes.putAll(more);
        return node.toBuilder()
                .id(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))
                        .toString())
                .name(name)
                .datacenter(name(node.datacenter()))
                .nodePool(pool(node.nodePool()))
                .attributes(attributes)
                .equipment(node.equipment().toBuilder()
                        .drivers(new TreeMap<>(Map.of(DRIVER, true)))
                        .build())
                .build();
    }

    /** {@code job} in {@code namespace}; without nodes the run has no pool in place of the default one. */
    Job apply(Job job, String namespace, boolean hasNodes) {
        String id = name(job.key().id());
        boolean keepsPool = job.nodePool().equals(Job.ALL_POOL)
                || (!hasNodes && job.nodePool().equals(Job.DEFAULT_POOL));
        return job.named(new JobKey(namespace, id), id)
                .withDatacenters(job.datacenters().stream().map(this::name).toList())
                .withNodePool(keepsPool ? job.nodePool() : pool(job.nodePool()))
                .withGroups(job.groups().stream().map(RunMark::withDriver).toList());
    }

    private static TaskGroup withDriver(TaskGroup group) {
        List<Task> tasks =
                group.tasks().stream().map(task -> task.withDriver(DRIVER)).toList();
        return group.withTasks(tasks).withDiskMb(Math.max(DISK_MB, group.diskMb()));
    }

    /** Whether a row of the API's list of jobs has this mark. A name alone may be a coincidence. */
    boolean isOnJob(JsonNode job) {
        return isOnBoth(job.path("ID").asText(), job.path("Datacenters").path(0).asText());
    }

    /** Whether a row of the API's list of nodes has this mark. */
    boolean isOnNode(JsonNode node) {
        return isOnBoth(node.path("Name").asText(), node.path("Datacenter").asText());
    }

    /**
     * Whether a row of the API's list of pools, namespaces or quotas has this mark. Quotas have no meta, nor has what
     * earlier releases have left: there only the description tells a mark from a coincidence.
     */
    boolean isOnSetting(JsonNode row) {
        return row.path("Name").asText().startsWith(prefix)
                && (row.path("Meta").path(META_KEY).asBoolean()
                        || row.path("Description").asText().equals(DESCRIPTION));
    }

    /** Whether both begin with the whole mark of the same run. */
    private boolean isOnBoth(String name, String datacenter) {
        int end = ANY.prefix.length() + DIGIT_COUNT;
        return name.startsWith(prefix)
                && name.startsWith("-", end)
                && name.substring(ANY.prefix.length(), end).chars().allMatch(HexFormat::isHexDigit)
                && datacenter.regionMatches(0, name, 0, end + 1);
    }
}
