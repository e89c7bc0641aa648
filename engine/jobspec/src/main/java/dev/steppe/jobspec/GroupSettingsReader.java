package dev.steppe.jobspec;

import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.GroupSettings.AddressMode;
import dev.steppe.jobspec.GroupSettings.Artifact;
import dev.steppe.jobspec.GroupSettings.Change;
import dev.steppe.jobspec.GroupSettings.Check;
import dev.steppe.jobspec.GroupSettings.CheckRestart;
import dev.steppe.jobspec.GroupSettings.Dns;
import dev.steppe.jobspec.GroupSettings.Effect;
import dev.steppe.jobspec.GroupSettings.Labels;
import dev.steppe.jobspec.GroupSettings.Logs;
import dev.steppe.jobspec.GroupSettings.Mount;
import dev.steppe.jobspec.GroupSettings.Network;
import dev.steppe.jobspec.GroupSettings.Request;
import dev.steppe.jobspec.GroupSettings.Restart;
import dev.steppe.jobspec.GroupSettings.Service;
import dev.steppe.jobspec.GroupSettings.Settling;
import dev.steppe.jobspec.GroupSettings.Template;
import dev.steppe.jobspec.JobBlocks.BlockType;
import dev.steppe.jobspec.JobFinding.Severity;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a client needs of a group from the fields that the scheduler has kept. Clients read these fields nowhere
 * else, so a field that is not requested here has no effect, and is reported as such.
 */
public final class GroupSettingsReader {
    private static final long MIB = 1 << 20;
    /** Most services, checks, templates and the like of a group and its tasks together. */
    private static final int BLOCKS_MAX = 10_000;

    private static final int LOG_FILES = 10;
    private static final int LOG_FILE_MB = 10;
    private static final long CHECK_INTERVAL_MIN_MS = 1_000;
    private static final long SPLAY_MS = 5_000;
    private static final long SCRIPT_TIMEOUT_MS = 5_000;
    static final CheckRestart NO_RESTART = new CheckRestart(0, 1_000, false);

    /** Fields of a task that need something which clients do not have, and what that is. */
    private static final Map<String, String> UNSUPPORTED_OF_TASK = new TreeMap<>(Map.of(
            "CSIPluginConfig", "CSI plugins",
            "Kind", "Consul Connect",
            "Schedule", "schedules of tasks",
            "Secrets", "secret providers"));

    private final String group;
    private final Consumer<JobFinding> findings;
    /** The task that is being read; empty while it is the group or the job. */
    private String task = "";

    private int blockCount;

    private GroupSettingsReader(String group, Consumer<JobFinding> findings) {
        this.group = group;
        this.findings = findings;
    }

    /** The settings of {@code group}. Adds a message to {@code problems} for each field that a client refuses. */
    public static GroupSettings read(JobType type, TaskGroup group, List<String> problems) {
        return inspect(type, group, finding -> {
            if (finding.severity() != Severity.IGNORED) {
                String owner = finding.task().isEmpty() ? "" : "task " + finding.task() + ": ";
                problems.add(owner + finding.field() + " " + finding.message());
            }
        });
    }

    /** The settings of {@code group}. Reports each field that a client refuses, or does not read. */
    public static GroupSettings inspect(JobType type, TaskGroup group, Consumer<JobFinding> findings) {
        return new GroupSettingsReader(group.name(), findings).group(type, group);
    }

    /** Reports each kept field of the job itself that a client does not read. */
    public static void inspect(Job job, Consumer<JobFinding> findings) {
        GroupSettingsReader reader = new GroupSettingsReader("", findings);
        ObjectReader fields = reader.fields(JobBlocks.JOB, job.opaque(), Opaque.NONE);
        fields.drop(DispatchedPayload.FIELD);
        reader.finish(fields);
    }

