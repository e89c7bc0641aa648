package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static dev.steppe.client.ClientFixture.script;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a client kills a task that ignores its signal. */
final class TaskStopperTest {
    private static final AllocationId ID = new AllocationId(1, 1);
    private static final long MINUTE_MS = 60_000;
    /** The client kills every run once more before it removes the run. */
    private static final int KILLS_OF_REMOVAL = 1;

    private final SteppedMachine machine = new SteppedMachine();
    private final ReportLog reports = new ReportLog();
    private ClientRuntime client;

    @BeforeEach
    void runTask(@TempDir Path directory) throws IOException {
        ClientConfig config = ClientConfig.in(directory).withClocks(machine::nowNs, machine.loop()::nowMs);
        client = ClientRuntime.open(config, Node.of("n1", "dc1", new Resources(0, 0, 0)), reports, machine);
        Job job = job("service", script("main", "true", ""));
        client.run(new AssignedAllocation(ID, new Slot(job.key(), "web", 0), job, Held.NONE));
        machine.pass(MINUTE_MS);
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void aSlowDriverGetsOneKillAtATime() {
        machine.delayWorkers(2 * MINUTE_MS);

        client.stop(ID, "no longer wanted");
        machine.pass(60 * MINUTE_MS);

        assertEquals(ClientStatus.COMPLETE, reports.await(ID, update -> true).status());
        assertEquals(1 + KILLS_OF_REMOVAL, machine.killCount());
    }

    @Test
    void aKillThatFailsIsRepeated() {
        machine.failKills(2);

        client.stop(ID, "no longer wanted");
        machine.pass(MINUTE_MS);

        assertEquals(ClientStatus.COMPLETE, reports.await(ID, update -> true).status());
        assertEquals(3 + KILLS_OF_REMOVAL, machine.killCount());
    }
}
