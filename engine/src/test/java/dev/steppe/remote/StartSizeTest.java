package dev.steppe.remote;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The bytes that an engine's starts take on the wire. */
final class StartSizeTest {
    private static final Task TASK = Task.of("run", Resources.cores(1).memoryMib(64));

    private static SessionResponse firstStarts(Job job) throws OperatingFault {
        try (Engine engine = Engine.open(EngineConfig.builder().inMemory().build())) {
            engine.submit(job).join().orElseThrow();
            Node node = Node.of("a", "dc1", Resources.cores(64).memoryGib(64).diskGib(64));
            SessionRequest.Builder request =
                    SessionRequest.builder("a", "first").node(node).waitMs(10_000);
            SessionResponse response = engine.exchange(request.build()).join();
            while (response.start().isEmpty()) {
                response =
                        engine.exchange(request.index(response.index()).build()).join();
            }
            return response;
        }
    }

    @Test
    void aStartIsSmallInAJobOfAThousandGroups() throws OperatingFault {
        TaskGroup[] groups = new TaskGroup[1_000];
        Arrays.setAll(groups, i -> TaskGroup.of("g" + i, 1, TASK).withMeta(new TreeMap<>(Map.of("file", "f" + i))));
        SessionResponse response = firstStarts(Job.batch("files", groups));

        int startBytes =
                ResponseCodec.encode(response).length / response.start().size();
        assertTrue(startBytes < 400, startBytes + " bytes");
    }

    @Test
    void startsWhoseTextsMustBeEscapedKeepTheBound() throws OperatingFault {
        Task task = TASK.withEnv(new TreeMap<>(Map.of("INPUT", "\u0001".repeat(60_000))));
        int bytes = ResponseCodec.encode(firstStarts(Job.batch("large", TaskGroup.of("g", 64, task)))).length;
        assertTrue(bytes <= SessionResponse.STARTS_MAX_BYTES, bytes + " bytes");
    }
}
