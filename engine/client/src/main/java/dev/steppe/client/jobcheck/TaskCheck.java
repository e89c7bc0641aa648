package dev.steppe.client.jobcheck;

import dev.steppe.client.DriverPolicies;
import dev.steppe.client.artifact.ArtifactDownload;
import dev.steppe.client.artifact.ArtifactFault;
import dev.steppe.client.disk.TaskDirectories;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.client.health.Endpoint;
import dev.steppe.client.health.HttpCheck;
import dev.steppe.client.jobcheck.JobCheck.Findings;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.client.setup.TaskEnvironment;
import dev.steppe.client.setup.TaskNetwork;
import dev.steppe.client.setup.TaskRules;
import dev.steppe.client.setup.TemplateFiles;
import dev.steppe.client.setup.TemplateVariables;
import dev.steppe.client.template.TemplateUses;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettings.Check;
import dev.steppe.jobspec.GroupSettings.Service;
import dev.steppe.jobspec.GroupSettings.Template;
import dev.steppe.jobspec.JobFinding;
import dev.steppe.jobspec.JobFinding.Severity;
import dev.steppe.jobspec.TaskIdentity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link JobCheck} that imagines an allocation of a group on an unknown node. Targets whose values come
 * from the node, the meta or the environment stay as they are written; expanding them could take any amount of memory.
 */
final class TaskCheck {
    private static final String TARGET = "${";
    private static final int DNS_LABEL_MAX_CHARS = 63;
    private static final TaskLaunch.Directories DIRECTORIES = new TaskDirectories(Path.of("/ALLOCATION")).of("TASK");
    private static final TaskLimits LIMITS = new TaskLimits(1, 1, List.of(0), 1 << 20, 2 << 20);
    private static final Node NODE = new Node(
            "${node.unique.id}",
            "${node.unique.name}",
            "${node.datacenter}",
            "${node.class}",
            new TreeMap<>(),
            new TreeMap<>(),
            new Resources(1, 1, 1));

    /** Attributes that Nomad's clients report, and Steppe's do not. */
    private static final List<String> UNKNOWN_ATTRIBUTES =
            List.of("attr.consul.", "attr.platform.", "attr.unique.consul.", "attr.unique.platform.");

    private static final Set<String> OTHER_KERNELS = Set.of("darwin", "freebsd", "windows");

    /** Drivers that exist only as plugins of Nomad, which clients cannot load. */
    private static final Set<String> NOMAD_PLUGINS = Set.of(
            "containerd-driver",
            "exec2",
            "firecracker-task-driver",
            "iis",
            "lxc",
            "nspawn",
            "pot",
            "rkt",
            "singularity",
            "virt",
            "win_iis");

    private final Job job;
    private final TaskGroup group;
    private final DriverPolicies nodes;
    private final List<TaskLaunch.Port> ports;
    private final TaskLaunch.Network network;
    private @Nullable TaskEnvironment variables; // built on demand: most tasks have no target
    /** The names that the tasks of the group set in their own environments, or get when they start. */
    private final Set<String> declared = new TreeSet<>();

    TaskCheck(Job job, TaskGroup group, DriverPolicies nodes) {
        this.nodes = nodes;
        this.job = job;
        this.group = group;
        ports = group.needs().network().ports().stream()
                .map(port -> new TaskLaunch.Port(port.label(), "127.0.0.1", 1, 1))
                .toList();
        group.tasks().forEach(task -> declared.addAll(task.env().keySet()));
        declared.add(TaskEnvironment.API_SOCKET);
        network = new TaskLaunch.Network(TaskNetwork.modeOf(group), null, "", "");
    }

    private TaskEnvironment variables() {
        if (variables != null) {
            return variables;
        }
        Task bare = group.tasks().get(0).withEnv(new TreeMap<>()).withMeta(new TreeMap<>());
        Job withoutMeta = job.withMeta(new TreeMap<>()).withGroups(List.of(group.withMeta(new TreeMap<>())));
        TaskEnvironment.Assignment allocation = new TaskEnvironment.Assignment(
                new AllocationId(1, 1), new Allocation.Slot(job.key(), group.name(), 0), withoutMeta, Held.NONE);
        NetworkStatus own = network.isHost() ? NetworkStatus.NONE : new NetworkStatus("eth0", "127.0.0.1", "");
        variables =
                new TaskEnvironment(allocation, bare, NODE, "${node.region}", DIRECTORIES, ports, own, LIMITS, false);
        return variables;
    }

    private String replaced(String text) {
        return text.contains(TARGET) ? variables().replaced(text) : text;
    }

