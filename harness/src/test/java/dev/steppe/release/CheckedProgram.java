package dev.steppe.release;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import java.nio.file.Path;
import java.util.List;

/**
 * An embedder with a check, which bars the node or datacenter in the property {@code barred}. Arguments: a directory
 * and optionally a highest level. Runs one job that fills three nodes, and prints the ids of its allocations.
 */
public final class CheckedProgram implements FeasibilityCheck {
    private static final String BARRED = System.getProperty("barred", "");

    @Override
    public String refusal(Node node, Job job, TaskGroup group) {
        return BARRED.equals(node.id()) || BARRED.equals(node.datacenter()) ? "barred" : null;
    }

    /** See the class. */
    public static void main(String[] arguments) throws Exception {
        EngineConfig config =
                EngineConfig.builder().directory(Path.of(arguments[0])).build();
        Job job = Job.of("shot", TaskGroup.of("frames", 3, Task.of("render", "docker", 1_000, 256)));
        try (Engine engine = Engine.open(
                arguments.length > 1
                        ? config.toBuilder()
                                .maxLevel(Integer.parseInt(arguments[1]))
                                .build()
                        : config)) {
            Resources capacity = new Resources(1_000, 1_024, 10_000);
            for (String id : List.of("a1", "a2", "b1")) {
                engine.register(Node.of(id, id.substring(0, 1), capacity)).join();
            }
            if (engine.view().job(job.key()).isEmpty()) {
                engine.submit(job).join();
            }
            engine.settled(job.key()).join();
            for (Allocation allocation : engine.view().allocations(job.key())) {
                System.out.println("allocation " + allocation.id() + " on " + allocation.nodeId());
            }
        }
    }
}
