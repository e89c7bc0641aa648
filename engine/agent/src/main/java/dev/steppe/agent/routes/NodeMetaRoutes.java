package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.NOT_IMPLEMENTED;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.object.ApiNode;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.ClientRuntime;
import dev.steppe.client.NodeMeta;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.node.NodeRow;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Routes for the metadata and the size of a node. Its client keeps both, and servers pass requests on to it. */
final class NodeMetaRoutes {
    private static final String PATH = "/v1/client/metadata";

    private NodeMetaRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.report(
                                PATH,
                                "shows the metadata of a node",
                                ApiNode.Metadata.class,
                                call -> json(client(call, call.query().text("node_id"))
                                        .meta()))
                        .needs(Capability.NODE_READ)
                        .with("node_id"),
                Route.write(
                                "PUT",
                                PATH,
                                "sets and removes metadata of a node",
                                ApiNode.Metadata.class,
                                NodeMetaRoutes::apply)
                        .needs(Capability.NODE_WRITE)
                        .with("node_id")
                        .reading(Field.ofQuery("NodeID", "node_id"), Field.object("Meta")),
                Route.write(
                                "PUT",
                                "/v1/client/confirm-size",
                                "confirms that a node has lost the parts that it no longer detects",
                                ApiNode.ConfirmedLoss.class,
                                NodeMetaRoutes::confirmSize)
                        .needs(Capability.NODE_WRITE)
                        .with("node_id"));
    }

    private static CompletionStage<Written> confirmSize(Call call) {
        return client(call, call.query().text("node_id"))
                .confirmSize()
                .thenApply(lost -> new Written(0, new ApiNode.ConfirmedLoss(lost)));
    }

    private static CompletionStage<Written> apply(Call call) {
        SortedMap<String, @Nullable String> changes = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : call.json().path("Meta").properties()) {
            if (!entry.getValue().isTextual() && !entry.getValue().isNull()) {
                throw new RequestRefused(BAD_REQUEST, "Meta." + entry.getKey() + " must be a text, or null");
            }
            changes.put(entry.getKey(), entry.getValue().textValue());
        }
        if (changes.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "missing required Meta object");
        }
        return client(call, call.query().text("node_id")).applyMeta(changes).handle((meta, fault) -> {
            if (fault == null) {
                return new Written(0, json(meta));
            }
            throw fault.getCause() instanceof OperatingFault invalid
                    ? new RequestRefused(BAD_REQUEST, String.valueOf(invalid.getMessage()))
                    : new RequestRefused(ERROR, "the node cannot keep its metadata: " + fault.getCause());
        });
    }

    /** The client of the node {@code id}, or of this agent if that is empty. */
    private static ClientRuntime client(Call call, String id) {
        RegionAccess access = call.region().access();
        for (NodeClient client : access.clients()) {
            String own = call.region().ids().nodeText(client.runtime().node().id());
            if (id.isEmpty() || id.equals(own)) {
                return client.runtime();
            }
        }
        if (id.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "this agent is no client: name a node");
        }
        if (!access.isServer()) {
            throw new RequestRefused(
                    NOT_IMPLEMENTED, "this agent is the client of another node: send the request to a server");
        }
        NodeRow row = NodeRoutes.named(id, call.region().feed().state());
        if (row == null) {
            throw new RequestRefused(ERROR, "Unknown node " + id);
        }
        Destination agent = call.region().client(row.node());
        if (agent == null) {
            throw new RequestRefused(
                    NOT_IMPLEMENTED, "the node is simulated or embedded: no client keeps its metadata or size");
        }
        throw new ServedElsewhere(agent);
    }

    private static ApiNode.Metadata json(NodeMeta meta) {
        return new ApiNode.Metadata(meta.merged(), new TreeMap<>(meta.dynamic()), meta.configured());
    }
}