    /** Without a brace, a config has neither a target nor an escaped one. */
    private static boolean hasBrace(Object value) {
        if (value instanceof Map<?, ?> map) {
            return hasBrace(map.keySet()) || hasBrace(map.values());
        } else if (value instanceof Collection<?> items) {
            for (Object item : items) {
                if (hasBrace(item)) {
                    return true;
                }
            }
        }
        return value instanceof String text && text.indexOf('{') >= 0;
    }

    /** @param driver null if it is not installed here */
    void task(Task task, GroupSettings.Task settings, @Nullable DriverValidator driver, Findings findings) {
        settings.identities().forEach(identity -> identity(identity, findings));
        for (TaskRules.Rule rule : TaskRules.of(group, settings, DIRECTORIES, this::replaced)) {
            apply(rule, findings);
        }
        if (task.driver().isEmpty()) {
            findings.add(Severity.UNSUPPORTED, "Driver", "is missing; name one such as docker or exec");
        } else if (driver != null) {
            config(task, settings, driver, findings);
        } else if (NOMAD_PLUGINS.contains(task.driver())) {
            findings.add(
                    Severity.IGNORED,
                    "Driver",
                    "is " + task.driver()
                            + ", a plugin of Nomad that clients cannot load; the task finds no node unless"
                            + " one has a plugin of Steppe with that name");
        }
        if (!task.driver().isEmpty() && !NOMAD_PLUGINS.contains(task.driver()) && nodes.lacks(task.driver())) {
            findings.add(
                    Severity.IGNORED,
                    "Driver",
                    "is " + task.driver() + ", which no node of this region offers; install or enable it on a client");
        }
        for (int i = 0; i < settings.artifacts().size(); i++) {
            scheme(
                    "Artifacts[" + i + "].GetterSource",
                    settings.artifacts().get(i).source(),
                    findings);
        }
        for (int i = 0; i < settings.templates().size(); i++) {
            template("Templates[" + i + "]", settings.templates().get(i), settings.vault() != null, findings);
        }
        services(settings.services(), true, findings);
        conditions(task.constraints(), new Preferences(task.affinities(), List.of()), findings);
        targets("Meta", task.meta(), findings);
        targets("Env", task.env(), findings);
        targets("Config", settings.config(), findings);
    }

    private void identity(TaskIdentity identity, Findings findings) {
        if (identity.variable().isEmpty()) {
            return;
        }
        declared.add(identity.variable());
        if (identity.ttlMs() > 0 && !identity.changeMode().equals("restart")) {
            findings.add(
                    Severity.IGNORED,
                    identity.name().equals(TaskIdentity.DEFAULT_NAME) ? "Identity" : "Identities",
                    "leaves an expired token in " + identity.variable() + " after its ttl; set change_mode to restart");
        }
    }

    private static void apply(TaskRules.Rule rule, Findings findings) {
        try {
            rule.check().run();
        } catch (ArtifactFault violation) {
            // On a node a target has a value, with which the address or checksum may well be right.
            if (!violation.value().contains(TARGET)) {
                findings.add(rule.severity(), rule.field(), ": " + violation.getMessage());
            }
        } catch (DriverFault violation) {
            findings.add(rule.severity(), rule.field(), ": " + violation.getMessage());
        }
    }

    /** A driver's fault has only a message, which quotes the value that the driver refuses. */
    private static boolean quotesTarget(DriverFault violation) {
        return String.valueOf(violation.getMessage()).contains(TARGET);
    }

    /** Refuses an address with targets if no value of theirs could make it one that clients fetch. */
    private void scheme(String field, String source, Findings findings) {
        String address = replaced(source);
        String known = address.substring(0, Math.max(0, address.indexOf(TARGET)));
        if (!ArtifactDownload.mayBeginWith(known)) {
            findings.add(
                    Severity.UNSUPPORTED, field, "cannot be fetched; clients know http://, https:// and git:: only");
        }
    }

