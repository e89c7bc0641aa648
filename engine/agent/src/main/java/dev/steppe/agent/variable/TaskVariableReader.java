package dev.steppe.agent.variable;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.TemplateVariables;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Variable;
import dev.steppe.gateway.GatewayMessage.Variables;
import dev.steppe.gateway.VariableReader;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads the variables of tasks: {@code nomad/jobs}, and below it those of the job, the group, and each task of the
 * group. A client gets another variable of the namespace only if a template of the group may read it.
 */
public final class TaskVariableReader implements VariableReader {
    private final VariableCipher cipher;

    /** Decrypts with the keys of the region. */
    public TaskVariableReader(VariableKeys keys) {
        cipher = new VariableCipher(keys);
    }

    @Override
    public void read(Asked request, Consumer<Answer> onResponse) {
        // Reading the keys may wait for a disk.
        CompletableFuture<Void> unused = CompletableFuture.supplyAsync(() -> response(request))
                .exceptionally(fault -> new Refused(request.requestId(), "the variables cannot be read: " + fault))
                .thenAccept(onResponse);
    }

    @Override
    public List<String> keys(JobKey job, TaskGroup group) {
        return keys(job, group, List.of());
    }

    @Override
    public List<String> keys(JobKey job, TaskGroup group, List<String> paths) {
        return Stream.concat(paths(job, group).stream(), paths.stream().limit(TemplateVariables.PATHS_MAX))
                .map(path -> new VariablePath(job.namespace(), path).key())
                .toList();
    }

    private static List<String> paths(JobKey job, TaskGroup group) {
        String ofJob = VariablePath.OF_JOBS + "/" + job.id();
        String ofGroup = ofJob + "/" + group.name();
        List<String> paths = new ArrayList<>(List.of(VariablePath.OF_JOBS, ofJob, ofGroup));
        for (Task task : group.tasks()) {
            paths.add(ofGroup + "/" + task.name());
        }
        return paths;
    }

    private Answer response(Asked request) {
        List<Variable> found = new ArrayList<>();
        Set<String> paths = new LinkedHashSet<>(paths(request.job(), request.group()));
        if (!request.paths().isEmpty()) {
            Predicate<String> isReadable = TemplateVariables.readableBy(request.group());
            request.paths().stream()
                    .limit(TemplateVariables.PATHS_MAX)
                    .filter(isReadable)
                    .forEach(paths::add);
        }
        try {
            for (String path : paths) {
                String key = new VariablePath(request.job().namespace(), path).key();
                KeyValue row = request.table().apply(key);
                if (row != null) {
                    found.add(new Variable(
                            path, Opaque.of(cipher.decrypt(key, row.value().bytes()))));
                }
            }
            return new Variables(request.requestId(), found);
        } catch (OperatingFault fault) {
            return new Refused(request.requestId(), String.valueOf(fault.getMessage()));
        }
    }
}
