package dev.steppe.sim.engine;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.sim.Course;
import dev.steppe.sim.Scene;
import java.util.ArrayList;
import java.util.List;

/** Runs in which nothing happens but what a test does. */
final class CalmRuns {
    private CalmRuns() {}

    static EngineRun of(int nodeCount) {
        return of(Setup.CALM, nodeCount);
    }

    static EngineRun of(Setup setup, int nodeCount, Scene.Reaction... reactions) {
        List<Scene.Step> steps = new ArrayList<>();
        for (int i = 0; i < nodeCount; i++) {
            steps.add(new Scene.Given(new Action.Join(node("node-" + i))));
        }
        steps.addAll(List.of(reactions));
        return new EngineRun(setup, Course.of(steps), null);
    }

    static Node node(String id) {
        return Node.of(id, "dc1", new Resources(4_000, 4_000, 8_000));
    }
}
