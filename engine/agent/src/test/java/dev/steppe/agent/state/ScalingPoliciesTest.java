package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.api.EntryTimes;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.object.ApiScalingPolicy;
import dev.steppe.agent.state.RegionState.Changes;
import dev.steppe.command.Command;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ScalingPoliciesTest {
    private final StateStore store = new StateStore();
    private final ScalingPolicies policies = new ScalingPolicies();
    private long index;

    private void put(String id) {
        String document = """
                {"ID": "%s", "TaskGroups": [{"Name": "g", "Scaling": {"Min": 1, "Max": 3},
                 "Tasks": [{"Name": "t", "Driver": "exec"}]}]}""".formatted(id);
        Job job = ((JobReading.Accepted) JobDocumentReader.read(document.getBytes(StandardCharsets.UTF_8))).job();
        long at = index + 1;
        store.tx().putJob(new JobVersion(job, 0, 0, 0, false, false, 0, new JobVersion.Indexes(at, at, at, 0)));
    }

    private RegionState commit() {
        store.commit(++index, index);
        RegionRows rows = new RegionRows("global", store.view(), new PublicIds("global"), new EntryTimes());
        return new RegionState(rows, new Changes(store.view().tableIndexes(), index));
    }

    private List<String> jobs(RegionState state) {
        return policies.all(state).stream()
                .map(ApiScalingPolicy::target)
                .map(ApiScalingPolicy.Target::job)
                .sorted()
                .toList();
    }

    @Test
    void aServerThatStartsAfterManyVersionsKnowsWhenThePolicyAppearedAndChanged() {
        EngineFsm fsm = new EngineFsm(store, view -> {});
        for (int entry = 1; entry <= 20; entry++) {
            String scaling = entry < 3 ? "null" : "{\"Min\": 1, \"Max\": " + (entry < 5 ? 30 : 40) + "}";
            String document = """
                    {"ID": "a", "TaskGroups": [{"Name": "g", "Count": %d, "Scaling": %s,
                     "Tasks": [{"Name": "t", "Driver": "exec"}]}]}""".formatted(entry, scaling);
            Job job = ((JobReading.Accepted) JobDocumentReader.read(document.getBytes(StandardCharsets.UTF_8))).job();
            fsm.apply(new EntryPosition().at(entry, 1, entry), new Command.Submit(job, Command.ANY_INDEX, 1));
            RegionState state = commit();
            policies.onState(state);
            assertEquals(policies.all(state), new ScalingPolicies().all(state));
        }
        var indexes = new ScalingPolicies().all(commit()).get(0).indexes();
        assertEquals(List.of(3L, 5L), List.of(indexes.createIndex(), indexes.modifyIndex()));
    }

    @Test
    void visitsNoJobBeforeTheFirstReadAndOnlyChangedJobsAfterIt() {
        List.of("a", "b", "c").forEach(this::put);
        RegionState first = commit();
        policies.onState(first);
        assertEquals(0, policies.visitedCount());
        assertEquals(List.of("a", "b", "c"), jobs(first));

        put("d");
        RegionState second = commit();
        policies.onState(second);
        assertEquals(List.of("a", "b", "c", "d"), jobs(second));
        assertEquals(3 + 1, policies.visitedCount());
    }

    @Test
    void catchesUpWithViewsThatTheFeedSkipped() {
        List.of("a", "b").forEach(this::put);
        assertEquals(1, policies.changeIndex(commit()));
        store.tx().purgeJob(JobKey.of("a"));
        commit();
        put("c");
        RegionState third = commit();
        policies.onState(third);
        assertEquals(List.of("b", "c"), jobs(third));
        assertEquals(3, policies.changeIndex(third));
    }
}
