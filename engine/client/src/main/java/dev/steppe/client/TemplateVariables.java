package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.template.TemplateUses;
import dev.steppe.client.template.VariableName;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettingsReader;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The variables that the templates of one task read until the servers announce a change. Those of the job come in one
 * request, and every other path in a request of its own. Used by one worker at a time.
 */
public final class TemplateVariables {
    /** Most paths outside of its job's that an allocation reads. */
    public static final int PATHS_MAX = 1_000;

    private static final String[] FUNCTIONS = {"nomadVar", "nomadVarExists"};

    private final ClientListener servers;
    private final AssignedAllocation allocation;
    private final List<String> ownPaths;
    private final Map<String, @Nullable Map<String, String>> others = new TreeMap<>();
    private @Nullable Map<String, Map<String, String>> own;

    /** @param own the variables of the job, the group and its tasks; null if they are yet to be read */
    TemplateVariables(
            ClientListener servers,
            AssignedAllocation allocation,
            String task,
            @Nullable Map<String, Map<String, String>> own) {
        this.servers = servers;
        this.allocation = allocation;
        this.own = own;
        String parent = allocation.job().lineage().parentId();
        String ofJob =
                "nomad/jobs/" + (parent.isEmpty() ? allocation.job().key().id() : parent);
        String ofGroup = ofJob + "/" + allocation.group().name();
        ownPaths = List.of("nomad/jobs", ofJob, ofGroup, ofGroup + "/" + task);
    }

    /**
     * The paths that the templates of {@code group} may read: those that they name, or all if a template computes a
     * path or comes from a file. Any thread.
     */
    public static Predicate<String> readableBy(TaskGroup group) {
        Set<String> named = new HashSet<>();
        for (GroupSettings.Task task : GroupSettingsReader.read(JobType.SERVICE, group, new ArrayList<>())
                .tasks()
                .values()) {
            for (GroupSettings.Template template : task.templates()) {
                TemplateUses uses;
                try {
                    uses = TemplateFiles.parsed(template, template.text()).uses();
                } catch (DriverFault neverRendered) {
                    continue;
                }
                if (!template.sourcePath().isEmpty()
                        || List.of(FUNCTIONS).stream().anyMatch(uses::computesArgumentOf)) {
                    return path -> true;
                }
                reads(uses)
                        .forEach(call ->
                                named.add(VariableName.parse(call.argument()).path()));
            }
        }
        return named::contains;
    }

    /** The calls that read a variable by a literal name. */
    static List<TemplateUses.Call> reads(TemplateUses uses) {
        return uses.callsOf(FUNCTIONS);
    }

    /** The path in the name of a variable; refuses the name of one in another namespace. */
    static String path(Job job, String written) throws DriverFault {
        VariableName name = VariableName.parse(written);
        if (!name.namespace().isEmpty() && !name.namespace().equals(job.key().namespace())) {
            throw DriverFault.lasting(
                    "a template reads the variable " + written + ", but a task reads only those of its namespace, "
                            + job.key().namespace() + "; copy the variable there");
        }
        return name.path();
    }

    /** Null if there is no such variable. May wait for the servers. */
    @Nullable
    Map<String, String> of(String written) throws DriverFault {
        String path = path(allocation.job(), written);
        if (ownPaths.contains(path)) {
            own = own == null ? await(servers.variables(allocation.id())) : own;
            return own.get(path);
        }
        if (!others.containsKey(path)) {
            others.put(path, await(servers.variables(allocation.id(), path)).get(path));
        }
        return others.get(path);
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
