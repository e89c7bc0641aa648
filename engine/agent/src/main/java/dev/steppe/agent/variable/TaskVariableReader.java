package dev.steppe.agent.variable;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.setup.TemplateVariables;
import dev.steppe.client.setup.TemplateVariables.Reads;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Variable;
import dev.steppe.gateway.GatewayMessage.Variables;
import dev.steppe.gateway.VariableReader;
import dev.steppe.model.acl.TemplateRights.Verdict;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads the variables of tasks: {@code nomad/jobs}, and below it those of the job, the group, and each task of the
 * group. A client gets another variable of the namespace only if a template may request it, and every variable only if
 * the task has the right to it. Any thread.
 */
public final class TaskVariableReader implements VariableReader {
    private static final int LOGGED_MAX = 10_000;

    private final VariableCipher cipher;
    private final Set<String> logged = ConcurrentHashMap.newKeySet(); // look-up only

    /** Decrypts with the keys of the region. */
    public TaskVariableReader(VariableKeys keys) {
        cipher = new VariableCipher(keys);
    }

    @Override
    public void read(Asked request, Consumer<Answer> onResponse) {
        // Reading the keys may wait for a disk.
        CompletableFuture<Void> _ = CompletableFuture.supplyAsync(() -> response(request))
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
        List<String> own = paths(request.job(), request.group());
        List<String> further =
                request.paths().stream().limit(TemplateVariables.PATHS_MAX).toList();
        if (request.task().isEmpty()) {
            Map<String, Reads> reads = TemplateVariables.readsOf(request.group());
            return decrypted(
                    request,
                    Stream.concat(own.stream(), further.stream())
                            .distinct()
                            .filter(path -> isForGroup(request, reads, path, own.contains(path)))
                            .toList());
        }
        List<String> sent = new ArrayList<>();
        for (String path : further) {
            Verdict verdict = verdict(request, request.task(), path);
            if (!verdict.isReadable()) {
                return new Refused(request.requestId(), Refusal.of(RefusalCode.PERMISSION_DENIED));
            } else if (own.contains(path) || mayRequest(request, path)) {
                sent.add(path);
                logIfTolerated(verdict, request, path);
            }
        }
        return decrypted(request, sent);
    }

    private static boolean mayRequest(Asked request, String path) {
        Reads reads = TemplateVariables.readsOf(request.group()).get(request.task());
        return reads != null && reads.mayInclude(path);
    }

    private static Verdict verdict(Asked request, String task, String path) {
        JobKey job = request.job();
        return request.rights()
                .of(job.namespace(), job.id(), request.group().name(), task)
                .variable(path);
    }

    /**
     * A client that reads for the whole group gives the variable to every task that requests it. One task must have the
     * right; none that may request the variable may be denied it, and none that names it may lack the right.
     */
    private boolean isForGroup(Asked request, Map<String, Reads> reads, String path, boolean isOwn) {
        Verdict best = Verdict.NOT_GRANTED;
        for (Task task : request.group().tasks()) {
            Reads ofTask = reads.get(task.name());
            Verdict verdict = verdict(request, task.name(), path);
            boolean mayRequest = ofTask != null && ofTask.mayInclude(path);
            boolean names = ofTask != null && ofTask.named().contains(path);
            if ((mayRequest && verdict == Verdict.DENIED) || (names && !verdict.isReadable())) {
                return false;
            } else if ((mayRequest || isOwn) && verdict.isReadable() && best != Verdict.GRANTED) {
                best = verdict;
            }
        }
        logIfTolerated(best, request, path);
        return best.isReadable();
    }

    /** Only a rendering shows which paths a template computes, and the operator needs them for a policy. */
    private void logIfTolerated(Verdict verdict, Asked request, String path) {
        if (verdict != Verdict.TOLERATED || logged.size() >= LOGGED_MAX) {
            return;
        }
        String read = "job " + request.job().id() + " in namespace "
                + request.job().namespace() + " reads the variable " + path;
        if (request.table().apply(new VariablePath(request.job().namespace(), path).key()) != null
                && logged.add(read)) {
            System.getLogger("dev.steppe")
                    .log(System.Logger.Level.WARNING, "{0}, which no policy grants it: see steppe acl templates", read);
        }
    }

    private Answer decrypted(Asked request, List<String> paths) {
        List<Variable> found = new ArrayList<>();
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
