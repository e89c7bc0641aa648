package dev.steppe.jobspec;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a client reads of a group: the fields of the job file that the scheduler does not interpret, with their
 * defaults. Targets such as {@code ${attr.kernel.name}} are not replaced yet.
 *
 * @param shutdownDelayMs from the removal of the services to the stop of the tasks
 * @param services of the group, not of its tasks
 * @param tasks by name
 */
public record GroupSettings(long shutdownDelayMs, List<Service> services, SortedMap<String, Task> tasks) {
    /** Takes copies. */
    public GroupSettings {
        services = List.copyOf(services);
        tasks = Collections.unmodifiableSortedMap(new TreeMap<>(tasks));
    }

    /**
     * Settings of one task.
     *
     * @param config for the driver: texts, numbers, flags, lists and maps
     * @param user empty = the driver's default
     * @param killSignal empty = SIGTERM
     * @param shutdownDelayMs from the removal of its services to its stop
     * @param payloadFile where the payload of a dispatched job is written, below {@code local/}; empty = nowhere
     * @param network that of the group
     */
    public record Task(
            Map<String, Object> config,
            String user,
            String killSignal,
            long shutdownDelayMs,
            Restart restart,
            Logs logs,
            List<Artifact> artifacts,
            List<Template> templates,
            List<Service> services,
            List<Mount> mounts,
            List<TaskIdentity> identities,
            String payloadFile,
            Network network,
            @Nullable TaskVault vault) {
        /** Takes copies. */
        public Task {
            config = Collections.unmodifiableMap(new TreeMap<>(config));
            artifacts = List.copyOf(artifacts);
            templates = List.copyOf(templates);
            services = List.copyOf(services);
            mounts = List.copyOf(mounts);
            identities = List.copyOf(identities);
        }

        /** That of the group's network. */
        public Dns dns() {
            return network.dns();
        }
    }

    /**
     * What the scheduler does not read of a group's network.
     *
     * @param hostname of its containers; empty = the default
     * @param cniArgs for the plugins that connect it
     */
    public record Network(String hostname, Dns dns, SortedMap<String, String> cniArgs) {
        /** The settings of a group without a {@code network} block. */
        public static final Network NONE = new Network("", Dns.NONE, Collections.emptySortedMap());
    }

    /** The resolver of a group's tasks; an empty list leaves the default. */
    public record Dns(List<String> servers, List<String> searches, List<String> options) {
        /** The default resolver. */
        public static final Dns NONE = new Dns(List.of(), List.of(), List.of());

        /** Takes copies. */
        public Dns {
            servers = List.copyOf(servers);
            searches = List.copyOf(searches);
            options = List.copyOf(options);
        }
    }

    /**
     * A volume of the group that a task sees among its files.
     *
     * @param volume its name in the group
     * @param destination a path as the task sees it; a relative one begins in the task's directory
     * @param isReadOnly whether this task may not write it, even if others may
     * @param propagation {@code private}, {@code host-to-task} or {@code bidirectional}
     * @param selinuxLabel {@code z}, {@code Z} or empty
     */
    public record Mount(
            String volume, String destination, boolean isReadOnly, String propagation, String selinuxLabel) {
        /** Whether later mounts below it show only on the side that made them. */
        public boolean isPrivate() {
            return propagation.equals("private");
        }
    }

    /**
     * How often a task that ended is started again on its node.
     *
     * @param attempts restarts within one interval
     * @param isDelaying whether the task waits for the next interval when the attempts are used up, instead of failing
     */
    public record Restart(int attempts, long intervalMs, long delayMs, boolean isDelaying) {}

    /**
     * What is kept of a task's output.
     *
     * @param maxBytes of the standard output, and as much of the standard error; 0 = nothing is written
     * @param maxFiles over how many files of the same size each output is spread
     */
    public record Logs(long maxBytes, int maxFiles) {}