    private GroupSettings group(JobType type, TaskGroup group) {
        ObjectReader fields = fields(JobBlocks.GROUP, group.opaque(), group.loose());
        refuseOtherConsul(fields);
        Restart restart = restart(fields.part("RestartPolicy"), defaultRestart(type));
        long shutdownDelayMs = fields.timeMs("ShutdownDelay", 0);
        List<Service> services = services(fields);
        Network network = network(blocks(fields, "Networks"));
        // Opening the volumes names their unread fields in the findings, not the whole block.
        ObjectReader volumes = fields.part("Volumes");
        volumes.object().fields().keySet().forEach(volumes::part);
        fields.part("Scaling").drop("Policy", "Type"); // Autoscalers read them.
        finish(fields);
        TreeMap<String, GroupSettings.Task> tasks = new TreeMap<>();
        for (Task spec : group.tasks()) {
            task = spec.name();
            ObjectReader own = fields(JobBlocks.TASK, spec.opaque(), spec.loose());
            refuse(own, UNSUPPORTED_OF_TASK);
            refuseOtherConsul(own);
            own.part("Resources");
            own.drop(TaskAction.FIELD); // Read when an action is run: a malformed one must not fail the task.
            tasks.put(task, task(own, restart(own.part("RestartPolicy"), restart), network));
            finish(own);
        }
        return new GroupSettings(shutdownDelayMs, services, tasks);
    }

    /** The kept fields of a job, group or task that differ from their defaults. */
    private ObjectReader fields(BlockType type, Opaque destructive, Opaque inPlace) {
        Map<String, Json> fields = Map.of();
        try {
            fields = CanonicalFields.MEANING.of(type, KeptFields.together(destructive, inPlace, Set.of()));
        } catch (OperatingFault e) {
            add(Severity.INVALID, "the fields for clients", "cannot be read: " + e.getMessage());
        }
        return new ObjectReader(new Json.Obj(fields, Json.Place.START), "", Problems.forgiving());
    }

    /** A list of blocks; none once the group has too many. */
    private List<ObjectReader> blocks(ObjectReader owner, String name) {
        int count = owner.take(name) instanceof Json.Arr list ? list.items().size() : 0;
        if (blockCount + count > BLOCKS_MAX) {
            owner.problem(name, "has " + count + " blocks; a group and its tasks may have " + BLOCKS_MAX + " in all");
            return List.of();
        }
        blockCount += count;
        return owner.objects(name);
    }

    /** Reports the malformed fields of a job, group or task, and those that nothing has read. */
    private void finish(ObjectReader owner) {
        owner.problems().found().forEach(problem -> add(Severity.INVALID, problem.field(), problem.violation()));
        owner.unread()
                .forEach(field -> add(Severity.IGNORED, field, "has no effect: neither servers nor clients read it"));
    }

    private void add(Severity severity, String field, String message) {
        findings.accept(new JobFinding(severity, group, task, field, message));
    }

    private void unsupported(ObjectReader owner, String name, String message) {
        owner.drop(name);
        add(Severity.UNSUPPORTED, owner.pathOf(name), message);
    }

    /** Only the first network counts, as for the scheduler. */
    private static Network network(List<ObjectReader> networks) {
        if (networks.isEmpty()) {
            return Network.NONE;
        }
        ObjectReader network = networks.get(0);
        ObjectReader dns = network.part("DNS");
        return new Network(
                network.text("Hostname", ""),
                new Dns(
                        dns.texts("Servers", List.of()),
                        dns.texts("Searches", List.of()),
                        dns.texts("Options", List.of())),
                network.part("CNI").textMap("Args"));
    }

    private GroupSettings.Task task(ObjectReader task, Restart restart, Network network) {
        ObjectReader logs = task.part("LogConfig");
        boolean isDisabled = logs.flag("Disabled", false);
        int maxFiles = isDisabled ? 1 : logLimit(logs, "MaxFiles", LOG_FILES);
        long logMaxBytes = isDisabled ? 0 : MIB * maxFiles * logLimit(logs, "MaxFileSizeMB", LOG_FILE_MB);
        Json config = task.take("Config");
        return new GroupSettings.Task(
                config instanceof Json.Obj object ? values(object) : Map.of(),
                task.text("User", ""),
                task.text("KillSignal", ""),
                task.timeMs("ShutdownDelay", 0),
                restart,
                new Logs(logMaxBytes, maxFiles),
                each(blocks(task, "Artifacts"), GroupSettingsReader::artifact),
                each(blocks(task, "Templates"), GroupSettingsReader::template),
                services(task),
                each(blocks(task, "VolumeMounts"), this::mount),
                TaskIdentity.read(task, blocks(task, "Identities")),
                task.part("DispatchPayload").text("File", ""),
                network,
                TaskVault.read(task, (field, message) -> add(Severity.IGNORED, field, message)));
    }

