package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static dev.steppe.client.ClientFixture.script;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.client.driver.TaskExit;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client does about a run that ended while no client watched it. */
final class UnwatchedExitTest {
    private static final AllocationId ID = new AllocationId(1, 1);
    private static final Node NODE = Node.of("n1", "dc1", new Resources(0, 0, 0));
    private static final TaskExit SUCCESS = TaskExit.of(0, false);
    private static final TaskExit FAILURE = TaskExit.of(1, false);
    private static final TaskExit TERMINATED = TaskExit.of(143, false);
    /** Beyond the delay of a restart. */
    private static final long MINUTE_MS = 60_000;

    private final SteppedMachine machine = new SteppedMachine();
    private final ReportLog reports = new ReportLog();

    @TempDir
    private Path directory;

    private ClientRuntime client;
    private AssignedAllocation allocation;

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void finishesTheRestartThatAnEarlierClientBegan() throws IOException {
        run("service", 0);
        beginRestart();

        replaceClient(TERMINATED, () -> {});

        assertState(ClientStatus.RUNNING, 2);
    }

    @Test
    void finishesARestartOnlyAfterAConfirmationIfTheRunHasVanished() throws IOException {
        run("service", 0);
        beginRestart();

        replaceClient(TaskExit.unseen("its supervisor was killed"), () -> {});

        assertStartsOnlyWhenConfirmed();
    }

    @Test
    void takesNoSuccessForTheEndOfBatchWorkWhoseRestartARebootInterrupted() throws IOException {
        run("batch", 0);
        beginRestart();

        replaceClient(SUCCESS, machine::reboot);

        assertStartsOnlyWhenConfirmed();
    }

    @Test
    void restartsAFailedRunWithoutARecordOnlyAfterAConfirmation() throws IOException {
        run("service", 1);

        replaceClient(FAILURE, machine::loseProgress);

        assertStartsOnlyWhenConfirmed();
    }

    @Test
    void takesNoSignalForAFailureIfTheRecordIsLost() throws IOException {
        run("service", 0);

        replaceClient(TERMINATED, machine::loseProgress);

        assertStartsOnlyWhenConfirmed();
    }

    @Test
    void takesASignalForAFailureIfTheRecordShowsThatNoClientSentIt() throws IOException {
        run("service", 0);

        replaceClient(TERMINATED, () -> {});

        assertState(ClientStatus.FAILED, 1);
    }

    @Test
    void takesAKillForMemoryForAFailureAlthoughTheRecordIsLost() throws IOException {
        run("service", 0);

        replaceClient(TaskExit.of(137, true), machine::loseProgress);

        assertState(ClientStatus.FAILED, 1);
    }

    private void run(String type, int attemptCount) throws IOException {
        String policy = ", 'RestartPolicy': {'Attempts': " + attemptCount + ", 'Mode': 'fail'}";
        Job job = job(type, script("main", "true", policy));
        allocation = new AssignedAllocation(ID, new Slot(job.key(), "web", 0), job, Held.NONE);
        open();
        client.run(allocation);
        machine.pass(MINUTE_MS);
        assertState(ClientStatus.RUNNING, 1);
    }

    private void open() throws IOException {
        ClientConfig config = ClientConfig.in(directory).withClocks(machine::nowNs, machine.loop()::nowMs);
        client = ClientRuntime.open(config, NODE, reports, machine);
    }

    /** The run gets its signal, and goes on for now. */
    private void beginRestart() {
        var unused = client.restart(ID, "main");
        machine.pass(0);
    }

    /** Between the two clients, the run ends and then something else happens. */
    private void replaceClient(TaskExit exit, Runnable meanwhile) throws IOException {
        client.close();
        reports.clear();
        machine.endLatestRun(exit);
        meanwhile.run();
        open();
        machine.pass(MINUTE_MS);
    }

    private void assertStartsOnlyWhenConfirmed() {
        assertEquals(1, machine.startCount(), "no server has confirmed the allocation");
        client.run(allocation);
        machine.pass(MINUTE_MS);
        assertState(ClientStatus.RUNNING, 2);
    }

    private void assertState(ClientStatus status, int startCount) {
        assertEquals(status, reports.await(ID, update -> true).status());
        assertEquals(startCount, machine.startCount());
    }
}
