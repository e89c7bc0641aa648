package dev.steppe.agent.routes.job;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.access.TemplateRightsCache;
import dev.steppe.agent.object.ApiTemplateReads;
import dev.steppe.agent.object.ApiTemplateReads.Read;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.agent.variable.VariablePath;
import dev.steppe.client.setup.TemplateVariables;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.acl.TemplateRights;
import dev.steppe.model.acl.TemplateRights.Verdict;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Routes for what templates may read ({@code engine/docs/operate/access.md#templates}), and the warnings about it. */
public final class TemplateReadRoutes {
    private static final String PATH = "/v1/operator/template-reads";
    /** Servers of lower levels ignore the setting. */
    private static final int STRICT_LEVEL = 3;

    private TemplateReadRoutes() {}

    /** Both need a management token: a list that left jobs out would make the change look safe. */
    public static List<Route> routes() {
        return List.of(
                Route.read(
                                PATH,
                                "shows whether templates read only what their tasks are granted, and which read more",
                                ApiTemplateReads.class,
                                (call, state) -> Found.of(
                                        state,
                                        () -> status(state.view()),
                                        Table.KEY_VALUES,
                                        Table.JOBS,
                                        Table.ALLOCATIONS))
                        .needs(Rule.MANAGEMENT),
                Route.write(
                                "PUT",
                                PATH,
                                "sets whether templates read only what their tasks are granted",
                                void.class,
                                TemplateReadRoutes::put)
                        .needs(Rule.MANAGEMENT)
                        .with("force")
                        .reading(Field.flag("Strict"), Field.computed("Ungranted")));
    }

    private static CompletionStage<Written> put(Call call) {
        JsonNode strict = call.json().path("Strict");
        if (!strict.isBoolean()) {
            throw Description.refusal("Strict must be true or false");
        }
        StateView view = call.region().feed().state().view();
        if (strict.asBoolean() && view.level() < STRICT_LEVEL) {
            throw Description.refusal(
                    "servers of earlier releases would ignore the setting: upgrade all servers, and remove max_level");
        }
        if (strict.asBoolean() && !call.query().flag("force")) {
            ApiTemplateReads status = status(view);
            if (!status.strict() && !status.ungranted().isEmpty()) {
                throw Description.refusal("templates may read variables that no policy grants, such as those of job "
                        + status.ungranted().get(0).job()
                        + ": attach policies to the jobs that steppe acl templates lists, or use force");
            }
        }
        Write write = strict.asBoolean()
                ? Tables.STRICT_TEMPLATES.put("", Opaque.NONE, Command.ANY_INDEX)
                : Tables.STRICT_TEMPLATES.delete("", Command.ANY_INDEX);
        return call.region()
                .propose(new Command.WriteKeyValues(List.of(write)))
                .thenApply(done -> new Written(done.index(), null));
    }

    /** As if ACLs were on, so that the list also prepares a bootstrap. */
    private static ApiTemplateReads status(StateView view) {
        TemplateRights rights = TemplateRightsCache.enforcedIn(view);
        Map<String, List<String>> stored = new HashMap<>(); // by namespace, look-up only
        view.keyValues(VariablePath.TABLE, "", Integer.MAX_VALUE).stream()
                .map(row -> VariablePath.ofKey(row.key()))
                .forEach(variable -> stored.computeIfAbsent(variable.namespace(), _ -> new ArrayList<>())
                        .add(variable.path()));
        Set<Read> reads = new LinkedHashSet<>();
        view.forEachJob(newest -> versionsInUse(newest, view)
                .forEach(job ->
                        addUngranted(job, rights, stored.getOrDefault(job.key().namespace(), List.of()), reads)));
        return new ApiTemplateReads(
                rights.isStrict(),
                reads.stream()
                        .sorted(Comparator.comparing(Read::namespace).thenComparing(Read::job))
                        .toList());
    }

    /** The versions that run, and the newest unless it is stopped or over. */
    private static List<Job> versionsInUse(JobVersion newest, StateView view) {
        Set<Long> running = new LinkedHashSet<>();
        for (Allocation row : view.allocationsOfJob(newest.spec().key())) {
            if (!row.status().client().isTerminal()) {
                running.add(row.origin().jobVersion());
            }
        }
        Job job = newest.spec();
        boolean runsOnce = (job.type() == JobType.BATCH || job.type() == JobType.SYSBATCH)
                && job.lineage().periodic() == null
                && job.lineage().parameterized() == null;
        if (!newest.stopped() && (!runsOnce || view.isUnderWay(job.key()))) {
            running.add(newest.version());
        }
        return view.storedVersions(newest.spec().key()).stream()
                .filter(version -> running.contains(version.version()))
                .map(JobVersion::spec)
                .toList();
    }

    /** A template whose paths are unknown counts if its namespace has a variable that is neither granted nor denied. */
    private static void addUngranted(Job job, TemplateRights rights, List<String> storedPaths, Set<Read> found) {
        String namespace = job.key().namespace();
        String id = TemplateVariables.identityOf(job);
        for (TaskGroup group : job.groups()) {
            TemplateVariables.readsOf(group).forEach((task, reads) -> {
                TemplateRights.OfTask own = rights.of(namespace, id, group.name(), task);
                for (String path : reads.named()) {
                    if (isUngranted(own.variable(path))) {
                        found.add(new Read(namespace, id, group.name(), task, "named", path));
                    }
                }
                if ((reads.computesPath() || reads.hasFile())
                        && storedPaths.stream().map(own::variable).anyMatch(TemplateReadRoutes::isUngranted)) {
                    found.add(new Read(namespace, id, group.name(), task, reads.hasFile() ? "file" : "computed", ""));
                }
            });
        }
    }

    private static boolean isUngranted(Verdict verdict) {
        return verdict == Verdict.TOLERATED || verdict == Verdict.NOT_GRANTED;
    }

    /** A warning for each variable that a template of {@code job} names, and that its task is not granted. */
    static List<String> warnings(Job job, StateView view) {
        TemplateRights rights = TemplateRightsCache.enforcedIn(view);
        List<String> warnings = new ArrayList<>();
        for (TaskGroup group : job.groups()) {
            TemplateVariables.readsOf(group).forEach((task, reads) -> {
                TemplateRights.OfTask own =
                        rights.of(job.key().namespace(), TemplateVariables.identityOf(job), group.name(), task);
                for (String path : reads.named()) {
                    Verdict verdict = own.variable(path);
                    if (verdict != Verdict.GRANTED) {
                        warnings.add("a template of task \"" + task + "\" in group \"" + group.name()
                                + "\" names the variable " + path
                                + (verdict.isReadable()
                                        ? ", which the task can read only until the region is strict: "
                                        : ", which the task may not read: ")
                                + TemplateVariables.remedy(job));
                    }
                }
            });
        }
        return warnings;
    }
}
