package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Acls;
import dev.steppe.api.DryRun;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.Launch;
import dev.steppe.api.NotAcceptedException;
import dev.steppe.api.PayloadCodec;
import dev.steppe.api.Resumption;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.TaskQueue;
import dev.steppe.api.TaskType;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.codec.AnyRecords;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.volume.Volume;
import dev.steppe.raft.api.Member;
import dev.steppe.waiting.Eventually;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenEngineTest {
    private static final EngineAnswer DENIED = new EngineAnswer.Refused("Permission denied");
    private static final Job JOB = ServerFixture.job(JobKey.of("hello"), 1);
    private static final TaskType<String, String> ECHO = TaskType.of("echo", PayloadCodec.TEXT, PayloadCodec.TEXT);
    /** They show and change nothing; {@code findCollected} finds nothing that its token may not read. */
    private static final Set<String> HARMLESS =
            Set.of("acls", "tasks", "rights", "withToken", "close", "heartbeatTtlMs", "findCollected");

    @TempDir
    private Path directory;

    private Engine engine;
    private Acls acls;

    @BeforeEach
    void open() throws Exception {
        engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build());
        acls = engine.acls();
        accept(engine.register(ServerFixture.node("n1")));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private <T> T drive(CompletableFuture<T> response) {
        return ServerFixture.drive(engine, response);
    }

    private void accept(CompletableFuture<EngineAnswer> response) {
        assertInstanceOf(EngineAnswer.Accepted.class, drive(response));
    }

    private Acls.Issued issue(AclToken.Spec spec, Duration ttl) {
        Acls.Issued issued = drive(acls.createToken(spec, ttl));
        assertInstanceOf(EngineAnswer.Accepted.class, issued.response());
        assertFalse(issued.toString().contains(issued.secret()));
        return issued;
    }

    private Engine holderOf(AclRule... rules) {
        String name = UUID.randomUUID().toString();
        accept(acls.putPolicy(AclPolicy.of(name, rules)));
        return engine.withToken(
                issue(AclToken.Spec.client("", name), Duration.ZERO).secret());
    }

    @Test
    void aTokenActsOnlyWithItsCapabilitiesAndInItsNamespace() {
        Engine submitter = holderOf(AclRule.of(Scope.NAMESPACE, "def*", "read", Capability.SUBMIT_JOB));
        Engine scaler = holderOf(AclRule.of(Scope.NAMESPACE, "default", "scale"));
        Engine neighbour = holderOf(AclRule.of(Scope.NAMESPACE, "other", "write"), AclRule.of(Scope.NODE, "write"));

        assertEquals(DENIED, drive(neighbour.submit(JOB)));
        assertEquals(DENIED, drive(scaler.submit(JOB)));
        accept(submitter.submit(JOB));
        assertEquals(drive(engine.settled(JOB.key())), drive(scaler.settled(JOB.key())));
        assertTrue(neighbour.settled(JOB.key()).isCompletedExceptionally());
        assertThrows(SecurityException.class, submitter::view);

        assertEquals(DENIED, drive(submitter.setEligibility("n1", NodeRow.Eligibility.INELIGIBLE)));
        accept(neighbour.setEligibility("n1", NodeRow.Eligibility.INELIGIBLE));
        assertEquals(DENIED, drive(scaler.stop(JOB.key())));
        accept(submitter.stop(JOB.key(), true));
    }

    @Test
    void aTokenFollowsItsRoleAndEndsWithItsDeletion() {
        AclRole role = new AclRole(UUID.randomUUID().toString(), "ops", "", List.of("write"));
        assertEquals(new EngineAnswer.Refused("cannot find policy write"), drive(acls.putRole(role)));
        accept(acls.putPolicy(AclPolicy.of("write", AclRule.of(Scope.NAMESPACE, "*", "write"))));
        accept(acls.putRole(role));
        assertEquals(
                new EngineAnswer.Refused("role with name ops already exists"),
                drive(acls.putRole(new AclRole(UUID.randomUUID().toString(), "ops", "", List.of("write")))));
        AclToken.Spec spec = new AclToken.Spec("ci", false, false, List.of(), List.of(role.id()));
        Acls.Issued issued = issue(spec, Duration.ZERO);
        Engine holder = engine.withToken(issued.secret());
        accept(holder.submit(JOB));
        assertEquals(DENIED, drive(engine.withToken(issued.accessorId()).submit(JOB)));
        assertInstanceOf(EngineAnswer.Refused.class, drive(acls.updateToken(issued.accessorId(), spec.global())));

        accept(acls.deleteRole(role.id()));
        assertEquals(DENIED, drive(holder.submit(JOB)));
        accept(acls.updateToken(issued.accessorId(), AclToken.Spec.management("ci")));
        accept(holder.submit(JOB));
        assertEquals(1, holder.acls().tokens().size());
        accept(acls.deleteToken(issued.accessorId()));
        assertEquals(DENIED, drive(holder.submit(JOB)));
        assertEquals(Rights.Status.UNKNOWN, holder.acls().rights().status());
    }

    @Test
    void aJobOfSeveralRegionsNeedsAGlobalToken() {
        Engine local = engine.withToken(
                issue(AclToken.Spec.management("local"), Duration.ZERO).secret());
        assertEquals(
                new EngineAnswer.Refused("Permission denied: a job of several regions needs a global token"),
                drive(local.submit(ServerFixture.twoRegionJob(JOB.key()))));
    }

    @Test
    void onlyARequestWithoutASecretHasTheAnonymousPolicy() {
        accept(acls.putPolicy(AclPolicy.of(AclPolicy.ANONYMOUS, AclRule.of(Scope.NAMESPACE, "*", "write"))));
        accept(engine.withToken("").submit(JOB));
        assertEquals(DENIED, drive(engine.withToken("wrong").submit(JOB)));
        assertEquals(DENIED, drive(holderOf().submit(JOB)));
    }

    @Test
    void anExpiredTokenIsRefusedAndThenCollected() {
        Acls.Issued valid = issue(AclToken.Spec.management("valid"), Duration.ofHours(1));
        Engine holder = engine.withToken(
                issue(AclToken.Spec.management("brief"), Duration.ofMillis(1)).secret());
        Eventually.holds("it has expired", () -> holder.acls().rights().status() == Rights.Status.EXPIRED);
        assertEquals(DENIED, drive(holder.submit(JOB)));
        Eventually.holds("it is collected", () -> {
            engine.collect();
            drive(engine.register(ServerFixture.node("n1")));
            return acls.tokens().size() == 1;
        });
        assertEquals(valid.accessorId(), acls.tokens().get(0).accessorId());
    }

    @Test
    void everyMethodRefusesATokenWithoutRights() throws Exception {
        Engine holder = holderOf();
        assertEquals(Set.of(), methodsThat(false, holder));
        holder.close();
        accept(engine.stop(JOB.key()));
    }

    @Test
    void noPolicyGrantsWhatNeedsAManagementToken() throws Exception {
        Engine holder = holderOf(
                AclRule.of(
                        Scope.NAMESPACE, "*", "write", Capability.HOST_VOLUME_REGISTER, Capability.HOST_VOLUME_DELETE),
                AclRule.of(Scope.NODE_POOL, "*", "write"),
                AclRule.of(Scope.NODE, "write"),
                AclRule.of(Scope.AGENT, "write"),
                AclRule.of(Scope.OPERATOR, "write"),
                AclRule.of(Scope.QUOTA, "write"));
        Set<String> denied = methodsThat(true, holder);
        for (Method method : Acls.class.getMethods()) {
            assertTrue(denied.remove(method.getName()) || HARMLESS.contains(method.getName()), method.toString());
        }
        assertEquals(
                "addMember adopt assignQuota cancelMoves collect currentView deleteVolume doWork down exchange heartbeat"
                        + " members metrics planMoves promoteMember queue rebalance register removeMember report runUntilIdle"
                        + " serveWorkers setWeight sync transferLeadership view watch",
                String.join(" ", denied));
    }

    /** Finds the methods by reflection, so that a new one cannot forget its check. */
    private Set<String> methodsThat(boolean areDenied, Engine holder) throws IllegalAccessException {
        accept(engine.submit(JOB));
        AllocationId allocation =
                drive(engine.settled(JOB.key())).running().get(0).id();
        Map<Class<?>, Object> arguments = new HashMap<>();
        List.of(
                        "n1",
                        JOB,
                        JOB.key(),
                        ECHO,
                        ECHO.request("input"),
                        ECHO.idOfKey("absent"),
                        allocation,
                        ServerFixture.node("n2"),
                        new MovePlan(List.of(), true, ""),
                        WorkerRequest.first(ServerFixture.node("n2"), "first"),
                        SessionRequest.builder("n2", "first").build(),
                        new String[0],
                        new byte[0],
                        Duration.ofHours(1),
                        Allocation.Health.HEALTHY,
                        NodeRow.Eligibility.INELIGIBLE,
                        SchedulerConfig.DEFAULT,
                        ReservationConfig.OFF,
                        QueuePolicy.NONE,
                        TimeLimitPolicy.NONE,
                        NodePool.of("pool"),
                        DrainSpec.atOnce(),
                        AclPolicy.of("p"),
                        AclToken.Spec.management(""),
                        new AclRole(UUID.randomUUID().toString(), "r", "", List.of("p")),
                        QuotaLimit.NONE,
                        RebalanceGoal.even(),
                        new Member(2, "127.0.0.1", 4647),
                        new AnyRecords(new Random(1)).next(Volume.class))
                .forEach(value -> arguments.put(value.getClass(), value));
        arguments.putAll(Map.of(
                int.class,
                1,
                long.class,
                0L,
                boolean.class,
                true,
                SortedMap.class,
                new TreeMap<>(),
                Consumer.class,
                (Consumer<Object>) change -> {},
                Executor.class,
                (Executor) Runnable::run));
        Map<String, List<?>> lists = Map.of("register", List.of(ServerFixture.node("n2")), "submitAll", List.of(JOB));
        arguments.put(Object.class, "input");
        Map<Class<?>, Object> targets =
                Map.of(Engine.class, holder, Acls.class, holder.acls(), TaskQueue.class, holder.tasks());
        Set<String> names = new TreeSet<>();
        for (Class<?> type : List.of(Engine.class, Acls.class, TaskQueue.class)) {
            Method[] methods = type.getMethods();
            Arrays.sort(methods, Comparator.comparing(Method::toString)); // Some change what others find.
            for (Method method : methods) {
                if (!Modifier.isStatic(method.getModifiers()) && !HARMLESS.contains(method.getName())) {
                    arguments.put(
                            List.class,
                            type == TaskQueue.class
                                    ? List.of(ECHO.request("input"))
                                    : lists.getOrDefault(method.getName(), List.of()));
                    Object[] values = Arrays.stream(method.getParameterTypes())
                            .map(arguments::get)
                            .toArray();
                    if (isDenied(targets.get(type), method, values) == areDenied) {
                        names.add(method.getName());
                    }
                }
            }
        }
        return names;
    }

    private boolean isDenied(Object target, Method method, Object[] arguments) throws IllegalAccessException {
        Object result;
        try {
            // The future of a job that runs would never complete.
            result = method.getName().equals("finished")
                    ? method.invoke(target, JobKey.of("absent"))
                    : method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            return thrown.getCause() instanceof SecurityException;
        }
        if (result instanceof CompletableFuture<?> future) {
            result = drive(future.handle((value, fault) -> fault == null ? value : fault));
        }
        if (result instanceof Throwable fault) {
            return fault instanceof SecurityException
                    || fault.getCause() instanceof SecurityException
                    || (fault.getCause() instanceof NotAcceptedException refused && DENIED.equals(refused.answer()));
        }
        return DENIED.equals(result)
                || List.of(DENIED).equals(result)
                || DryRun.refused("Permission denied").equals(result)
                || (result instanceof Resumption resumption && DENIED.equals(resumption.answer()))
                || (result instanceof WorkerResponse response
                        && response.message().equals(EngineSender.DENIED))
                || (result instanceof SessionResponse call && call.message().startsWith(EngineSender.DENIED))
                || (result instanceof Launch launch && DENIED.equals(launch.answer()))
                || (result instanceof Acls.Issued issued && DENIED.equals(issued.response()));
    }
}
