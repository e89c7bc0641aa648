package dev.steppe.place.world;

import dev.steppe.jobspec.ObjectReader;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Origin;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.Allocation.Status;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.History.Attempt;
import dev.steppe.model.placement.History.Last;
import dev.steppe.model.placement.History.ServerState;
import dev.steppe.model.placement.History.Tasks;
import dev.steppe.model.placement.History.Tracker;
import dev.steppe.model.placement.History.Transition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads allocations; see {@code engine/docs/measure/place.md#allocations}. */
final class AllocationReader {
    private final DocumentRows documentRows;
    private final WorldIds ids;
    private final DefaultAssignments defaultAssignments = new DefaultAssignments();

    AllocationReader(DocumentRows documentRows, WorldIds ids) {
        this.documentRows = documentRows;
        this.ids = ids;
    }

    /**
     * All allocations in document order. If an allocation does not list its resources, it gets what its job requests.
     */
    List<Allocation> read(List<ObjectReader> documents) {
        documents.forEach(document -> ids.allocation(document.text("ID", "")));
        List<Allocation> allocations = new ArrayList<>();
        for (ObjectReader document : documents) {
            Allocation read = allocation(document);
            Node node = documentRows.node(read.nodeId());
            if (node != null && document.has("AllocatedResources") && !read.isTerminal()) {
                defaultAssignments.take(node, read.held());
            }
            allocations.add(read);
        }
        for (int i = 0; i < allocations.size(); i++) {
            if (!documents.get(i).has("AllocatedResources")) {
                allocations.set(i, granted(allocations.get(i)));
            }
        }
        return allocations;
    }

    private Allocation granted(Allocation allocation) {
        Origin origin = allocation.origin();
        TaskGroup group = DocumentRows.group(
                documentRows.version(allocation.slot().job(), origin.jobCreateIndex(), origin.jobVersion()),
                allocation.slot().group());
        Node node = documentRows.node(allocation.nodeId());
        if (group == null) {
            return allocation;
        }
        return node == null || allocation.isTerminal()
                ? DefaultAssignments.with(allocation, group.resources(), Held.NONE)
                : defaultAssignments.granted(allocation, group, node);
    }

    private Allocation allocation(ObjectReader document) {
        String id = document.text("ID", "");
        if (id.isEmpty()) {
            document.problem("ID", "is missing; give the allocation an id");
        }
        String name = document.text("Name", "");
        JobKey job = documentRows.key(document.text("Namespace", ""), document.text("JobID", ""));
        Slot slot = new Slot(job, groupOf(document, name, job), ordinalOf(name));
        JobVersion current = documentRows.current(job);
        long version = document.index("JobVersion", current == null ? 0 : current.version());
        long createIndex = document.index("JobCreateIndex", 0);
        JobVersion runs = documentRows.version(job, createIndex, version);
        if (createIndex == 0) {
            createIndex = runs != null ? runs.indexes().createIndex() : WorldReader.FIRST_INDEX;
        }
        String nodeId = document.text("NodeID", "");
        ObjectReader health = document.part("DeploymentStatus");
        Origin origin = new Origin(
                createIndex, version, ids.deployment(document.text("DeploymentID", "")), health.flag("Canary", false));
        TaskGroup group = DocumentRows.group(runs, slot.group());
        AllocatedReader allocated =
                new AllocatedReader(document.part("AllocatedResources"), documentRows.node(nodeId), group);
        boolean isSaid = document.has("AllocatedResources");
        AllocationId known = ids.known(id);
        ids.name(known, name.isEmpty() ? slot.name() : name);
        return new Allocation(
                known,
                slot,
                nodeId,
                origin,
                isSaid ? allocated.resources() : Resources.NONE,
                ids.allocation(document.text("PreviousAllocation", "")),
                score(document),
                status(document, health),
                document.index("CreateIndex", WorldReader.FIRST_INDEX),
                document.index("ModifyIndex", WorldReader.FIRST_INDEX),
                isSaid ? allocated.held() : Held.NONE,
                history(document, group));
    }

    private static Status status(ObjectReader document, ObjectReader health) {
        Health said = !health.has("Healthy")
                ? Health.UNKNOWN
                : health.flag("Healthy", false) ? Health.HEALTHY : Health.UNHEALTHY;
        return new Status(
                document.word("DesiredStatus", DesiredStatus.class, DesiredStatus.RUN),
                document.word("ClientStatus", ClientStatus.class, ClientStatus.PENDING),
                said,
                document.text("DesiredDescription", ""));
    }

    private History history(ObjectReader document, @Nullable TaskGroup group) {
        ObjectReader transition = document.part("DesiredTransition");
        List<ServerState> states = new ArrayList<>();
        for (ObjectReader state : document.objects("AllocStates")) {
            if (!state.text("Value", "").isEmpty()) {
                states.add(new ServerState(
                        state.word("Value", ClientStatus.class, ClientStatus.PENDING), state.momentMs("Time")));
            }
        }
        return new History(
                ids.allocation(document.text("NextAllocation", "")),
                ids.allocation(document.text("PreemptedByAllocation", "")),
                new Transition(
                        transition.flag("Migrate", false),
                        transition.flag("Reschedule", false),
                        transition.flag("ForceReschedule", false),
                        transition.flag("MigrateDisablePlacement", false),
                        transition.flag("NoShutdownDelay", false)),
                tracker(document.part("RescheduleTracker")),
                ids.evaluation(document.text("FollowupEvalID", "")),
                states,
                tasks(document, group),
                document.momentMs("CreateTime"),
                document.momentMs("ModifyTime"));
    }

    private Tracker tracker(ObjectReader tracker) {
        List<Attempt> attempts = new ArrayList<>();
        for (ObjectReader event : tracker.objects("Events")) {
            attempts.add(new Attempt(
                    event.momentMs("RescheduleTime"),
                    ids.allocation(event.text("PrevAllocID", "")),
                    event.text("PrevNodeID", ""),
                    event.timeMs("Delay", 0)));
        }
        String last = tracker.keyword("LastReschedule", attempts.isEmpty() ? "" : "ok");
        return new Tracker(
                attempts,
                switch (last) {
                    case "" -> Last.NEVER;
                    case "no placement" -> Last.FOUND_NO_NODE;
                    default -> Last.PLACED;
                });
    }

    /** Task results as the client reported them, and since when the leader task, or else the oldest task, has run. */
    private static Tasks tasks(ObjectReader document, @Nullable TaskGroup group) {
        Map<String, ObjectReader> states = document.named("TaskStates");
        if (states.isEmpty()) {
            return Tasks.UNHEARD;
        }
        long finishedAtMs = 0;
        boolean hasSucceeded = true;
        long oldestMs = 0;
        long leaderMs = 0;
        for (Map.Entry<String, ObjectReader> entry : states.entrySet()) {
            ObjectReader state = entry.getValue();
            finishedAtMs = Math.max(finishedAtMs, state.momentMs("FinishedAt"));
            hasSucceeded &= state.keyword("State", "").equals("dead") && !state.flag("Failed", false);
            long sinceMs = Math.max(state.momentMs("StartedAt"), state.momentMs("LastRestart"));
            oldestMs = sinceMs != 0 && (oldestMs == 0 || sinceMs < oldestMs) ? sinceMs : oldestMs;
            leaderMs = isLeader(group, entry.getKey()) ? sinceMs : leaderMs;
        }
        return new Tasks(finishedAtMs, hasSucceeded, leaderMs == 0 ? oldestMs : leaderMs);
    }

    private static boolean isLeader(@Nullable TaskGroup group, String task) {
        return group != null
                && group.tasks().stream()
                        .anyMatch(candidate -> candidate.name().equals(task)
                                && candidate.life().leader());
    }

    /** The highest normalised score in the document. */
    private static int score(ObjectReader document) {
        int best = 0;
        for (ObjectReader row : document.part("Metrics").objects("ScoreMetaData")) {
            best = Math.max(best, row.millionths("NormScore", 0));
        }
        return best;
    }

    /** The group named in the document, else the group in the allocation name {@code <job>.<group>[<ordinal>]}. */
    private static String groupOf(ObjectReader document, String name, JobKey job) {
        String group = document.text("TaskGroup", "");
        int end = name.lastIndexOf('[');
        if (!group.isEmpty() || end < 0) {
            return group;
        }
        String whole = name.substring(0, end);
        return whole.startsWith(job.id() + ".")
                ? whole.substring(job.id().length() + 1)
                : whole.substring(whole.lastIndexOf('.') + 1);
    }

    private static int ordinalOf(String name) {
        int start = name.lastIndexOf('[') + 1;
        String digits = start > 0 && name.endsWith("]") ? name.substring(start, name.length() - 1) : "";
        return digits.matches("[0-9]{1,6}") ? Integer.parseInt(digits) : 0;
    }
}