    private static <T> List<T> each(List<ObjectReader> blocks, Function<ObjectReader, T> reader) {
        return blocks.isEmpty() ? List.of() : blocks.stream().map(reader).toList();
    }

    private Mount mount(ObjectReader mount) {
        String propagation = mount.keyword("PropagationMode", "private");
        if (!List.of("private", "host-to-task", "bidirectional").contains(propagation)) {
            unsupported(
                    mount,
                    "PropagationMode",
                    "is " + JsonText.printable(propagation) + "; use private, host-to-task or bidirectional");
        }
        String label = mount.text("SELinuxLabel", "");
        if (!List.of("", "z", "Z").contains(label)) {
            unsupported(mount, "SELinuxLabel", "is " + JsonText.printable(label) + "; use z or Z");
        }
        String destination = mount.text("Destination", "");
        if (destination.isEmpty()) {
            mount.problem("Destination", "is missing; name a path such as /data");
        }
        return new Mount(mount.text("Volume", ""), destination, mount.flag("ReadOnly", false), propagation, label);
    }

    private void refuse(ObjectReader owner, Map<String, String> unsupported) {
        unsupported.forEach((name, needed) -> {
            if (owner.has(name)) {
                unsupported(owner, name, "needs " + needed + ", which clients do not have; remove it");
            }
        });
    }

    /** A client has one Consul, without the namespaces and partitions of Consul Enterprise. */
    private void refuseOtherConsul(ObjectReader owner) {
        ObjectReader consul = owner.part("Consul");
        for (String name : List.of("Cluster", "Namespace", "Partition")) {
            if (!List.of("", "default").contains(consul.text(name, ""))) {
                unsupported(consul, name, "is not default, which is the only one that clients use; remove it");
            }
        }
    }

    static Restart defaultRestart(JobType type) {
        boolean isBatch = type == JobType.BATCH || type == JobType.SYSBATCH;
        return isBatch ? new Restart(3, 24 * 3_600_000L, 15_000, false) : new Restart(2, 30 * 60_000L, 15_000, false);
    }

    private static Restart restart(ObjectReader policy, Restart whenAbsent) {
        String mode = policy.keyword("Mode", whenAbsent.isDelaying() ? "delay" : "fail");
        if (!mode.equals("delay") && !mode.equals("fail")) {
            policy.problem("Mode", "is " + JsonText.printable(mode) + "; write delay or fail");
        }
        return new Restart(
                policy.count("Attempts", whenAbsent.attempts()),
                policy.timeMs("Interval", whenAbsent.intervalMs()),
                policy.timeMs("Delay", whenAbsent.delayMs()),
                mode.equals("delay"));
    }

    private static Artifact artifact(ObjectReader artifact) {
        artifact.flag("Chown", false); // An artifact always belongs to the task's user.
        return new Artifact(
                artifact.text("GetterSource", ""),
                artifact.text("RelativeDest", "local/"),
                artifact.keyword("GetterMode", "any"),
                artifact.textMap("GetterOptions"),
                artifact.textMap("GetterHeaders"),
                artifact.flag("GetterInsecure", false));
    }

    private static Template template(ObjectReader template) {
        return new Template(
                template.text("SourcePath", ""),
                template.text("EmbeddedTmpl", ""),
                template.text("DestPath", ""),
                template.text("Perms", "0644"),
                template.integer("Uid", -1, -1),
                template.integer("Gid", -1, -1),
                template.text("LeftDelim", "{{"),
                template.text("RightDelim", "}}"),
                template.flag("Envvars", false),
                template.flag("Once", false),
                template.flag("ErrMissingKey", false),
                change(template),
                settling(template.part("Wait")));
    }