    private void config(Task task, GroupSettings.Task settings, DriverValidator driver, Findings findings) {
        TaskNetwork ofTask = new TaskNetwork(network.mode(), settings, driver, Optional.empty());
        apply(new TaskRules.Rule("Driver", Severity.UNSUPPORTED, ofTask::check), findings);
        if (!network.isHost()
                && !driver.hasOwnFiles()
                && !settings.network().hostname().isEmpty()) {
            findings.add(
                    Severity.IGNORED,
                    "Driver",
                    "is " + driver.name()
                            + ", whose tasks have the node's name: network.hostname has no effect on them");
        }
        if (!driver.hasOwnDns() && !settings.dns().equals(GroupSettings.Dns.NONE)) {
            findings.add(
                    Severity.IGNORED,
                    "Driver",
                    "is " + driver.name() + ", whose tasks use the node's resolver: network.dns has no effect on them");
        }
        for (int i = 0; i < settings.mounts().size() && !driver.hasOwnFiles(); i++) {
            GroupSettings.Mount mount = settings.mounts().get(i);
            if (!mount.isPrivate()) {
                findings.add(
                        Severity.UNSUPPORTED,
                        "VolumeMounts[" + i + "].PropagationMode",
                        "is " + mount.propagation() + ", but the driver " + driver.name() + " knows only private");
            }
            if (!mount.selinuxLabel().isEmpty()) {
                findings.add(
                        Severity.IGNORED,
                        "VolumeMounts[" + i + "].SELinuxLabel",
                        "has no effect: only the volumes of containers are relabelled");
            }
        }
        try {
            TaskLaunch launch = launch(task, settings);
            driver.validate(launch).forEach(warning -> findings.add(Severity.IGNORED, "Config", ": " + warning));
            nodes.refusal(driver, launch)
                    .filter(refusal -> !quotesTarget(refusal))
                    .ifPresent(refusal -> findings.add(
                            Severity.IGNORED,
                            "Config",
                            "is allowed on no node of this region. The task will fail with: " + refusal.getMessage()));
        } catch (DriverFault violation) {
            if (quotesTarget(violation)) {
                findings.add(
                        Severity.IGNORED,
                        "Config",
                        "can only be checked on a node; as it is written, " + violation.getMessage());
            } else {
                findings.add(Severity.UNSUPPORTED, "Config", ": " + violation.getMessage());
            }
        }
    }

    private TaskLaunch launch(Task task, GroupSettings.Task settings) {
        return new TaskLaunch(
                "check",
                "check",
                task.name(),
                settings.user(),
                TaskOptions.of(
                        hasBrace(settings.config()) ? variables().replaced(settings.config()) : settings.config()),
                task.env(),
                DIRECTORIES,
                ports,
                List.of(),
                List.of(),
                LIMITS,
                TaskLaunch.Dns.NONE,
                Map.of(),
                network);
    }

    private void template(String field, Template template, boolean hasVault, Findings findings) {
        TemplateUses uses;
        try {
            uses = TemplateFiles.parsed(template, template.text()).uses();
        } catch (DriverFault reportedByItsRule) {
            return;
        }
        for (TemplateUses.Call read : TemplateVariables.reads(uses)) {
            TaskRules.Check readable = () -> TemplateVariables.path(job, read.argument());
            apply(
                    new TaskRules.Rule(field, read.isConditional() ? Severity.IGNORED : Severity.UNSUPPORTED, readable),
                    findings);
        }
        ConsulUses.template(field, uses, findings);
        if (!hasVault) {
            secretsWithoutToken(field, uses, findings);
        }
        SortedSet<String> targets = new TreeSet<>();
        uses.callsOf("env", "mustEnv").forEach(call -> targets.add(call.argument()));
        unknown(field, targets, findings);
        ConsulUses.text(field, template.text(), findings);
    }

    private static void secretsWithoutToken(String field, TemplateUses uses, Findings findings) {
        String[] functions = {"secret", "secrets", "pkiCert"};
        List<TemplateUses.Call> calls = uses.callsOf(functions);
        if (!calls.isEmpty() || Stream.of(functions).anyMatch(uses::computesArgumentOf)) {
            findings.add(
                    calls.stream().allMatch(TemplateUses.Call::isConditional) ? Severity.IGNORED : Severity.UNSUPPORTED,
                    field,
                    "reads from Vault, but the task has no token; add a vault block");
        }
    }

    /** @param hasTask whether a script check that names no task has one to run in */
    void services(List<Service> services, boolean hasTask, Findings findings) {
        for (int i = 0; i < services.size(); i++) {
            Service service = services.get(i);
            service("Services[" + i + "]", service, findings);
            for (int k = 0; k < service.checks().size(); k++) {
                check(
                        "Services[" + i + "].Checks[" + k + "]",
                        service,
                        service.checks().get(k),
                        hasTask,
                        findings);
            }
        }
    }

    private void service(String field, Service service, Findings findings) {
        ConsulUses.service(field, service, findings);
        if (!service.portLabel().isEmpty() && !isPort(service.portLabel())) {
            findings.add(
                    Severity.IGNORED,
                    field + ".PortLabel",
                    "names no port of the group, so the service is not registered; declare the port in network");
        }
        boolean isLabel = service.name().length() <= DNS_LABEL_MAX_CHARS
                && service.name().chars().allMatch(c -> c == '-' || (c < 128 && Character.isLetterOrDigit(c)));
        if (!isLabel && !service.name().contains(TARGET)) {
            findings.add(
                    Severity.IGNORED,
                    field + ".Name",
                    "cannot be used in DNS, and Nomad refuses it; write up to " + DNS_LABEL_MAX_CHARS
                            + " letters, digits and dashes");
        }
    }

