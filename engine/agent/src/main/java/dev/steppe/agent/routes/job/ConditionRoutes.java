package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import dev.steppe.agent.api.JobCondition;
import dev.steppe.agent.api.JobCondition.Kind;
import dev.steppe.agent.api.JobProgress;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.api.PlanWriter;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJobCondition;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.JobConditions;
import dev.steppe.agent.state.JobConditions.Entry;
import dev.steppe.agent.state.RefusalResponses;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.jobspec.Times;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.pipeline.JobGate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Routes that show the {@link JobCondition} of jobs. A launch is listed under its parent, while that exists. */
public final class ConditionRoutes {
    private static final int PAGE_DEFAULT = 50;
    private static final int PAGE_MAX = 1_000;
    /** How long a job that has recovered from a failed deployment needs attention. */
    private static final long ROLLBACK_SHOWN_MS = TimeUnit.DAYS.toMillis(1);

    private static final String[] KINDS =
            Arrays.stream(Kind.values()).map(Kind::text).toArray(String[]::new);
    private static final String[] TYPES =
            Arrays.stream(JobType.values()).map(JobType::text).toArray(String[]::new);
    private static final Rule LISTING = Rule.listing(Capability.LIST_JOBS).or(Rule.listing(Capability.READ_JOB));
    private static final Comparator<Entry> WORST_FIRST = Comparator.comparing(
                    (Entry entry) -> entry.condition().kind())
            .thenComparing(entry -> entry.awaitedDecision().isEmpty())
            .thenComparingLong(entry -> -entry.condition().faultIndex());

    private final LongSupplier wallClock;

