package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Lineage.PayloadRule;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Scaling;
import dev.steppe.model.volume.Volume;
import java.util.List;
import java.util.function.UnaryOperator;

/** Jobs, volumes and commands that several tests of apply need. */
final class FsmSamples {
    private FsmSamples() {}

    static Command.Submit submission(Job job) {
        return new Command.Submit(job, Command.ANY_INDEX, 7);
    }

    static Command.WriteKeyValues writes(Write... writes) {
        return new Command.WriteKeyValues(List.of(writes));
    }

    static Job batch(String id) {
        return job(id, 1, 100).withType(JobType.BATCH);
    }

    static Job periodic(String id, boolean prohibitsOverlap) {
        Lineage.Periodic rule = new Lineage.Periodic(true, List.of("0 * * * *"), prohibitsOverlap, "UTC");
        return batch(id).withLineage(new Lineage(rule, null, "", false));
    }

    /** A parameterized job that allows the meta key {@code note}. */
    static Job parameterized(String id, PayloadRule payload, String... requiredMeta) {
        Lineage.Parameterized rule = new Lineage.Parameterized(payload, List.of(requiredMeta), List.of("note"));
        return batch(id).withLineage(new Lineage(null, rule, "", false));
    }

    static Job withGroup(Job job, UnaryOperator<TaskGroup> change) {
        return job.withGroups(List.of(change.apply(FsmWorld.group(job))));
    }

    static Job withTask(Job job, UnaryOperator<Task> change) {
        return withGroup(
                job,
                group -> group.withTasks(
                        List.of(change.apply(FsmWorld.group(job).tasks().get(0)))));
    }

    static Job scalable(Job job, int min, int max) {
        GroupPolicies old = FsmWorld.group(job).policies();
        Scaling scaling = new Scaling(min, max, true);
        GroupPolicies policies = new GroupPolicies(old.reschedule(), old.migrate(), old.disconnect(), 0, scaling);
        return withGroup(job, group -> group.withPolicies(policies));
    }

    static Job mounting(Job job, VolumeAsk request) {
        return withGroup(
                job, group -> group.withNeeds(new GroupNeeds(NetworkAsk.NONE, List.of(request), false, false)));
    }

    /** The volume {@code data}. A host volume is on node {@code n1}. */
    static Volume volume(String namespace, Volume.Kind kind, Volume.Claim... claims) {
        return new Volume(
                namespace, "data", kind, "data", "n1", true, true, true, List.of(), List.of(), List.of(claims));
    }
}
