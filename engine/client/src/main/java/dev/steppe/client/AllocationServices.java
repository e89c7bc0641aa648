package dev.steppe.client;

import dev.steppe.client.AllocationProgress.ServiceProgress;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.health.Endpoint;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.ResolvedCheck;
import dev.steppe.client.provider.ServiceInstance;
import dev.steppe.client.provider.ServiceInstance.CheckState;
import dev.steppe.client.provider.ServiceInstance.Health;
import dev.steppe.client.provider.Workload;
import dev.steppe.jobspec.ConsulOptions;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettings.Check;
import dev.steppe.jobspec.GroupSettings.Labels;
import dev.steppe.jobspec.GroupSettings.Service;
import dev.steppe.model.job.need.TaskLife.Phase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the state of an allocation which of its services are registered, and passes them to their providers. A
 * service of the group is registered from the start of the allocation until its end begins, and a service of a task
 * while the task runs and is not being stopped. Both therefore leave before their {@code shutdown_delay}. Owned by the
 * client's thread.
 */
final class AllocationServices {
    private static final String EVENT = "Service Not Registered";
    /** From best to worst. */
    private static final List<Health> SEVERITIES =
            List.of(Health.PASSING, Health.WARNING, Health.PENDING, Health.CRITICAL);

    private final ClientParts parts;
    private final GroupTasks tasks;
    private final ServiceAddresses addresses;
    /** What each provider was told last. */
    private final SortedMap<String, Publication> published = new TreeMap<>();

    private final Runnable changed;

    private AssignedAllocation allocation;
    private boolean hasGroupDelay;
    private List<Entry> entries = List.of();
    /** What was registered last, perhaps by an earlier client. */
    private SortedMap<String, ServiceProgress> known;

    private SortedMap<String, List<ServiceInstance>> current = Collections.emptySortedMap();
    private List<Registration> registrations = List.of();

    /** Why the latest {@link #refresh} has left out a service; empty if it has not. */
    private String omission = "";

    private static final class Publication {
        private final List<ServiceInstance> instances;
        /** Why an instance is not registered; empty if all are. */
        private String problem;

        Publication(List<ServiceInstance> instances, String problem) {
            this.instances = instances;
            this.problem = problem;
        }

        boolean isLike(List<ServiceInstance> others) {
            return withoutResults(instances).equals(withoutResults(others));
        }

        private static List<ServiceInstance> withoutResults(List<ServiceInstance> instances) {
            return instances.stream().map(ServiceInstance::withoutResults).toList();
        }
    }

    private static final class Entry {
        private final ServiceDeclaration declaration;
        private @Nullable Resolved resolved;
        private boolean isProblemRecorded;

        Entry(ServiceDeclaration declaration) {
            this.declaration = declaration;
        }

        Service service() {
            return declaration.service();
        }

        boolean isOfGroup() {
            return declaration.owner().isEmpty();
        }

        /** The task whose variables and address the service has; may be empty. */
        String task() {
            return isOfGroup() ? service().task() : declaration.owner();
        }
    }

    /** A service with the values of its targets; {@code labels} are those of now, which a promotion replaces. */
    private record Resolved(
            String name,
            ServiceAddresses.Declared address,
            Labels labels,
            Labels promotedLabels,
            ConsulOptions consul,
            List<Check> checks,
            SortedMap<String, String> variables) {}

    /**
     * @param earlier what an earlier client did; null if none
     * @param changed called when a provider has accepted or refused the services
     */
    AllocationServices(
            ClientParts parts,
            AssignedAllocation allocation,
            GroupSettings settings,
            GroupTasks tasks,
            @Nullable AllocationProgress earlier,
            Runnable changed) {
        this.parts = parts;
        this.changed = changed;
        this.allocation = allocation;
        this.tasks = tasks;
        addresses = new ServiceAddresses(parts, tasks);
        SortedMap<String, ServiceProgress> stored = earlier == null ? null : earlier.services();
        known = stored == null ? Collections.emptySortedMap() : stored;
        update(allocation, settings);
    }

