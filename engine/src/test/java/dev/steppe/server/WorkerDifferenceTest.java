package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.ReleasedCalls;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.state.StateView;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The steps of one call reuse a comparison only as long as the view is the same. */
final class WorkerDifferenceTest {
    private final ManualEngine region = new ManualEngine();
    private WorkerRequest request = WorkerRequest.first(node("a"), "first");

    @BeforeEach
    void openTheSession() {
        WorkerResponse response;
        do {
            response = region.done(region.engine.sync(request));
            request = request.after(response, List.of());
        } while (response.status() != WorkerResponse.Status.ACCEPTED);
    }

    @AfterEach
    void close() {
        region.close();
    }

    private StateView view() {
        return ((EngineViewOf) region.engine.view()).state();
    }

    @Test
    void sameViewIsNotComparedAgain() {
        WorkerDifference difference = new WorkerDifference(ReleasedCalls.current(request), view());

        assertSame(difference, difference.at(view()));
    }

    @Test
    void newerViewShowsWorkThatWasPlacedSince() {
        WorkerDifference difference = new WorkerDifference(ReleasedCalls.current(request), view());
        assertTrue(difference.isIdle());

        region.submit(batch("build", 1, task()));

        assertEquals(1, difference.at(view()).claimable().size());
    }
}
