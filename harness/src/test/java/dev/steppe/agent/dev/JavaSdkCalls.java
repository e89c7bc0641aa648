package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.hashicorp.nomad.apimodel.AllocationListStub;
import com.hashicorp.nomad.apimodel.AutopilotConfiguration;
import com.hashicorp.nomad.apimodel.Deployment;
import com.hashicorp.nomad.apimodel.DeploymentState;
import com.hashicorp.nomad.apimodel.Evaluation;
import com.hashicorp.nomad.apimodel.Job;
import com.hashicorp.nomad.apimodel.JobListStub;
import com.hashicorp.nomad.apimodel.NodeListStub;
import com.hashicorp.nomad.apimodel.ParameterizedJobConfig;
import com.hashicorp.nomad.apimodel.PeriodicConfig;
import com.hashicorp.nomad.apimodel.Resources;
import com.hashicorp.nomad.apimodel.SchedulerConfiguration;
import com.hashicorp.nomad.apimodel.Task;
import com.hashicorp.nomad.apimodel.TaskGroup;
import com.hashicorp.nomad.apimodel.UpdateStrategy;
import com.hashicorp.nomad.javasdk.ErrorResponseException;
import com.hashicorp.nomad.javasdk.EvaluationResponse;
import com.hashicorp.nomad.javasdk.JobsApi;
import com.hashicorp.nomad.javasdk.NomadApiClient;
import com.hashicorp.nomad.javasdk.NomadApiConfiguration;
import com.hashicorp.nomad.javasdk.NomadException;
import com.hashicorp.nomad.javasdk.NomadPredicates;
import com.hashicorp.nomad.javasdk.OperatorApi;
import com.hashicorp.nomad.javasdk.Predicate;
import com.hashicorp.nomad.javasdk.QueryOptions;
import com.hashicorp.nomad.javasdk.ServerQueryResponse;
import com.hashicorp.nomad.javasdk.WaitStrategy;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Calls of the Java SDK of Nomad, with what they should answer. Each public method is a test of {@link JavaSdkTest},
 * which loads this class beside the version of Jackson that the SDK needs.
 */
public final class JavaSdkCalls implements AutoCloseable {
    private final NomadApiClient client;
    private final JobsApi jobs;

    /** Every request is for region {@code west}, which is not that of the address. */
    public JavaSdkCalls(String address) {
        client = new NomadApiClient(new NomadApiConfiguration.Builder()
                .setAddress(address)
                .setRegion("west")
                .setNamespace("default")
                .setAuthToken("unused")
                .build());
        jobs = client.getJobsApi();
    }

    @Override
    public void close() throws IOException {
        client.close();
    }

    private static Job job(String id, int count, int version) {
        Task task = new Task()
                .setName("main")
                .setDriver("raw_exec")
                .setConfig(Map.of("command", "/bin/sleep", "args", List.of("600")))
                .setEnv(Map.of("VERSION", Integer.toString(version)))
                .setResources(new Resources().setCpu(20).setMemoryMb(16));
        TaskGroup group = new TaskGroup()
                .setName("app")
                .setCount(count)
                .addTasks(task)
                .setUpdate(new UpdateStrategy()
                        .setMaxParallel(5)
                        .setHealthCheck("task_states")
                        .setMinHealthyTime(20_000_000L)
                        .setHealthyDeadline(15_000_000_000L)
                        .setProgressDeadline(20_000_000_000L)
                        .setAutoRevert(false));
        return new Job().setId(id).setName(id).setType("service").addTaskGroups(group);
    }

    private static WaitStrategy timeout() {
        return WaitStrategy.waitForSeconds(30);
    }

    /** Repeats a read, each time when something has changed, until the result is as wanted. */
    private static <T> QueryOptions<T> until(Predicate<T> isWanted) {
        return QueryOptions.pollRepeatedlyUntil(NomadPredicates.responseValue(isWanted), timeout());
    }

    private Evaluation completed(EvaluationResponse response) throws IOException, NomadException {
        assertTrue(response.getIndex().signum() > 0);
        return client.getEvaluationsApi().pollForCompletion(response, timeout()).getValue();
    }

    private Deployment deployment(Evaluation evaluation, String status) throws IOException, NomadException {
        return client.getDeploymentsApi()
                .info(evaluation.getDeploymentId(), until(row -> row.getStatus().equals(status)))
                .getValue();
    }

    public void findsServersAndNodesReady() throws Exception {
        ServerQueryResponse<?> ready = client.pollUntilServerIsReady(false, null, timeout());
        assertTrue(ready.hadKnownLeader());
        assertEquals(0, ready.getMillisSinceLastContact());
        assertNotNull(client.pollUntilAgentIsReady(timeout()));
        assertNotNull(client.pollUntilClusterHealthy(timeout()));
    }