    public ConditionRoutes(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    public List<Route> routes() {
        return List.of(
                Route.read(
                                "/v1/jobs/conditions",
                                "lists jobs with their conditions, or the launches of one job",
                                ApiJobCondition.Page.class,
                                (call, state) -> found(call, state, table -> list(call, table)))
                        .needs(LISTING)
                        .with("condition", "type", "parent", "search", "per_page", "next_token"),
                Route.read(
                                "/v1/jobs/attention",
                                "lists jobs that are failed, degraded or wait for a person, or whose deployment"
                                        + " failed within a day",
                                ApiJobCondition.Page.class,
                                (call, state) -> found(call, state, table -> attention(call, table)))
                        .needs(LISTING)
                        .with("limit"),
                Route.read("/v1/job/{job}/condition", "tells how a job is doing", ApiJobCondition.class, this::show)
                        .needs(Capability.READ_JOB));
    }

    private static Found found(Call call, RegionState state, Function<JobConditions.Table, Found.Body> body) {
        return Found.list(
                state,
                () -> call.region().feed().conditions().read(body),
                Table.JOBS,
                Table.ALLOCATIONS,
                Table.EVALUATIONS,
                Table.DEPLOYMENTS,
                Table.NODES,
                Table.KEY_VALUES);
    }

    private Found show(Call call, RegionState state) {
        if (new JobWriter(state.rows()).newest(call.job()) == null) {
            return Found.nothing(state, Table.JOBS, RefusalResponses.NO_JOB);
        }
        return found(call, state, table -> {
            Entry entry = table.get(call.job());
            if (entry == null) {
                throw new RequestRefused(NOT_FOUND, RefusalResponses.NO_JOB);
            }
            return new Found.Body(row(call, table, entry, entry.condition().reason()), "");
        });
    }

    private static Predicate<String> namespaces(Call call) {
        return call.namespaces(Capability.LIST_JOBS).or(call.namespaces(Capability.READ_JOB));
    }

    private static int size(Query query, String name) {
        long size = query.number(name, 0, name + " must be a number");
        if (size > PAGE_MAX) {
            throw new RequestRefused(BAD_REQUEST, name + " must be at most " + PAGE_MAX);
        }
        return size == 0 ? PAGE_DEFAULT : (int) size;
    }

    /** Visits the entry of each job, for the counts, and reads the rows of the page's jobs only. */
    private Found.Body list(Call call, JobConditions.Table table) {
        Query query = call.query();
        String parent = query.text("parent");
        if (!parent.isEmpty() && query.namespace().equals("*")) {
            throw new RequestRefused(BAD_REQUEST, "parent needs the namespace of that job: name one instead of *");
        }
        Predicate<Entry> isWanted = selection(call, table);
        String condition = query.choice("condition", KINDS);
        Kind kind = condition.isEmpty() ? null : Kind.valueOf(condition.toUpperCase(Locale.ROOT));
        String token = query.text("next_token");
        int size = size(query, "per_page");
        Function<Entry, String> place = parent.isEmpty()
                ? entry -> entry.key().namespace() + " " + entry.key().id()
                : entry -> Listing.place(~entry.createIndex()) + entry.key().id();
        List<Entry> wanted = new ArrayList<>();
        List<Entry> page = new ArrayList<>();
        for (Entry entry : parent.isEmpty() ? table.all() : table.launchesOf(new JobKey(query.namespace(), parent))) {
            if (isWanted.test(entry)) {
                wanted.add(entry);
                boolean isOfKind = kind == null || entry.condition().kind() == kind;
                if (isOfKind && page.size() <= size && place.apply(entry).compareTo(token) >= 0) {
                    page.add(entry);
                }
            }
        }
        String nextToken = page.size() > size ? place.apply(page.remove(size)) : "";
        return new Found.Body(
                page(call, table, page, wanted, entry -> entry.condition().reason()), nextToken);
    }

    /** A search finds a launch by itself if it does not find the parent. */
    private static Predicate<Entry> selection(Call call, JobConditions.Table table) {
        Predicate<String> namespaces = namespaces(call);
        String type = call.query().choice("type", TYPES);
        String search = call.query().text("search").toLowerCase(Locale.ROOT);
        boolean isOfParent = !call.query().text("parent").isEmpty();
        Predicate<JobKey> isFound =
                key -> search.isEmpty() || key.id().toLowerCase(Locale.ROOT).contains(search);
        Map<JobKey, Boolean> listedParents = new HashMap<>(); // look-up only
        Function<JobKey, Boolean> isListed = key -> table.get(key) != null && isFound.test(key);
        return entry -> {
            JobKey parent = entry.parent();
            return (isOfParent || parent == null || !listedParents.computeIfAbsent(parent, isListed))
                    && namespaces.test(entry.key().namespace())
                    && (type.isEmpty() || entry.type().text().equals(type))
                    && isFound.test(entry.key());
        };
    }

    private Found.Body attention(Call call, JobConditions.Table table) {
        Predicate<Entry> isWanted = selection(call, table);
        long sinceMs = wallClock.getAsLong() - ROLLBACK_SHOWN_MS;
        List<Entry> wanted = new ArrayList<>();
        for (Entry entry : table.notable()) {
            Deployment failed = entry.condition().failedDeployment();
            boolean isRecent = failed != null && table.rows().times().appliedMs(failed.modifyIndex()) >= sinceMs;
            boolean isWaiting = !entry.awaitedDecision().isEmpty();
            if ((entry.condition().kind().isFaulty() || isRecent || isWaiting) && isWanted.test(entry)) {
                wanted.add(entry);
            }
        }
        List<Entry> first = wanted.stream()
                .sorted(WORST_FIRST)
                .limit(size(call.query(), "limit"))
                .toList();
        return new Found.Body(
                page(
                        call,
                        table,
                        first,
                        wanted,
                        entry -> (entry.condition().reason() + " " + entry.awaitedDecision()).strip()),
                "");
    }

    private ApiJobCondition.Page page(
            Call call, JobConditions.Table table, List<Entry> shown, List<Entry> all, Function<Entry, String> reason) {
        return new ApiJobCondition.Page(
                shown.stream()
                        .map(entry -> row(call, table, entry, reason.apply(entry)))
                        .toList(),
                counts(all));
    }

    /** Without zeros, the worst condition first. */
    private static Map<String, Integer> counts(Collection<Entry> entries) {
        Map<Kind, int[]> byKind = new EnumMap<>(Kind.class);
        entries.forEach(entry -> byKind.computeIfAbsent(entry.condition().kind(), _ -> new int[1])[0]++);
        Map<String, Integer> counts = new LinkedHashMap<>();
        byKind.forEach((kind, count) -> counts.put(kind.text(), count[0]));
        return counts;
    }

    private ApiJobCondition row(Call call, JobConditions.Table table, Entry entry, String reason) {
        RegionRows rows = table.rows();
        JobKey key = entry.key();
        JobVersion job = Objects.requireNonNull(new JobWriter(rows).newest(key));
        Lineage lineage = job.spec().lineage();
        JobCondition condition = entry.condition();
        boolean isReadable = call.rights().allows(Capability.READ_JOB, key.namespace());
        return new ApiJobCondition(
                key.id(),
                key.namespace(),
                entry.type().text(),
                job.spec().priority(),
                lineage.periodic() != null,
                lineage.parameterized() != null && !lineage.dispatched(),
                job.submitTimeMs() * Times.NANOS_PER_MILLI,
                condition.kind().text(),
                isReadable ? reason : "",
                isReadable ? rows.ids().text(condition.allocation()) : "",
                isReadable ? rows.times().appliedNanos(condition.faultIndex()) : 0,
                nextLaunch(rows.view().job(key)),
                counts(table.launchesOf(key)),
                JobProgress.of(rows.view(), job).groups().values().stream()
                        .map(JobProgress.Counts::summary)
                        .toList(),
                JobGate.of(rows.view(), key).isHeld(),
                !entry.awaitedDecision().isEmpty());
    }

    /** The leader launches by the timetable of the current version, not of a staged one. */
    private @Nullable String nextLaunch(@Nullable JobVersion current) {
        return current == null || current.stopped()
                ? null
                : PlanWriter.nextLaunch(current.spec(), wallClock.getAsLong());
    }
}
