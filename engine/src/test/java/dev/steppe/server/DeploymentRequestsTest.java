package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job whose second version has a canary. */
final class DeploymentRequestsTest {
    private static final JobKey KEY = JobKey.of("hello");

    @TempDir
    private Path directory;

    private Engine engine;

    @BeforeEach
    void open() throws Exception {
        engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build());
        accepted(engine.register(ServerFixture.node("n1")));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private void accepted(CompletableFuture<EngineAnswer> response) {
        assertInstanceOf(EngineAnswer.Accepted.class, ServerFixture.drive(engine, response));
    }

    private String refusal(CompletableFuture<EngineAnswer> response) {
        return assertInstanceOf(EngineAnswer.Refused.class, ServerFixture.drive(engine, response))
                .sentence();
    }

    private static Job version(int cpuMhz) {
        TaskGroup group = TaskGroup.of("web", 2, Task.of("server", "docker", cpuMhz, 256))
                .withUpdate(Update.DEFAULT.withCanary(1, false));
        return Job.of(KEY.id(), group);
    }

    private List<Allocation> submit(Job job) {
        accepted(engine.submit(job));
        return ServerFixture.drive(engine, engine.settled(KEY)).running();
    }

    private void setAllHealthy() {
        for (Allocation allocation :
                ServerFixture.drive(engine, engine.settled(KEY)).running()) {
            accepted(engine.setHealth(allocation.id(), Health.HEALTHY));
        }
    }

    private Deployment newest() {
        List<Deployment> all = engine.view().deployments(KEY);
        return all.get(all.size() - 1);
    }

    private void driveUntil(DeploymentStatus status) {
        for (int round = 0; newest().status() != status; round++) {
            engine.doWork();
            assertTrue(round < 50_000_000, () -> "still " + newest());
        }
    }

    private void beginSecondVersion() {
        submit(version(500));
        setAllHealthy();
        driveUntil(DeploymentStatus.SUCCESSFUL);
        submit(version(600));
    }

    @Test
    void promotesHealthyCanariesAndThenReplacesTheOldVersion() {
        beginSecondVersion();
        assertTrue(refusal(engine.promote(KEY)).endsWith("group web has 0/1 healthy canaries"));
        setAllHealthy();
        assertTrue(refusal(engine.promote(KEY, "db")).endsWith("it has no group db"));
        accepted(engine.promote(KEY, "web"));
        for (int round = 0; newest().status() != DeploymentStatus.SUCCESSFUL; round++) {
            setAllHealthy();
            assertTrue(round < 10_000, () -> "still " + newest());
        }
        assertTrue(engine.view().allocations(KEY).stream()
                .filter(allocation -> !allocation.isTerminal())
                .allMatch(allocation -> allocation.origin().jobVersion() == 1));
    }

    @Test
    void pausesResumesAndFails() {
        beginSecondVersion();
        accepted(engine.pause(KEY));
        assertEquals(DeploymentStatus.PAUSED, newest().status());
        assertEquals(List.of(newest()), engine.view().openDeployments());
        accepted(engine.resume(KEY));
        assertEquals(DeploymentStatus.RUNNING, newest().status());
        accepted(engine.fail(KEY));
        assertEquals(DeploymentStatus.FAILED, newest().status());
        assertEquals(newest(), engine.view().deployment(newest().id()).orElseThrow());
    }

    @Test
    void refusesAJobWithoutAnOpenDeployment() {
        assertEquals("job default/hello does not exist", refusal(engine.promote(KEY)));
        submit(version(500));
        setAllHealthy();
        driveUntil(DeploymentStatus.SUCCESSFUL);
        for (CompletableFuture<EngineAnswer> response :
                List.of(engine.promote(KEY), engine.pause(KEY), engine.resume(KEY), engine.fail(KEY))) {
            String message = refusal(response);
            assertTrue(message.startsWith("job default/hello has no open deployment"), message);
        }
    }

    @Test
    void refusesTheHealthOfAnAllocationThatEnded() {
        Allocation first = submit(version(500)).get(0);
        accepted(engine.stop(KEY));
        ServerFixture.drive(engine, engine.settled(KEY));
        assertTrue(refusal(engine.setHealth(first.id(), Health.HEALTHY)).endsWith(" has ended"));
    }
}
