package dev.steppe.client.setup;

import dev.steppe.client.artifact.ArtifactDownload;
import dev.steppe.client.artifact.ArtifactFault;
import dev.steppe.client.artifact.ArtifactRequest;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.SignalName;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettings.Artifact;
import dev.steppe.jobspec.GroupSettings.Mount;
import dev.steppe.jobspec.GroupSettings.Template;
import dev.steppe.jobspec.JobFinding.Severity;
import dev.steppe.jobspec.TaskIdentity;
import dev.steppe.jobspec.TaskVault;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The rules for a task that need neither a node nor a driver. A client applies them before it starts an allocation, and
 * a server before it accepts a job.
 */
public final class TaskRules {
    private TaskRules() {}

    /**
     * A rule for one field of a task.
     *
     * @param severity of its violation
     */
    public record Rule(String field, Severity severity, Check check) {}

    /** Throws if the rule is violated. Touches no file. */
    public interface Check {
        void run() throws DriverFault, ArtifactFault;
    }

    /** The rules for a task; {@code interpolation} replaces targets, with paths as the machine sees them. */
    public static List<Rule> of(
            TaskGroup group,
            GroupSettings.Task task,
            TaskLaunch.Directories directories,
            UnaryOperator<String> interpolation) {
        List<Rule> rules = new ArrayList<>();
        for (int i = 0; i < task.artifacts().size(); i++) {
            Artifact artifact = task.artifacts().get(i);
            rules.add(new Rule("Artifacts[" + i + "]", Severity.UNSUPPORTED, () -> {
                download(artifact, interpolation);
                confined(directories, interpolation.apply(artifact.destination()));
            }));
        }
        for (int i = 0; i < task.templates().size(); i++) {
            Template template = task.templates().get(i);
            String field = "Templates[" + i + "]";
            rules.add(new Rule(field, Severity.INVALID, () -> wellFormed(template)));
            rules.add(new Rule(field, Severity.UNSUPPORTED, () -> {
                confined(directories, interpolation.apply(template.destination()));
                if (template.sourcePath().isEmpty()) {
                    TemplateFiles.parsed(template, template.text());
                } else {
                    confined(directories, interpolation.apply(template.sourcePath()));
                }
            }));
        }
        for (int i = 0; i < task.mounts().size(); i++) {
            Mount mount = task.mounts().get(i);
            rules.add(new Rule("VolumeMounts[" + i + "].Volume", Severity.UNSUPPORTED, () -> volume(group, mount)));
        }
        for (TaskIdentity identity : task.identities()) {
            rules.add(new Rule("Identities", Severity.INVALID, () -> wellFormed(identity, directories, interpolation)));
        }
        if (!task.killSignal().isEmpty()) {
            rules.add(new Rule("KillSignal", Severity.INVALID, () -> SignalName.bare(task.killSignal())));
        }
        TaskVault vault = task.vault();
        if (vault != null && vault.changeMode().equals("signal")) {
            rules.add(new Rule("Vault.ChangeSignal", Severity.INVALID, () -> SignalName.bare(vault.changeSignal())));
        }
        if (!task.payloadFile().isEmpty()) {
            rules.add(new Rule(
                    "DispatchPayload.File", Severity.UNSUPPORTED, () -> payloadPath(directories, task.payloadFile())));
        }
        return rules;
    }

    /** Refuses a path whose name leads out of the task's directory. One with a target is judged when it is opened. */
    private static void confined(TaskLaunch.Directories directories, String path) throws DriverFault {
        try {
            if (!path.contains("${")) {
                TaskFiles.resolve(directories.task(), path);
            }
        } catch (EscapingPathException e) {
            throw DriverFault.lasting(e.getMessage() + "; name one in local/, secrets/ or alloc/, outside of its logs");
        }
    }

    /** Where the payload of a dispatched job is written, as a path for {@link TaskFiles}. */
    public static Path payloadPath(TaskLaunch.Directories directories, String file) throws DriverFault {
        try {
            Path path = TaskFiles.resolve(directories.task(), "local/" + file);
            if (file.startsWith("/") || !path.startsWith(TaskFiles.resolve(directories.task(), "local"))) {
                throw new EscapingPathException(file);
            }
            return path;
        } catch (EscapingPathException e) {
            throw DriverFault.lasting("the path \"" + file + "\" leads out of the task's directory local/");
        }
    }

    private static void wellFormed(Template template) throws DriverFault {
        if (template.destination().isEmpty()) {
            throw DriverFault.lasting("a template lacks DestPath, its destination; name a file in local/");
        }
        TemplateFiles.permissions(template);
        if (template.change().mode().equals("signal")) {
            SignalName.bare(template.change().signal());
        }
    }

    private static void wellFormed(
            TaskIdentity identity, TaskLaunch.Directories directories, UnaryOperator<String> interpolation)
            throws DriverFault {
        if (!identity.file().isEmpty()) {
            confined(directories, interpolation.apply(identity.file()));
        }
        if (identity.changeMode().equals("signal")) {
            SignalName.bare(identity.changeSignal());
        }
    }

    /** The download that an artifact describes, not yet begun. */
    public static ArtifactDownload download(Artifact artifact, UnaryOperator<String> interpolation)
            throws ArtifactFault {
        Map<String, String> options = new TreeMap<>();
        artifact.options().forEach((name, value) -> options.put(name, interpolation.apply(value)));
        Map<String, String> headers = new TreeMap<>();
        artifact.headers().forEach((name, value) -> headers.put(name, interpolation.apply(value)));
        return ArtifactDownload.of(new ArtifactRequest(
                interpolation.apply(artifact.source()),
                interpolation.apply(artifact.destination()),
                artifact.mode(),
                options,
                headers,
                artifact.isInsecure()));
    }

    /** The volume of the group that a task mounts. */
    public static VolumeAsk volume(TaskGroup group, Mount mount) throws DriverFault {
        return group.needs().volumes().stream()
                .filter(volume -> volume.name().equals(mount.volume()))
                .findFirst()
                .orElseThrow(() -> DriverFault.lasting("the task mounts the volume \"" + mount.volume()
                        + "\", which its group does not have; add it to the group"));
    }
}