    private static Settling settling(ObjectReader wait) {
        long minMs = wait.timeMs("Min", 0);
        long maxMs = wait.timeMs("Max", 0);
        return new Settling(minMs, maxMs == 0 ? 4 * minMs : maxMs);
    }

    private static Change change(ObjectReader template) {
        String mode = template.keyword("ChangeMode", "restart");
        String signal = template.text("ChangeSignal", mode.equals("signal") ? "SIGHUP" : "");
        ObjectReader script = template.part("ChangeScript");
        List<String> command = new ArrayList<>(List.of(script.text("Command", "")));
        command.addAll(script.texts("Args", List.of()));
        if (!List.of("restart", "signal", "script", "noop").contains(mode)) {
            template.problem(
                    "ChangeMode", "is " + JsonText.printable(mode) + "; write restart, signal, script or noop");
        } else if (mode.equals("script") && command.get(0).isEmpty()) {
            script.problem("Command", "is missing; name a program");
        }
        return new Change(
                mode,
                signal,
                command,
                Math.max(1, script.timeMs("Timeout", SCRIPT_TIMEOUT_MS)),
                script.flag("FailOnError", false),
                template.timeMs("Splay", SPLAY_MS));
    }

    private List<Service> services(ObjectReader owner) {
        List<Service> services = new ArrayList<>();
        for (ObjectReader service : blocks(owner, "Services")) {
            if (service.has("Connect")) {
                unsupported(
                        service,
                        "Connect",
                        "needs Consul Connect, which clients do not have; remove it, and give the"
                                + " service a port of the group");
            }
            String provider = service.keyword("Provider", "consul");
            if (!provider.equals(Service.CATALOG) && !provider.equals("consul")) {
                add(
                        Severity.IGNORED,
                        service.pathOf("Provider"),
                        "is " + JsonText.printable(provider)
                                + ", so the service is not registered; write consul or nomad");
            }
            // Servers show the namespace of the job for their own catalog, and else the only one of Consul.
            if (provider.equals(Service.CATALOG)
                    || (service.object().field("Namespace") instanceof Json.Text namespace
                            && namespace.value().equals("default"))) {
                service.drop("Namespace");
            }
            services.add(service(service, provider));
        }
        return services;
    }

    private Service service(ObjectReader service, String provider) {
        Labels labels = new Labels(service.texts("Tags", List.of()), service.textMap("Meta"));
        SortedMap<String, String> canaryMeta = service.textMap("CanaryMeta");
        List<ObjectReader> checks = blocks(service, "Checks");
        return new Service(
                service.text("Name", ""),
                service.text("PortLabel", ""),
                provider,
                service.text("TaskName", ""),
                service.text("Address", ""),
                addressMode(service),
                labels,
                new Labels(
                        service.texts("CanaryTags", labels.tags()), canaryMeta.isEmpty() ? labels.meta() : canaryMeta),
                checks(service, checks),
                provider.equals("consul") ? ConsulOptions.read(service, checks) : ConsulOptions.DEFAULT);
    }

    /** What a service says for those of its checks that do not. */
    private record CheckDefaults(String name, String task, Effect effect, CheckRestart restart) {}

    private List<Check> checks(ObjectReader service, List<ObjectReader> checks) {
        if (checks.isEmpty()) {
            return List.of();
        }
        CheckDefaults defaults = new CheckDefaults(
                ServiceNames.defaultCheck(service.text("Name", "")),
                service.text("TaskName", ""),
                service.word("OnUpdate", Effect.class, Effect.REQUIRE_HEALTHY),
                restart(service.part("CheckRestart"), NO_RESTART));
        return checks.stream().map(check -> check(check, defaults)).toList();
    }

