package dev.steppe.client;

import dev.steppe.client.AllocationProgress.ServiceProgress;
import dev.steppe.client.driver.DriverFault;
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
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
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
    private final SortedMap<String, List<ServiceInstance>> published = new TreeMap<>();

    private AssignedAllocation allocation;
    private boolean hasGroupDelay;
    private List<Entry> entries = List.of();
    /** What was registered last, perhaps by an earlier client. */
    private SortedMap<String, ServiceProgress> known;

    private SortedMap<String, List<ServiceInstance>> current = Collections.emptySortedMap();
    private List<Registration> registrations = List.of();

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

    /** A service with the values of its targets. */
    private record Resolved(
            String name,
            ServiceAddresses.Declared address,
            Labels labels,
            ConsulOptions consul,
            List<Check> checks,
            SortedMap<String, String> variables) {}

    /** {@code earlier}: what an earlier client did; null if none. */
    AllocationServices(
            ClientParts parts,
            AssignedAllocation allocation,
            GroupSettings settings,
            GroupTasks tasks,
            @Nullable AllocationProgress earlier) {
        this.parts = parts;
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

    SortedMap<String, ServiceProgress> progress() {
        return known;
    }

    /**
     * Compares the services with the state of the tasks.
     *
     * @param isGroupActive whether the allocation has begun, and its end has not
     */
    void refresh(boolean isGroupActive, ServiceChecks checks) {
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
                    byProvider.computeIfAbsent(entry.service().provider(), unused -> new ArrayList<>());
            boolean isActive = entry.isOfGroup() ? isGroupActive : isUp(tasks.scope(entry.task()));
            entry.resolved = isActive ? entry.resolved : null; // The next run may have other variables.
            ServiceInstance instance = isActive ? instance(entry, checks, ids) : null;
            if (instance == null) {
                continue;
            }
            instances.add(instance);
            progress.put(instance.id(), progress(instance, Objects.requireNonNull(entry.resolved)));
            if (entry.service().provider().equals(Service.CATALOG)) {
                Registration registration = registration(entry, instance);
                int sizeBytes = StoredRegistrations.sizeBytes(registration);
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
        registrations = forCatalog;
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
        if (!instances.equals(published.put(provider, instances))) {
            Workload workload = new Workload(allocation.id(), parts.publicId(allocation.id()), allocation.job(), "");
            parts.providers().find(provider).ifPresent(found -> found.register(workload, List.copyOf(instances)));
        }
    }

    private static boolean isUp(TaskRunner task) {
        return task.isRunning() || task.isRecovering();
    }

    /** Null while the service has no endpoint. */
    private @Nullable ServiceInstance instance(Entry entry, ServiceChecks checks, Set<String> ids) {
        Resolved service = entry.resolved;
        try {
            service = service == null ? resolve(entry) : service;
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

    private Resolved resolve(Entry entry) throws DriverFault {
        Service service = entry.service();
        TaskSetup setup = tasks.scope(entry.task()).setup();
        SortedMap<String, String> variables = templateVariables(entry);
        UnaryOperator<String> values = setup.replacement(variables);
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
                service.consul().replaced(values),
                service.checks().stream().map(check -> check.replaced(values)).toList(),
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
            Endpoint target = addresses.ofCheck(check, service.address());
            states.add(new CheckState(
                    check,
                    target.address(),
                    target.port(),
                    health,
                    isCurrent ? status.result().output() : ""));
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
        return new Registration(
                instance.id(),
                instance.name(),
                instance.address(),
                instance.port(),
                instance.tags(),
                instance.meta(),
                health.name().toLowerCase(Locale.ROOT),
                !entry.isOfGroup()
                        && (hasGroupDelay || tasks.scope(entry.task()).life().phase() != Phase.MAIN));
    }

    private void recordProblem(Entry entry, String problem) {
        if (!entry.isProblemRecorded) {
            entry.isProblemRecorded = true;
            String name =
                    entry.declaration.name(allocation.job(), allocation.slot().group());
            tasks.scope(entry.task())
                    .history()
                    .add(EVENT, "The service \"" + name + "\" is not registered: " + problem);
        }
    }
}
