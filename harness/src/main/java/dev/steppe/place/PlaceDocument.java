package dev.steppe.place;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.jobspec.Jackson;
import dev.steppe.jobspec.Times;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.place.PlaceResult.Noted;
import dev.steppe.place.PlaceResult.Placement;
import dev.steppe.place.PlaceResult.Stopped;
import dev.steppe.place.world.World;
import dev.steppe.place.world.WorldIds;
import dev.steppe.planner.NodeVerdict;
import dev.steppe.reconcile.Change;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code steppe place} as a JSON document. Every list and map is present, even if empty.
 *
 * <p>{@code engine/docs/reference/reports.md#place} lists its fields.
 */
public final class PlaceDocument {
    private static final double MILLIONTHS = 1_000_000.0;

    private final World world;
    private final WorldIds ids;
    private final PlaceResult result;

    /** Uses the names in {@code world}. */
    public PlaceDocument(World world, PlaceResult result) {
        this.world = world;
        this.result = result;
        ids = world.ids();
    }

    public String text() {
        ObjectNode root = Jackson.MAPPER.createObjectNode();
        root.put("schema", "steppe/place/v1");
        root.put("status", words(result.status()));
        ObjectNode queued = root.putObject("queued");
        result.queued().forEach(queued::put);
        ObjectNode updates = root.putObject("desiredUpdates");
        result.desiredUpdates().forEach((group, tally) -> counts(updates.putObject(group), group, tally));
        placements(root.putArray("placements"));
        ArrayNode annotated = root.putArray("annotated");
        result.annotated()
                .forEach(id -> annotated
                        .addObject()
                        .put("id", ids.text(id))
                        .put("lastReschedule", lastReschedule(History.Last.FOUND_NO_NODE)));
        stops(root.putArray("stops"));
        named(root.putArray("inPlace"), result.inPlace(), true);
        noted(root.putArray("disconnects"), result.disconnects());
        named(root.putArray("reconnects"), result.reconnects(), false);
        noted(root.putArray("attributeUpdates"), result.attributeUpdates());
        FailureDocument details = new FailureDocument(world);
        if (result.deployment() == null) {
            root.putNull("deployment");
        } else {
            details.deployment(root.putObject("deployment"), result.deployment());
        }
        ArrayNode deploymentUpdates = root.putArray("deploymentUpdates");
        for (Deployment update : result.deploymentUpdates()) {
            deploymentUpdates
                    .addObject()
                    .put("id", ids.deploymentText(update.id()))
                    .put("status", update.status().text())
                    .put("description", update.description());
        }
        evaluations(root.putArray("newEvaluations"));
        ObjectNode failures = root.putObject("failedGroups");
        result.failures().forEach(failure -> details.failure(failures.putObject(failure.group()), failure));
        explained(root.putObject("explain"));
        ObjectNode remedies = root.putObject("remedies");
        result.remedies().forEach((group, remedy) -> remedies.put(group, remedy.message()));
        try {
            return Jackson.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(root);
        } catch (JsonProcessingException fault) {
            throw new IllegalStateException("a tree of plain values cannot be written", fault);
        }
    }

    /** The reference to a new evaluation; null for none. */
    static @Nullable String ref(int position) {
        return position == 0 ? null : "new-" + position;
    }

    private void counts(ObjectNode node, String group, Map<Change, Integer> tally) {
        node.put("Place", tally.getOrDefault(Change.PLACE, 0));
        node.put("Stop", tally.getOrDefault(Change.STOP, 0));
        node.put("Ignore", tally.getOrDefault(Change.IGNORE, 0));
        node.put("Migrate", tally.getOrDefault(Change.MIGRATE, 0));
        node.put("InPlaceUpdate", tally.getOrDefault(Change.IN_PLACE_UPDATE, 0));
        node.put("DestructiveUpdate", tally.getOrDefault(Change.DESTRUCTIVE_UPDATE, 0));
        node.put("Canary", tally.getOrDefault(Change.CANARY, 0));
        node.put("Preemptions", result.preemptions().getOrDefault(group, 0));
        node.put("Disconnect", tally.getOrDefault(Change.DISCONNECT, 0));
        node.put("Reconnect", tally.getOrDefault(Change.RECONNECT, 0));
        node.put("RescheduleNow", tally.getOrDefault(Change.RESCHEDULE_NOW, 0));
        node.put("RescheduleLater", tally.getOrDefault(Change.RESCHEDULE_LATER, 0));
    }

    private void placements(ArrayNode list) {
        for (Placement placement : result.placements()) {
            Allocation row = placement.row();
            ObjectNode node = list.addObject();
            node.put("name", placement.name());
            node.put("nodeId", row.nodeId());
            node.put("nodeName", placement.nodeName());
            node.put("group", row.slot().group());
            node.put("jobVersion", row.origin().jobVersion());
            node.put("canary", row.origin().canary());
            node.put("rescheduled", placement.isRescheduled());
            if (placement.isRescheduled()) {
                tracker(node.putObject("rescheduleTracker"), row.history().tracker());
            } else {
                node.putNull("rescheduleTracker");
            }
            node.put("previousAllocation", row.previous() == null ? null : ids.text(row.previous()));
            node.put("score", row.score() / MILLIONTHS);
            ObjectNode ports = node.putObject("ports");
            row.held().ports().forEach(port -> ports.put(port.label(), port.number()));
            ArrayNode cores = node.putArray("cores");
            row.held().cores().forEach(cores::add);
            ArrayNode devices = node.putArray("devices");
            for (Held.Device device : row.held().devices()) {
                ArrayNode instances =
                        devices.addObject().put("id", device.group()).putArray("instances");
                device.instances().forEach(instances::add);
            }
            ArrayNode preempted = node.putArray("preempted");
            placement.preempted().forEach(id -> preempted.add(ids.text(id)));
        }
    }

    private void tracker(ObjectNode node, History.Tracker tracker) {
        node.put("LastReschedule", lastReschedule(tracker.last()));
        ArrayNode events = node.putArray("Events");
        for (History.Attempt attempt : tracker.attempts()) {
            events.addObject()
                    .put("RescheduleTime", attempt.atMs() * Times.NANOS_PER_MILLI)
                    .put("PrevAllocID", attempt.previous() == null ? "" : ids.text(attempt.previous()))
                    .put("PrevNodeID", attempt.previousNodeId())
                    .put("Delay", attempt.delayMs() * Times.NANOS_PER_MILLI);
        }
    }

    private static String lastReschedule(History.Last last) {
        return switch (last) {
            case NEVER -> "";
            case PLACED -> "ok";
            case FOUND_NO_NODE -> "no placement";
        };
    }

    private void stops(ArrayNode list) {
        for (Stopped stopped : result.stops()) {
            AllocationId id = stopped.row().id();
            Plan.StopReason reason = stopped.reason();
            list.addObject()
                    .put("id", ids.text(id))
                    .put("name", ids.nameOf(id, ""))
                    .put("clientStatus", words(stopped.row().status().client()))
                    .put("code", reason == Plan.StopReason.RECONNECTED ? "reconnect" : words(reason))
                    .put("description", stopped.row().status().causeText())
                    .put("followUp", ref(stopped.followUp()));
        }
    }

    private void named(ArrayNode list, List<AllocationId> allocations, boolean hasNames) {
        for (AllocationId id : allocations) {
            ObjectNode node = list.addObject().put("id", ids.text(id));
            if (hasNames) {
                node.put("name", ids.nameOf(id, ""));
            }
        }
    }

    private void noted(ArrayNode list, List<Noted> notes) {
        notes.forEach(note -> list.addObject().put("id", ids.text(note.id())).put("followUp", ref(note.followUp())));
    }

    private void evaluations(ArrayNode list) {
        for (Evaluation row : result.evaluations()) {
            ObjectNode node = list.addObject();
            node.put("ref", ref(list.size()));
            node.put("jobId", row.job().id());
            node.put("type", row.type().text());
            node.put("priority", row.priority());
            node.put("nodeId", row.nodeId());
            node.put("status", words(row.status()));
            node.put("triggeredBy", row.trigger().text());
            node.put("waitUntil", row.waitUntilMs() == 0 ? null : Times.text(row.waitUntilMs()));
            ObjectNode classes = node.putObject("classEligibility");
            row.blockage().classes().forEach(classes::put);
            node.put("escaped", row.blockage().escaped());
            ArrayNode missing = node.putArray("missing");
            row.blockage().missing().forEach(missing::add);
        }
    }

    private void explained(ObjectNode node) {
        for (Map.Entry<String, List<NodeVerdict>> group : result.nodes().entrySet()) {
            ArrayNode list = node.putArray(group.getKey());
            for (NodeVerdict verdict : group.getValue()) {
                ArrayNode reasons = list.addObject()
                        .put("nodeId", verdict.nodeId())
                        .put("verdict", words(verdict.kind()))
                        .put("reason", verdict.reason())
                        .putArray("reasons");
                verdict.reasons().forEach(reasons::add);
            }
        }
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
