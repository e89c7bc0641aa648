package dev.steppe.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.Jackson;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/** Passes on the evaluations of an agent's event stream, on a thread of its own. */
final class EvaluationStream implements AutoCloseable {
    private final InputStream stream;
    private volatile String end = "";

    /** Returns when the agent has taken the subscription. */
    EvaluationStream(AgentClient agent, Consumer<JsonNode> listener, HaltSwitch haltSwitch)
            throws OperatingFault, InterruptedException {
        stream = agent.open("/v1/event/stream?topic=Evaluation");
        new NamedThreads("client-events", haltSwitch)
                .newThread(() -> read(listener))
                .start();
    }

    private void read(Consumer<JsonNode> listener) {
        try (MappingIterator<JsonNode> lines =
                Jackson.MAPPER.readerFor(JsonNode.class).readValues(stream)) {
            while (lines.hasNextValue()) {
                JsonNode line = lines.nextValue();
                if (line.has("Err")) {
                    end = line.path("Err").asText();
                    return;
                }
                for (JsonNode event : line.path("Events")) {
                    if (!event.path("Payload").has("Deleted")) {
                        listener.accept(event.path("Payload").path("Evaluation"));
                    }
                }
            }
            end = "the agent closed it";
        } catch (IOException fault) {
            end = fault.toString();
        }
    }

    /** Fails if the stream has ended: the placements that it missed could not be timed. */
    void check() throws OperatingFault {
        if (!end.isEmpty()) {
            throw new OperatingFault(
                    "the event stream ended during the run (" + end + "): check the agent, or lower the --rate");
        }
    }

    @Override
    public void close() {
        try {
            stream.close();
        } catch (IOException fault) {
            end = fault.toString();
        }
    }
}