    /**
     * A file or archive that is downloaded before the task starts.
     *
     * @param mode {@code any}, {@code file} or {@code dir}
     * @param options such as {@code checksum} and {@code archive}
     * @param isInsecure whether any certificate of the server is accepted
     */
    public record Artifact(
            String source,
            String destination,
            String mode,
            SortedMap<String, String> options,
            SortedMap<String, String> headers,
            boolean isInsecure) {}

    /**
     * A file that is written before the task starts.
     *
     * @param sourcePath a file in the task's directory; empty = {@code text}
     * @param permissions octal
     * @param uid of the file; -1 = that of the task's directory
     * @param gid likewise
     * @param isEnvironment whether its lines also become environment variables
     * @param isOnce whether it is not written again when variables change
     * @param refusesMissingKeys whether reading an absent key of a map is a fault
     * @param change what follows when it is
     * @param settling how long changes of variables may settle before that
     */
    public record Template(
            String sourcePath,
            String text,
            String destination,
            String permissions,
            int uid,
            int gid,
            String leftDelimiter,
            String rightDelimiter,
            boolean isEnvironment,
            boolean isOnce,
            boolean refusesMissingKeys,
            Change change,
            Settling settling) {}

    /**
     * The {@code wait} of a template.
     *
     * @param minMs without another change
     * @param maxMs from the first change
     */
    public record Settling(long minMs, long maxMs) {
        /** Changes take effect at once. */
        public static final Settling NONE = new Settling(0, 0);
    }

    /**
     * What a running task learns when one of its templates has written another text.
     *
     * @param mode {@code restart}, {@code signal}, {@code script} or {@code noop}
     * @param signal for the mode {@code signal}
     * @param command for the mode {@code script}: a program in the task's surroundings, and its arguments
     * @param isVital whether the task fails with the script
     * @param splayMaxMs longest time before that, of which each task draws its own
     */
    public record Change(
            String mode, String signal, List<String> command, long timeoutMs, boolean isVital, long splayMaxMs) {
        /** Takes a copy. */
        public Change {
            command = List.copyOf(command);
        }
    }

    /**
     * Something that tasks offer on a port.
     *
     * @param name empty = the default name
     * @param portLabel or a number; empty = none
     * @param provider where it is registered: {@code nomad} or {@code consul}
     * @param task of a group's service, whose variables and address it has; empty = the first task
     * @param address that is registered instead of the one that {@code addressMode} selects; may be empty
     * @param canaryLabels replace {@code labels} while the allocation is a canary
     */
    public record Service(
            String name,
            String portLabel,
            String provider,
            String task,
            String address,
            AddressMode addressMode,
            Labels labels,
            Labels canaryLabels,
            List<Check> checks,
            ConsulOptions consul) {
        /** The provider that is the catalog of the region. */
        public static final String CATALOG = "nomad";

        /** Takes a copy. */
        public Service {
            checks = List.copyOf(checks);
        }
    }

    /** The tags and the meta of a service. */
    public record Labels(List<String> tags, SortedMap<String, String> meta) {
        /** Takes copies. */
        public Labels {
            tags = List.copyOf(tags);
            meta = Collections.unmodifiableSortedMap(new TreeMap<>(meta));
        }

        /** The same labels with {@code replacement} applied to each text. */
        public Labels replaced(UnaryOperator<String> replacement) {
            SortedMap<String, String> replaced = new TreeMap<>();
            meta.forEach((name, value) -> replaced.put(replacement.apply(name), replacement.apply(value)));
            return new Labels(tags.stream().map(replacement).toList(), replaced);
        }
    }

    /** Which address a service or check has. */
    public enum AddressMode {
        /**
         * The {@code address} of the service if it has one. Else as {@link #OWN} for the service of a task whose driver
         * advertises its address, and as {@link #HOST} for all others.
         */
        AUTO,
        /** The node's address and port. */
        HOST,
        /**
         * The address of the task's or the allocation's own network and the port within it; without one, the node's.
         */
        OWN,
        /** As {@link #OWN}, with the allocation's IPv6 address if it has one. */
        OWN_IPV6;