    public void followsAJobWithASlashInItsId() throws Exception {
        String id = "team/web";
        assertEquals(List.of(), jobs.validate(job(id, 2, 1)).getValue().getValidationErrors());
        assertEquals(
                "Added", jobs.plan(job(id, 2, 1), true).getValue().getDiff().getType());
        Evaluation first = completed(jobs.register(job(id, 2, 1)));
        deployment(first, "successful");
        assertEquals("west", jobs.info(id).getValue().getRegion());
        assertEquals(
                List.of(id),
                jobs.list("team").getValue().stream().map(JobListStub::getId).toList());
        assertEquals(2, jobs.allocations(id).getValue().size());
        assertEquals(2, jobs.summary(id).getValue().getSummary().get("app").getRunning());
        assertTrue(jobs.evaluations(id).getValue().stream()
                .anyMatch(row -> row.getId().equals(first.getId())));

        completed(jobs.register(job(id, 2, 2), jobs.info(id).getValue().getJobModifyIndex()));
        Deployment second = jobs.latestDeployment(id).getValue();
        assertEquals(BigInteger.ONE, second.getJobVersion());
        assertEquals(2, jobs.deployments(id).getValue().size());
        assertEquals(2, jobs.versions(id, true).getValue().getVersions().size());
        completed(jobs.revert(id, BigInteger.ZERO, BigInteger.ONE));
        assertEquals(BigInteger.TWO, jobs.info(id).getValue().getVersion());
        completed(jobs.forceEvaluate(id));

        completed(jobs.deregister(id));
        jobs.info(id, until(row -> row.getStatus().equals("dead")));
        jobs.deregister(id, true);
        ErrorResponseException gone = assertThrows(ErrorResponseException.class, () -> jobs.info(id));
        assertEquals(404, gone.getServerErrorCode());
        assertEquals("job not found", gone.getServerErrorMessage());
    }

    public void decidesWhichVersionsAreStable() throws Exception {
        deployment(completed(jobs.register(job("steady", 1, 1))), "successful");
        jobs.info("steady", until(Job::getStable));
        jobs.stable("steady", BigInteger.ZERO, false);
        assertFalse(jobs.info("steady").getValue().getStable());
        jobs.stable("steady", BigInteger.ZERO, true);
        assertTrue(jobs.info("steady").getValue().getStable());
    }

    public void scalesAGroup() throws Exception {
        deployment(completed(jobs.register(job("scaled", 1, 1))), "successful");
        jobs.scaleGroup("scaled", "app", 3, "more", Map.of(), null);
        assertEquals(
                3,
                jobs.scaleStatus("scaled").getValue().getTaskGroups().get("app").getDesired());
        jobs.summary("scaled", until(row -> row.getSummary().get("app").getRunning() == 3));
    }

    public void startsChildrenOfAJob() throws Exception {
        Job parameterized = job("orders", 1, 1)
                .setType("batch")
                .setParameterizedJob(new ParameterizedJobConfig().addMetaRequired("customer"));
        parameterized.getTaskGroups().get(0).setUpdate(null);
        jobs.register(parameterized);
        String child = jobs.dispatch("orders", Map.of("customer", "7"), "order".getBytes(StandardCharsets.UTF_8))
                .getValue()
                .getDispatchedJobId();
        assertEquals("7", jobs.info(child).getValue().getMeta().get("customer"));

        Job periodic = job("nightly", 1, 1)
                .setType("batch")
                .setPeriodic(new PeriodicConfig()
                        .setEnabled(true)
                        .setSpecType("cron")
                        .setSpec("0 3 * * *"));
        periodic.getTaskGroups().get(0).setUpdate(null);
        jobs.register(periodic);
        jobs.periodicForce("nightly");
        assertEquals(2, jobs.list("nightly").getValue().size());
    }

    public void drivesADeployment() throws Exception {
        Job next = job("driven", 2, 2);
        next.getTaskGroups().get(0).getUpdate().setCanary(1).setHealthCheck("manual");
        deployment(completed(jobs.register(job("driven", 2, 1))), "successful");
        Evaluation planned = completed(jobs.register(next));
        String id = planned.getDeploymentId();
        List<AllocationListStub> canaries =
                client.getDeploymentsApi().allocations(id).getValue();
        assertEquals(1, canaries.size());
        client.getDeploymentsApi().pause(id, true);
        deployment(planned, "paused");
        client.getDeploymentsApi().pause(id, false);
        client.getAllocationsApi()
                .info(
                        canaries.get(0).getId(),
                        until(row -> row.getClientStatus().equals("running")));
        client.getDeploymentsApi().setAllocHealth(id, List.of(canaries.get(0).getId()), List.of());
        client.getDeploymentsApi().promoteAll(id);
        DeploymentState state =
                client.getDeploymentsApi().info(id).getValue().getTaskGroups().get("app");
        assertTrue(state.getPromoted());
        deployment(planned, "successful");
        assertEquals(
                1,
                client.getDeploymentsApi().list(id.substring(0, 8)).getValue().size());

        next.getTaskGroups().get(0).getTasks().get(0).setEnv(Map.of("VERSION", "3"));
        Evaluation last = completed(jobs.register(next));
        client.getDeploymentsApi().fail(last.getDeploymentId());
        deployment(last, "failed");
    }