    private boolean isPort(String label) {
        return label.contains(TARGET)
                || Endpoint.of(label, ports, Optional.empty(), "").isPresent();
    }

    private void check(String field, Service service, Check check, boolean hasTask, Findings findings) {
        if (check.kind().equals("script")) {
            boolean isKnown =
                    group.tasks().stream().anyMatch(task -> task.name().equals(check.task()));
            if (check.task().isEmpty() ? !hasTask : !isKnown) {
                findings.add(
                        Severity.INVALID,
                        field + ".TaskName",
                        "must name the task of the group in which the script runs");
            }
            if (check.command().get(0).isEmpty()) {
                findings.add(Severity.INVALID, field + ".Command", "is missing; name a program");
            }
            return;
        }
        String label = check.portLabel().isEmpty() ? service.portLabel() : check.portLabel();
        if (!isPort(label)) {
            findings.add(
                    Severity.UNSUPPORTED,
                    field + ".PortLabel",
                    "names no port of the group, so the check can never pass");
        }
        for (String header : check.request().headers().keySet()) {
            if (!HttpCheck.canSend(header)) {
                findings.add(
                        Severity.IGNORED, field + ".Header." + header, "has no effect: clients cannot set this header");
            }
        }
    }

    /** Warns of conditions on attributes or values that no client reports. */
    void conditions(List<Constraint> constraints, Preferences preferences, Findings findings) {
        if (constraints.isEmpty()
                && preferences.affinities().isEmpty()
                && preferences.spreads().isEmpty()) {
            return;
        }
        for (Constraint constraint : constraints) {
            if (constraint.left().equals("${attr.kernel.name}")
                    && constraint.operator() == Constraint.Operator.EQUAL
                    && OTHER_KERNELS.contains(constraint.right())) {
                findings.add(
                        Severity.IGNORED,
                        "Constraints",
                        "wants " + constraint.right() + ", but clients run only on Linux; no node will match");
            }
        }
        targets("Constraints", constraints.stream().map(Constraint::left).toList(), findings);
        targets(
                "Affinities",
                preferences.affinities().stream()
                        .map(affinity -> affinity.condition().left())
                        .toList(),
                findings);
        targets("Spreads", preferences.spreads().stream().map(Spread::attribute).toList(), findings);
    }

    /** Warns of what the texts within a map or list expect of a node, and no client provides. */
    void targets(String field, Object value, Findings findings) {
        StringJoiner texts = new StringJoiner("\n");
        addTexts(value, texts);
        String text = texts.toString();
        SortedSet<String> targets = new TreeSet<>();
        for (int start = text.indexOf(TARGET); start >= 0; ) {
            int end = text.indexOf('}', start);
            if (end < 0) {
                break;
            } else if (text.startsWith("$", start - 1)) { // escaped for a shell
                start = text.indexOf(TARGET, start + 1);
                continue;
            }
            targets.add(text.substring(start + TARGET.length(), end).strip());
            start = text.indexOf(TARGET, end);
        }
        unknown(field, targets, findings);
        ConsulUses.text(field, text, findings);
    }

    /** Whether {@link #targets} finds nothing in the values, whatever their job is. */
    static boolean isPlain(Map<String, String> values) {
        List<JobFinding> found = new ArrayList<>();
        Findings findings = new Findings(found::add, "", "");
        for (String text : values.values()) {
            ConsulUses.text("", text, findings);
            if (text.contains(TARGET) || !found.isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private static void addTexts(Object value, StringJoiner texts) {
        if (value instanceof Map<?, ?> map) {
            map.values().forEach(item -> addTexts(item, texts));
        } else if (value instanceof List<?> list) {
            list.forEach(item -> addTexts(item, texts));
        } else {
            texts.add(value.toString());
        }
    }

    private void unknown(String field, SortedSet<String> targets, Findings findings) {
        for (String target : targets) {
            if (ConsulUses.target(field, target, findings)) {
                continue;
            }
            // A colon begins a default, which a shell fills in.
            boolean isOfClient = target.startsWith("NOMAD_")
                    && !target.contains(":")
                    && !declared.contains(target)
                    && Stream.of("NOMAD_META_", "NOMAD_JOB_PARENT_ID").noneMatch(target::startsWith);
            if ((isOfClient && !variables().has(target))
                    || UNKNOWN_ATTRIBUTES.stream().anyMatch(target::startsWith)) {
                findings.add(Severity.IGNORED, field, "uses " + target + ", to which clients give no value");
            }
        }
    }
}
