package dev.steppe.client.jobcheck;

import dev.steppe.client.DriverPolicies;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.client.network.NetworkOffer;
import dev.steppe.client.setup.TaskNetwork;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettingsReader;
import dev.steppe.jobspec.JobFinding;
import dev.steppe.jobspec.JobFinding.Severity;
import dev.steppe.jobspec.TaskAction;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Update;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Finds out before a job is submitted what clients would refuse or ignore in it, with the readers, rules and drivers
 * that they use themselves. Touches no file, and takes time in proportion to the job. Any thread.
 */
public final class JobCheck {
    /** Most findings of one severity that are reported. */
    public static final int FINDINGS_MAX = 100;

    private final SortedMap<String, DriverValidator> drivers = DriverValidator.installed();

    /** Knows the drivers on the class path. Tasks of other drivers are checked except for their config. */
    public JobCheck() {}

    /** The findings by group and task, up to {@link #FINDINGS_MAX} of each severity. */
    public List<JobFinding> findings(Job job) {
        return findings(job, DriverPolicies.UNKNOWN);
    }

    /** The same, with a warning for each task that none of these nodes would run. */
    public List<JobFinding> findings(Job job, DriverPolicies nodes) {
        List<JobFinding> findings = new ArrayList<>();
        Map<Severity, Integer> counts = new EnumMap<>(Severity.class);
        check(job, nodes, finding -> {
            if (counts.merge(finding.severity(), 1, Integer::sum) <= FINDINGS_MAX) {
                findings.add(finding);
            }
        });
        return findings;
    }

    private void check(Job job, DriverPolicies nodes, Consumer<JobFinding> findings) {
        GroupSettingsReader.inspect(job, findings);
        for (TaskGroup group : job.groups()) {
            GroupSettings settings = GroupSettingsReader.inspect(job.type(), group, findings);
            Findings ofGroup = new Findings(findings, group.name(), "");
            needs(group, ofGroup);
            network(group, settings.tasks().values().iterator().next().network(), ofGroup);
            unmappedPorts(group, settings, ofGroup);
            policies(job.type(), group, ofGroup);
            TaskCheck check = new TaskCheck(job, group, nodes);
            if (group.name().equals(job.groups().get(0).name())) {
                Findings ofJob = new Findings(findings, "", "");
                check.targets("Meta", job.meta(), ofJob);
                check.conditions(job.constraints(), job.preferences(), ofJob);
            }
            check.targets("Meta", group.meta(), ofGroup);
            check.conditions(group.constraints(), group.preferences(), ofGroup);
            check.services(settings.services(), group.tasks().size() == 1, ofGroup);
            for (Task task : group.tasks()) {
                Findings ofTask = new Findings(findings, group.name(), task.name());
                TaskAction.of(task, (field, message) -> ofTask.add(Severity.INVALID, field, message));
                check.task(
                        task,
                        Objects.requireNonNull(settings.tasks().get(task.name())),
                        drivers.get(task.driver()),
                        ofTask);
            }
        }
    }

    /** Adds findings about one job, group or task. */
    record Findings(Consumer<JobFinding> all, String group, String task) {
        void add(Severity severity, String field, String message) {
            all.accept(new JobFinding(severity, group, task, field, message));
        }
    }

    /** What the scheduler would look for among the nodes, and no client offers. */
    private static void needs(TaskGroup group, Findings findings) {
        for (VolumeAsk volume : group.needs().volumes()) {
            if (volume.kind() != VolumeAsk.Kind.HOST) {
                findings.add(
                        Severity.UNSUPPORTED,
                        "Volumes." + volume.name(),
                        "has the type csi, but clients run no CSI plugins; use a host volume");
            }
        }
    }

    /** Fields that only some modes of a network have. */
    private static void network(TaskGroup group, GroupSettings.Network network, Findings findings) {
        String mode = TaskNetwork.modeOf(group);
        boolean isHost = mode.equals(TaskLaunch.Network.HOST_MODE);
        if (isHost && !network.hostname().isEmpty()) {
            findings.add(Severity.IGNORED, "Networks[0].Hostname", "has no effect in the mode host");
        }
        if ((isHost || mode.equals(NetworkOffer.NONE)) && !network.cniArgs().isEmpty()) {
            findings.add(Severity.IGNORED, "Networks[0].CNI", "has no effect: no plugin runs in the mode " + mode);
            return;
        }
        network.cniArgs().forEach((name, value) -> {
            try {
                TaskNetwork.checkArgument(name, value);
            } catch (DriverFault violation) {
                findings.add(Severity.INVALID, "Networks[0].CNI.Args", ": " + violation.getMessage());
            }
        });
    }

    /** Warns of a {@code to} in a group whose tasks all run in the host's network. */
    private void unmappedPorts(TaskGroup group, GroupSettings settings, Findings findings) {
        for (NetworkAsk.Port port : group.needs().network().ports()) {
            if (port.to() > 0
                    && port.to() != port.staticPort()
                    && TaskNetwork.modeOf(group).equals(TaskLaunch.Network.HOST_MODE)
                    && group.tasks().stream().noneMatch(task -> mayMap(task, settings))) {
                findings.add(
                        Severity.IGNORED,
                        "Networks[0]",
                        "has the port \"" + port.label() + "\" with a to, which nothing maps: NOMAD_PORT_"
                                + port.label() + " is " + port.to()
                                + ", not the node's port; remove to, or set the mode bridge");
            }
        }
    }

    private boolean mayMap(Task task, GroupSettings settings) {
        DriverValidator driver = drivers.get(task.driver());
        GroupSettings.Task own = Objects.requireNonNull(settings.tasks().get(task.name()));
        try {
            return driver == null || driver.hasOwnNetwork(TaskOptions.of(own.config()));
        } catch (DriverFault reportedByTheDriver) {
            return true;
        }
    }

    /** Fields of the scheduler's own model that it stores, and that nothing acts on in full. */
    private static void policies(JobType type, TaskGroup group, Findings findings) {
        Update update = group.update();
        if (!type.runsToCompletion() && update.staggerMs() != Update.DEFAULT.staggerMs()) {
            findings.add(Severity.IGNORED, "Update.Stagger", "has no effect: min_healthy_time paces an update");
        }
    }
}