    public void drainsANode() throws Exception {
        deployment(completed(jobs.register(job("moved", 1, 1))), "successful");
        AllocationListStub first = jobs.allocations("moved").getValue().get(0);
        String node = first.getNodeId();
        assertEquals(node, client.getNodesApi().info(node).getValue().getId());
        assertTrue(client.getNodesApi().allocations(node).getValue().stream()
                .anyMatch(row -> row.getId().equals(first.getId())));
        client.getNodesApi().toggleDrain(node, true);
        client.getAllocationsApi()
                .info(first.getId(), until(row -> row.getClientStatus().equals("complete")));
        client.getNodesApi().toggleDrain(node, false);
        client.getNodesApi().forceEvaluate(node);
        List<NodeListStub> nodes = client.getNodesApi().list().getValue();
        assertEquals(4, nodes.size());
        assertTrue(nodes.stream().allMatch(row -> row.getStatus().equals("ready")));
    }

    public void stopsAnAllocation() throws Exception {
        deployment(completed(jobs.register(job("replaced", 1, 1))), "successful");
        String old = jobs.allocations("replaced").getValue().get(0).getId();
        String evaluation = client.getAllocationsApi().stop(old).getValue().getEvalId();
        client.getEvaluationsApi().pollForCompletion(evaluation, timeout());
        assertEquals(
                1, client.getEvaluationsApi().allocations(evaluation).getValue().size());
        assertTrue(
                client.getAllocationsApi().list(old.substring(0, 8)).getValue().size() == 1);
        assertTrue(client.getEvaluationsApi()
                        .list(evaluation.substring(0, 8))
                        .getValue()
                        .size()
                == 1);
        assertEquals(
                List.of(old),
                client.getSearchApi()
                        .prefixSearch(old.substring(0, 8), "allocs")
                        .getValue()
                        .getMatches()
                        .get("allocs"));
    }

    public void readsAndChangesTheServers() throws Exception {
        assertEquals(List.of("east", "west"), client.getRegionsApi().list().getValue());
        String leader = client.getStatusApi().leader().getValue();
        assertEquals(List.of(leader), client.getStatusApi().peers().getValue());
        assertEquals(2, client.getAgentApi().members().getValue().getMembers().size());
        assertTrue(client.getAgentApi().health().getValue().getServer().getOk());
        assertNotNull(client.getAgentApi().self().getValue().getMember().getName());
        assertEquals(
                leader,
                client.getOperatorApi()
                        .raftGetConfiguration()
                        .getValue()
                        .getServers()
                        .get(0)
                        .getAddress());
        assertTrue(client.getOperatorApi()
                .updateSchedulerConfiguration(new SchedulerConfiguration().setSchedulerAlgorithm("spread"))
                .getValue()
                .getUpdated());
        assertEquals(
                "spread",
                client.getOperatorApi()
                        .getSchedulerConfiguration(null)
                        .getValue()
                        .getSchedulerConfig()
                        .getSchedulerAlgorithm());
        client.getSystemApi().garbageCollect();
        client.getSystemApi().reconcileSummaries();
    }

    public void setsTheRulesOfServersAndRemovesNoneThatIsNeeded() throws Exception {
        OperatorApi operator = client.getOperatorApi();
        AutopilotConfiguration first = operator.getAutopilotConfiguration().getValue();
        assertFalse(first.getCleanupDeadServers());
        first.setCleanupDeadServers(true).setLastContactThreshold("5s");
        assertTrue(operator.updateAutopilotConfiguration(first, null, first.getModifyIndex())
                .getValue());
        assertFalse(
                operator.updateAutopilotConfiguration(first, null, first.getModifyIndex())
                        .getValue(),
                "it was changed since");
        AutopilotConfiguration second = operator.getAutopilotConfiguration().getValue();
        assertTrue(second.getCleanupDeadServers());
        assertEquals("5s", second.getLastContactThreshold());
        ErrorResponseException unknown =
                assertThrows(ErrorResponseException.class, () -> operator.raftRemovePeerByAddress("127.0.0.1:1"));
        assertEquals(
                "address \"127.0.0.1:1\" was not found in the Raft configuration", unknown.getServerErrorMessage());
        String leader = client.getStatusApi().leader().getValue();
        ErrorResponseException needed =
                assertThrows(ErrorResponseException.class, () -> operator.raftRemovePeerByAddress(leader));
        assertTrue(needed.getServerErrorMessage().contains("is the only voter"), needed.getServerErrorMessage());
    }

    public void rollsOutOverRegionsThoughItKnowsNone() throws Exception {
        Job world = job("world", 0, 1);
        world.addUnmappedProperty(
                "Multiregion",
                Map.of(
                        "Strategy",
                        Map.of("MaxParallel", 1, "OnFailure", "fail_all"),
                        "Regions",
                        List.of(Map.of("Name", "east", "Count", 1), Map.of("Name", "west", "Count", 2))));
        jobs.register(world);
        Deployment ended = jobs.latestDeployment(
                        "world",
                        until(row ->
                                row != null && Set.of("successful", "failed").contains(row.getStatus())))
                .getValue();
        assertEquals("successful", ended.getStatus());
        assertEquals(true, ended.getUnmappedProperties().get("IsMultiregion"));
        assertEquals(2, new ArrayList<>(jobs.allocations("world").getValue()).size());
    }
}