    private Check check(ObjectReader check, CheckDefaults defaults) {
        String kind = check.keyword("Type", "");
        if (!List.of("tcp", "http", "grpc", "script").contains(kind)) {
            check.problem(
                    "Type",
                    "is " + (kind.isEmpty() ? "missing" : JsonText.printable(kind))
                            + "; clients know tcp, http, grpc and script");
        }
        List<String> command = new ArrayList<>(List.of(check.text("Command", "")));
        command.addAll(check.texts("Args", List.of()));
        return new Check(
                check.text("Name", defaults.name()),
                kind,
                check.text("PortLabel", ""),
                check.text("TaskName", defaults.task()),
                request(check, kind.equals("grpc")),
                command,
                Math.max(CHECK_INTERVAL_MIN_MS, check.timeMs("Interval", 10_000)),
                Math.max(1, check.timeMs("Timeout", 2_000)),
                Math.max(1, check.count("SuccessBeforePassing", 1)),
                Math.max(1, check.count("FailuresBeforeCritical", 1)),
                check.word("OnUpdate", Effect.class, defaults.effect()),
                restart(check.part("CheckRestart"), defaults.restart()),
                addressMode(check),
                initialStatus(check));
    }

    private static Request request(ObjectReader check, boolean isGrpc) {
        TreeMap<String, List<String>> headers = new TreeMap<>();
        boolean isTrusting = check.flag("TLSSkipVerify", false);
        String serverName = check.text("TLSServerName", "");
        if (isGrpc) {
            String protocol = check.flag("GRPCUseTLS", false) ? "https" : "http";
            return new Request(protocol, "POST", check.text("GRPCService", ""), headers, "", isTrusting, serverName);
        }
        ObjectReader header = check.part("Header");
        header.object().fields().keySet().forEach(name -> headers.put(name, header.texts(name, List.of())));
        return new Request(
                check.text("Protocol", "http"),
                check.text("Method", "GET"),
                check.text("Path", "/"),
                headers,
                check.text("Body", ""),
                isTrusting,
                serverName);
    }

    private AddressMode addressMode(ObjectReader owner) {
        String mode = owner.keyword("AddressMode", "auto");
        if (!List.of("auto", "host", "driver", "alloc", "alloc_ipv6").contains(mode)) {
            add(
                    Severity.IGNORED,
                    owner.pathOf("AddressMode"),
                    "is " + JsonText.printable(mode) + " and has no effect; write host, driver or alloc");
        }
        return switch (mode) {
            case "host" -> AddressMode.HOST;
            case "driver", "alloc" -> AddressMode.OWN;
            case "alloc_ipv6" -> AddressMode.OWN_IPV6;
            default -> AddressMode.AUTO;
        };
    }

    private String initialStatus(ObjectReader check) {
        String status = check.keyword("InitialStatus", "");
        if (List.of("", "passing", "warning", "critical").contains(status)) {
            return status;
        }
        add(
                Severity.IGNORED,
                check.pathOf("InitialStatus"),
                "is " + JsonText.printable(status) + " and has no effect; write passing, warning or critical");
        return "";
    }

    private static CheckRestart restart(ObjectReader restart, CheckRestart whenAbsent) {
        return new CheckRestart(
                restart.count("Limit", whenAbsent.limit()),
                restart.timeMs("Grace", whenAbsent.graceMs()),
                restart.flag("IgnoreWarnings", whenAbsent.ignoresWarnings()));
    }

    private int logLimit(ObjectReader logs, String name, int whenAbsent) {
        int limit = logs.count(name, whenAbsent);
        if (limit == 0) {
            add(
                    Severity.IGNORED,
                    logs.pathOf(name),
                    "is 0, so clients take " + whenAbsent + "; to keep no output, disable the logs");
        }
        return limit == 0 ? whenAbsent : limit;
    }

    private static Map<String, Object> values(Json.Obj object) {
        SortedMap<String, Object> values = new TreeMap<>();
        object.fields().forEach((name, value) -> {
            Object plain = value(value);
            if (plain != null) {
                values.put(name, plain);
            }
        });
        return values;
    }

    private static @Nullable Object value(Json value) {
        return switch (value) {
            case Json.Obj object -> values(object);
            case Json.Arr list -> {
                List<Object> values = new ArrayList<>();
                for (Json item : list.items()) {
                    Object plain = value(item);
                    if (plain != null) {
                        values.add(plain);
                    }
                }
                yield values;
            }
            case Json.Text text -> text.value();
            case Json.Num number -> new BigDecimal(number.digits());
            case Json.Bool flag -> flag.value();
            case null, default -> null;
        };
    }
}