        /** Whether it selects the task's or the allocation's own network. */
        public boolean isOwn() {
            return this == OWN || this == OWN_IPV6;
        }
    }

    /**
     * A question whose response tells whether a service works.
     *
     * @param kind {@code tcp}, {@code http}, {@code grpc} or {@code script}
     * @param portLabel empty = the service's
     * @param task in which a script runs, and which {@code restart} concerns; empty = the only one, or all
     * @param request what an HTTP or gRPC check sends; the others ignore it
     * @param command a script check's program and its arguments
     * @param passesNeeded successes in a row until it counts as passed
     * @param failuresNeeded failures in a row until it counts as failed
     * @param effect what its failures do to a deployment
     * @param restart when its failures restart the task
     * @param initialStatus {@code passing}, {@code warning} or {@code critical} until its first result; may be empty
     */
    public record Check(
            String name,
            String kind,
            String portLabel,
            String task,
            Request request,
            List<String> command,
            long intervalMs,
            long timeoutMs,
            int passesNeeded,
            int failuresNeeded,
            Effect effect,
            CheckRestart restart,
            AddressMode addressMode,
            String initialStatus) {
        /** Takes a copy. */
        public Check {
            command = List.copyOf(command);
        }

        /** Whether it connects to the task's or the allocation's own address, and not to the node's. */
        public boolean isAtTask() {
            return addressMode.isOwn();
        }

        /** The same check with {@code replacement} applied to each text that may have targets. */
        public Check replaced(UnaryOperator<String> replacement) {
            return replaced(name, replacement);
        }

        /** The same under another name, which may have targets too. */
        public Check replaced(String newName, UnaryOperator<String> replacement) {
            return new Check(
                    replacement.apply(newName),
                    kind,
                    replacement.apply(portLabel),
                    task,
                    request.replaced(replacement),
                    command.stream().map(replacement).toList(),
                    intervalMs,
                    timeoutMs,
                    passesNeeded,
                    failuresNeeded,
                    effect,
                    restart,
                    addressMode,
                    initialStatus);
        }
    }

    /** What an allocation needs of a check to be healthy. The names are those of the job file. */
    public enum Effect {
        /** That it passes. */
        REQUIRE_HEALTHY,
        /** That it passes, or only warns. */
        IGNORE_WARNINGS,
        /** Nothing. */
        IGNORE
    }

    /**
     * When a check that fails restarts its task.
     *
     * @param limit failures in a row; 0 = never
     * @param graceMs from a start of the task, for which failures do not count
     * @param ignoresWarnings whether a warning counts as a success
     */
    public record CheckRestart(int limit, long graceMs, boolean ignoresWarnings) {}

    /**
     * An HTTP request, or a call of gRPC's health service.
     *
     * @param protocol {@code http} or {@code https}
     * @param path for gRPC the name of the service
     * @param isTrusting whether any certificate is accepted
     * @param serverName that the certificate must have; empty = the address
     */
    public record Request(
            String protocol,
            String method,
            String path,
            SortedMap<String, List<String>> headers,
            String body,
            boolean isTrusting,
            String serverName) {
        /** A request to a server whose certificate has its address. */
        public Request(
                String protocol,
                String method,
                String path,
                SortedMap<String, List<String>> headers,
                String body,
                boolean isTrusting) {
            this(protocol, method, path, headers, body, isTrusting, "");
        }

        private Request replaced(UnaryOperator<String> replacement) {
            SortedMap<String, List<String>> replaced = new TreeMap<>();
            headers.forEach((name, values) -> replaced.put(
                    replacement.apply(name), values.stream().map(replacement).toList()));
            return new Request(
                    replacement.apply(protocol),
                    replacement.apply(method),
                    replacement.apply(path),
                    replaced,
                    replacement.apply(body),
                    isTrusting,
                    replacement.apply(serverName));
        }
    }
}
