package dev.steppe.client.setup;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.template.TemplateUses;
import dev.steppe.client.template.VariableName;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettingsReader;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The variables that the templates of one task read until the servers announce a change. The servers decide on each
 * path whether the task may read it. Used by one worker at a time.
 */
public final class TemplateVariables {
    /** Most paths outside of its job's that an allocation reads. */
    public static final int PATHS_MAX = 1_000;

    /** Most requests that {@link #fetch} has on their way. */
    static final int IN_FLIGHT_MAX = 16;

    private static final String[] FUNCTIONS = {"nomadVar", "nomadVarExists"};

    private final Source servers;
    private final Job job;
    private final List<String> ownPaths;
    /** By the requested path; empty if the task may not read it. */
    private final Map<String, CompletableFuture<Optional<Map<String, Map<String, String>>>>> responses =
            new TreeMap<>();

    /** Requests variables for the task from the servers. */
    @FunctionalInterface
    public interface Source {
        /** The items by their paths; empty if the task may not read {@code path}, which may be one of its own. */
        CompletionStage<Optional<Map<String, Map<String, String>>>> variables(String path, boolean isOwn);
    }

    /**
     * The variables of one task.
     *
     * @param own the variables of the job, the group and its tasks; null if they are yet to be read
     */
    public TemplateVariables(
            Source servers, Job job, String group, String task, @Nullable Map<String, Map<String, String>> own) {
        this.servers = servers;
        this.job = job;
        String ofJob = "nomad/jobs/" + identityOf(job);
        String ofGroup = ofJob + "/" + group;
        ownPaths = List.of("nomad/jobs", ofJob, ofGroup, ofGroup + "/" + task);
        if (own != null) {
            ownPaths.forEach(path -> responses.put(path, CompletableFuture.completedFuture(Optional.of(own))));
        }
    }

    /**
     * What the texts of a task's templates show of the variables that they read.
     *
     * @param named the paths that they name
     * @param computesPath whether one of them computes a path
     * @param hasFile whether one of them comes from a file, so that its text is unknown
     */
    public record Reads(SortedSet<String> named, boolean computesPath, boolean hasFile) {
        /** Whether a rendering may request the variable. */
        public boolean mayInclude(String path) {
            return computesPath || hasFile || named.contains(path);
        }
    }

    /** The reads of each task of {@code group}, by its name. Parses the templates. Any thread. */
    public static SortedMap<String, Reads> readsOf(TaskGroup group) {
        SortedMap<String, Reads> reads = new TreeMap<>();
        GroupSettingsReader.read(JobType.SERVICE, group, new ArrayList<>())
                .tasks()
                .forEach((name, task) -> reads.put(name, readsOf(task.templates())));
        return reads;
    }

    private static Reads readsOf(List<GroupSettings.Template> templates) {
        SortedSet<String> named = new TreeSet<>();
        boolean computesPath = false;
        boolean hasFile = false;
        for (GroupSettings.Template template : templates) {
            TemplateUses uses;
            try {
                uses = TemplateFiles.parsed(template, template.text()).uses();
            } catch (DriverFault neverRendered) {
                continue;
            }
            hasFile |= !template.sourcePath().isEmpty();
            computesPath |= List.of(FUNCTIONS).stream().anyMatch(uses::computesArgumentOf);
            reads(uses)
                    .forEach(call ->
                            named.add(VariableName.parse(call.argument()).path()));
        }
        return new Reads(named, computesPath, hasFile);
    }

    /** The id by which the tasks of {@code job} have their variables and policies: that of its parent, or its own. */
    public static String identityOf(Job job) {
        return job.lineage().parentId().isEmpty()
                ? job.key().id()
                : job.lineage().parentId();
    }

    /** How an operator lets the tasks of {@code job} read a variable. */
    public static String remedy(Job job) {
        return "attach a policy that grants it, with steppe acl policy apply --namespace "
                + job.key().namespace() + " --job " + identityOf(job) + ", and none that denies it";
    }

    /** The calls that read a variable by a literal name. */
    public static List<TemplateUses.Call> reads(TemplateUses uses) {
        return uses.callsOf(FUNCTIONS);
    }

    /** The path in the name of a variable; refuses the name of one in another namespace. */
    public static String path(Job job, String written) throws DriverFault {
        VariableName name = VariableName.parse(written);
        if (!name.namespace().isEmpty() && !name.namespace().equals(job.key().namespace())) {
            throw DriverFault.lasting(
                    "a template reads the variable " + written + ", but a task reads only those of its namespace, "
                            + job.key().namespace() + "; copy the variable there");
        }
        return name.path();
    }

    /** Why the task may not read the variable; null if it may. May wait for the servers. */
    @Nullable
    String refusal(String written) throws DriverFault {
        String path = path(job, written);
        return response(path).isPresent() ? null : "the right to read the variable " + path + " (" + remedy(job) + ")";
    }

    /** Null if there is no such variable, or the task may not read it. May wait for the servers. */
    @Nullable
    Map<String, String> of(String written) throws DriverFault {
        String path = path(job, written);
        return response(path).orElse(Map.of()).get(path);
    }

    private Optional<Map<String, Map<String, String>>> response(String path) throws DriverFault {
        try {
            return await(request(path));
        } catch (DriverFault fault) {
            responses
                    .values()
                    .removeIf(CompletableFuture::isCompletedExceptionally); // The next rendering repeats them.
            throw fault;
        }
    }

    private CompletableFuture<Optional<Map<String, Map<String, String>>>> request(String path) {
        return responses.computeIfAbsent(
                path, absent -> servers.variables(path, ownPaths.contains(path)).toCompletableFuture());
    }

    /** Whether {@link #refusal} and {@link #of} would not wait. */
    boolean isFetched(String written) throws DriverFault {
        return responses.containsKey(path(job, written));
    }

    /** Requests variables side by side, and waits. Stops at a failure, which the reading of that variable reports. */
    void fetch(Collection<String> names) {
        Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (String written : names) {
            if (inFlight.size() == IN_FLIGHT_MAX && !succeeds(inFlight.remove())) {
                break;
            }
            inFlight.add(request(VariableName.parse(written).path()));
        }
        inFlight.forEach(TemplateVariables::succeeds);
    }

    private static boolean succeeds(CompletableFuture<?> request) {
        try {
            await(request);
            return true;
        } catch (DriverFault reportedLater) {
            return false;
        }
    }

    private static <T> T await(CompletionStage<T> response) throws DriverFault {
        try {
            return response.toCompletableFuture().get();
        } catch (ExecutionException refused) {
            throw refused.getCause() instanceof DriverFault fault
                    ? fault
                    : DriverFault.passing("the variables of the task cannot be read: " + refused.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw DriverFault.passing("the client has ended");
        }
    }
}