    /** Takes another version of the job, or the promotion of a canary. {@link #refresh} follows. */
    void update(AssignedAllocation newer, GroupSettings settings) {
        allocation = newer;
        hasGroupDelay = settings.shutdownDelayMs() > 0;
        entries = ServiceDeclaration.allOf(settings).stream().map(Entry::new).toList();
    }

    /** The services for the catalog of the region, which travel with the states of the tasks. */
    List<Registration> registrations() {
        return registrations;
    }

    /** For people, why a service that is due is not registered; empty if all are. As of the latest {@link #publish}. */
    String problem() {
        return Stream.concat(Stream.of(omission), published.values().stream().map(told -> told.problem))
                .filter(problem -> !problem.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** See {@link ServiceChecks.Targets}. A check goes on while its service is not registered. */
    ServiceChecks.@Nullable Target target(ServiceDeclaration declaration, int ordinal) throws DriverFault {
        Entry entry = entries.stream()
                .filter(candidate -> candidate.declaration.equals(declaration))
                .findFirst()
                .orElseThrow();
        Resolved service = resolved(entry);
        return addresses.isPending(service.checks().get(ordinal), service.address())
                ? null
                : new ServiceChecks.Target(service.name(), check(service, ordinal));
    }

    private ResolvedCheck check(Resolved service, int ordinal) {
        Check check = service.checks().get(ordinal);
        Endpoint endpoint = addresses.ofCheck(check, service.address());
        return new ResolvedCheck(check, endpoint.address(), endpoint.port());
    }

    SortedMap<String, ServiceProgress> progress() {
        return known;
    }

    /**
     * Compares the services with the state of the tasks.
     *
     * @param isGroupActive whether the allocation has begun, and its end has not
     */
    void refresh(boolean isGroupActive, ServiceChecks checks) {
        omission = "";
        if (entries.isEmpty() && current.isEmpty()) {
            return;
        }
        SortedMap<String, List<ServiceInstance>> byProvider = new TreeMap<>();
        current.keySet().forEach(provider -> byProvider.put(provider, new ArrayList<>()));
        SortedMap<String, ServiceProgress> progress = new TreeMap<>();
        List<Registration> forCatalog = new ArrayList<>();
        Set<String> ids = new HashSet<>(); // look-up only
        int freeBytes = StoredRegistrations.MAX_BYTES;
        for (Entry entry : entries) {
            List<ServiceInstance> instances =
                    byProvider.computeIfAbsent(entry.service().provider(), _ -> new ArrayList<>());
            boolean isActive = entry.isOfGroup() ? isGroupActive : isUp(tasks.scope(entry.task()));
            entry.resolved = isActive ? entry.resolved : null; // The next run may have other variables.
            ServiceInstance instance = isActive ? instance(entry, checks, ids) : null;
            if (instance == null) {
                if (isActive) {
                    omit(entry, "its address is not known yet");
                }
                continue;
            }
            instances.add(instance);
            progress.put(instance.id(), progress(instance, Objects.requireNonNull(entry.resolved)));
            if (entry.service().provider().equals(Service.CATALOG)) {
                Registration registration = registration(entry, instance);
                int sizeBytes = StoredRegistrations.sizeBytes(registration.withoutPromoted());
                if (sizeBytes <= freeBytes) {
                    freeBytes -= sizeBytes;
                    forCatalog.add(registration);
                } else {
                    recordProblem(
                            entry,
                            "an allocation may register " + StoredRegistrations.MAX_BYTES
                                    + " bytes; shorten the tags and meta");
                }
            }
        }
        known = progress;
        // Without room for both, the labels of a promotion follow with the client's next report.
        boolean fits =
                forCatalog.stream().mapToInt(StoredRegistrations::sizeBytes).sum() <= StoredRegistrations.MAX_BYTES;
        registrations = fits
                ? forCatalog
                : forCatalog.stream().map(Registration::withoutPromoted).toList();
        current = byProvider;
    }

    /**
     * Tells the providers what has changed. The first call reaches every provider of the group, also with an empty
     * list, which removes what an earlier client has left.
     */
    void publish() {
        current.forEach(this::register);
    }

    private void register(String provider, List<ServiceInstance> instances) {
        Publication before = published.get(provider);
        if (before != null && before.instances.equals(instances)) {
            return;
        }
        Optional<Provider> found = parts.providers().find(provider);
        // The catalog receives the instances in the same report as the health.
        boolean isAwaited = found.isPresent() && !instances.isEmpty() && !provider.equals(Service.CATALOG);
        String awaited = isAwaited ? "the provider " + provider + " has yet to register the services" : "";
        Publication told = new Publication(
                List.copyOf(instances), before != null && before.isLike(instances) ? before.problem : awaited);
        published.put(provider, told);
        Workload workload = new Workload(allocation.id(), parts.publicId(allocation.id()), allocation.job(), "");
        found.ifPresent(target -> target.register(workload, told.instances, problem -> {
            if (isAwaited) {
                parts.loop().execute(() -> onOutcome(provider, told, problem));
            }
        }));
    }

    private void onOutcome(String provider, Publication told, String problem) {
        if (told.equals(published.get(provider)) && !told.problem.equals(problem)) {
            told.problem = problem;
            changed.run();
        }
    }

    private static boolean isUp(TaskRunner task) {
        return task.isRunning() || task.isRecovering();
    }

    /** Null while the service has no endpoint. */
    private @Nullable ServiceInstance instance(Entry entry, ServiceChecks checks, Set<String> ids) {
        Resolved service;
        try {
            service = resolved(entry);
        } catch (DriverFault fault) {
            recordProblem(entry, TaskRunner.message(fault));
            return null;
        }
        entry.resolved = service;
        String id = entry.declaration.id(
                parts.publicId(allocation.id()),
                allocation.slot().group(),
                service.name(),
                service.address().portLabel(),
                ids);
        ServiceProgress before = known.get(id);
        Endpoint endpoint = addresses.ofService(
                service.address(),
                before == null ? null : new Endpoint(before.address(), before.port()),
                problem -> recordProblem(entry, problem));
        if (endpoint == null) {
            return null;
        }
        return new ServiceInstance(
                id,
                service.name(),
                entry.declaration.owner(),
                endpoint.address(),
                endpoint.port(),
                service.labels().tags(),
                service.labels().meta(),
                checkStates(entry, service, checks, before),
                service.consul());
    }

    private Resolved resolved(Entry entry) throws DriverFault {
        return entry.resolved != null ? entry.resolved : resolve(entry);
    }

    private Resolved resolve(Entry entry) throws DriverFault {
        Service service = entry.service();
        TaskSetup setup = tasks.scope(entry.task()).setup();
        SortedMap<String, String> variables = templateVariables(entry);
        UnaryOperator<String> values = setup.replacement(variables);
        List<Check> checks = new ArrayList<>();
        for (Check check : service.checks()) {
            boolean isOfOtherTask = !check.task().isEmpty() && !check.task().equals(entry.task());
            checks.add(check.replaced(
                    entry.declaration.checkName(
                            check, allocation.job(), allocation.slot().group()),
                    isOfOtherTask ? tasks.scope(check.task()).setup().replacement(Map.of()) : values));
        }
        return new Resolved(
                values.apply(entry.declaration.name(
                        allocation.job(), allocation.slot().group())),
                new ServiceAddresses.Declared(
                        entry.declaration,
                        entry.task(),
                        values.apply(service.portLabel()),
                        values.apply(service.address()),
                        setup.ports()),
                (allocation.isCanary() ? service.canaryLabels() : service.labels()).replaced(values),
                service.labels().replaced(values),
                service.consul().replaced(values),
                checks,
                variables);
    }

    /** What the service of a task shows of the variables that the task's templates have set. */
    private SortedMap<String, String> templateVariables(Entry entry) {
        SortedMap<String, String> variables = new TreeMap<>();
        if (!entry.isOfGroup()) {
            known.values().stream()
                    .filter(before -> before.task().equals(entry.task()))
                    .forEach(before -> variables.putAll(before.variables()));
            variables.putAll(
                    tasks.scope(entry.task()).prerequisites().templates().knownVariables());
            variables.keySet().removeIf(name -> !entry.declaration.shows(name));
        }
        return variables;
    }

    private List<CheckState> checkStates(
            Entry entry, Resolved service, ServiceChecks checks, @Nullable ServiceProgress before) {
        // A restart of the client or an update in place must not take a healthy service out of a balancer.
        boolean keepsHealth = before != null
                && before.checks().size() == service.checks().size()
                && (checks.isActive() || tasks.isAnyRecovering());
        long startedAtMs = entry.isOfGroup()
                ? 0
                : tasks.scope(entry.task()).history().state().startedAtMs();
        List<ServiceChecks.Status> statuses = checks.statuses(entry.declaration);
        List<CheckState> states = new ArrayList<>();
        for (int i = 0; i < service.checks().size(); i++) {
            Check check = service.checks().get(i);
            ServiceChecks.Status status = statuses.get(i);
            boolean isCurrent = status.result().timeMs() >= startedAtMs;
            Health health = isCurrent ? status.health() : Health.PENDING;
            if (health == Health.PENDING) {
                health = keepsHealth && before != null ? before.checks().get(i) : initialHealth(check);
            }
            states.add(new CheckState(
                    check(service, i), health, isCurrent ? status.result().output() : ""));
        }
        return List.copyOf(states);
    }

    private static Health initialHealth(Check check) {
        return check.initialStatus().isEmpty()
                ? Health.PENDING
                : Health.valueOf(check.initialStatus().toUpperCase(Locale.ROOT));
    }

    private static ServiceProgress progress(ServiceInstance instance, Resolved service) {
        return new ServiceProgress(
                instance.address(),
                instance.port(),
                instance.checks().stream().map(CheckState::health).toList(),
                instance.task(),
                service.variables());
    }

    private Registration registration(Entry entry, ServiceInstance instance) {
        boolean areTasksUp = !entry.isOfGroup()
                || tasks.byName().values().stream()
                        .allMatch(task -> task.life().phase() != Phase.MAIN || isUp(task) || task.isDead());
        Health health = areTasksUp ? Health.PASSING : Health.PENDING;
        for (CheckState check : instance.checks()) {
            health = SEVERITIES.indexOf(check.health()) > SEVERITIES.indexOf(health) ? check.health() : health;
        }
        Labels promoted = Objects.requireNonNull(entry.resolved).promotedLabels();
        return new Registration(
                instance.id(),
                instance.name(),
                instance.address(),
                instance.port(),
                instance.tags(),
                instance.meta(),
                health.name().toLowerCase(Locale.ROOT),
                !entry.isOfGroup()
                        && (hasGroupDelay || tasks.scope(entry.task()).life().phase() != Phase.MAIN),
                promoted.equals(entry.resolved.labels())
                        ? null
                        : new Registration.Promoted(promoted.tags(), promoted.meta()));
    }

    private void recordProblem(Entry entry, String problem) {
        omit(entry, problem);
        if (!entry.isProblemRecorded) {
            entry.isProblemRecorded = true;
            tasks.scope(entry.task()).history().add(EVENT, "The " + notRegistered(entry, problem));
        }
    }

    private void omit(Entry entry, String problem) {
        omission = omission.isEmpty() ? "the " + notRegistered(entry, problem) : omission;
    }

    private String notRegistered(Entry entry, String problem) {
        String name = entry.declaration.name(allocation.job(), allocation.slot().group());
        return "service \"" + name + "\" is not registered: " + problem;
    }
}
