package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiDrainObstacle;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;

/** Reads and words what the drain of a node waits for. */
final class DrainObstacles {
    private static final int LINES_MAX = 10;

    private DrainObstacles() {}

    /** The obstacles of the node; none if the agent is of a release that does not know them. */
    static JsonNode read(AgentClient agent, String nodeId) throws OperatingFault, InterruptedException {
        JsonNode obstacles = agent.find("/v1/node/" + nodeId + "/drain/obstacles");
        return obstacles == null ? JsonNodeFactory.instance.arrayNode() : obstacles;
    }

    /** A line for each of the first few. */
    static List<String> lines(JsonNode obstacles) {
        List<String> lines = new ArrayList<>();
        ApiJson.readList(obstacles, ApiDrainObstacle.class).stream()
                .limit(LINES_MAX)
                .forEach(obstacle -> lines.add("the drain waits for " + obstacle.name() + ": " + obstacle.reason()));
        if (obstacles.size() > LINES_MAX) {
            lines.add("and for " + (obstacles.size() - LINES_MAX) + " more");
        }
        return lines;
    }
}
