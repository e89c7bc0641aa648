package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.client.setup.TemplateFiles;
import dev.steppe.client.setup.TemplateInputs;
import dev.steppe.client.setup.TemplateVariables;
import dev.steppe.client.setup.WrittenTemplate;
import dev.steppe.jobspec.GroupSettings.Change;
import dev.steppe.jobspec.GroupSettings.Settling;
import dev.steppe.jobspec.GroupSettings.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes the templates of one task before its first start and whenever their data change, and notifies the task. A
 * template whose data are unavailable keeps its file. Owned by the client's thread.
 *
 * <p>Only hashes of what the task knows of are stored. A client that ends in between finds the difference again.
 */
final class TemplateUpdates implements TemplateQueries.Listener {
    private static final long RETRY_MS = 10_000;

    private final ClientParts parts;
    private final TaskRunner task;
    private final TaskPrerequisites prerequisites;
    private final TaskNotifier notifier;
    private final TemplateQueries queries;
    private List<WrittenTemplate> written;
    /** What the running task knows of. */
    private List<WrittenTemplate> known;
    /** Null until a rendering or the servers provide them. */
    private @Nullable TemplateVariables variables;

    /** Whether {@code written} has been compared with the files, and has the variables that they set. */
    private boolean isVerified;
    /** Whether there are data that were not rendered yet. */
    private boolean isDue;

    private boolean isWriting;
    /** Whether files have changed, and it is yet to be decided what the task learns of that. */
    private boolean isUntold;
    /** Grows with each {@link #close}; the outcome of earlier work is discarded. */
    private int generation;

    /** Grows with each {@link #outdate}. */
    private int tokenCount;
    /** {@code tokenCount} when the latest complete rendering began. */
    private int renderedTokenCount;

    private EventLoop.@Nullable Timer splay;
    /** Runs while changes settle. */
    private EventLoop.@Nullable Timer pause;

    private EventLoop.@Nullable Timer retry;
    /** When the changes that settle are written at the latest. */
    private long settledMs;

    private String latestEvent = "";

    /** @param known what an earlier client wrote */
    TemplateUpdates(
            ClientParts parts,
            TaskRunner task,
            TaskPrerequisites prerequisites,
            TaskNotifier notifier,
            List<WrittenTemplate> known) {
        this.parts = parts;
        this.task = task;
        this.prerequisites = prerequisites;
        this.notifier = notifier;
        this.known = known;
        written = known;
        queries = new TemplateQueries(parts, task, this);
    }

    private List<Template> templates() {
        return task.settings().templates();
    }

    /** The task's directory is new. */
    void forget() {
        written = List.of();
        known = written;
    }

    /** Begins to follow the data. */
    void open() {
        isVerified = written.isEmpty();
        isDue |= written.stream().anyMatch(WrittenTemplate::readsProviders);
        retry();
    }

    /** Ends all watches and timers. */
    void close() {
        generation++;
        queries.close();
        parts.loop().cancel(splay);
        parts.loop().cancel(pause);
        parts.loop().cancel(retry);
        splay = null;
        pause = null;
        variables = null;
        latestEvent = "";
    }

    /** Whether the task would find all files, and their variables are known. */
    boolean areWritten() {
        return isVerified && !isAnyMissing();
    }

    /** An outdated file counts as missing. */
    private boolean isAnyMissing() {
        return isOutdated()
                || written.size() < templates().size()
                || written.stream().anyMatch(file -> file.missing() != null);
    }

    private boolean isOutdated() {
        return renderedTokenCount != tokenCount;
    }

    /** The variables that the running task knows of; none after a restart of the client. */
    SortedMap<String, String> knownVariables() {
        SortedMap<String, String> all = new TreeMap<>();
        known.forEach(template -> all.putAll(template.variables()));
        return all;
    }

    /** What a later client must know. */
    List<WrittenTemplate> known() {
        List<WrittenTemplate> records = new ArrayList<>();
        for (int i = 0; i < known.size(); i++) {
            WrittenTemplate record = known.get(i).withoutVariables();
            boolean isOverwritten =
                    i < written.size() && !written.get(i).textHash().equals(record.textHash());
            record = isOverwritten ? record.overwritten() : record;
            records.add(isOutdated() && record.readsProviders() ? record.lost() : record);
        }
        return records;
    }

    /** Whether a change of a variable of the servers matters. */
    boolean areWatchingVariables() {
        return written.stream().anyMatch(WrittenTemplate::isWatching);
    }

    /** The task starts, and finds all files as they are. Returns the variables that they set. */
    SortedMap<String, String> starting() {
        parts.loop().cancel(splay);
        splay = null;
        known = written;
        return knownVariables();
    }

    /** The task may read these variables of the servers now; null if they are to be requested. */
    void variablesChanged(@Nullable Map<String, Map<String, String>> items) {
        variables = newVariables(items);
        if (areWatchingVariables() || isAnyMissing()) {
            settle();
        }
    }

    /** A prerequisite has set variables. */
    void environmentChanged() {
        isDue = !templates().isEmpty();
    }

    /** The task has a new token. The files may hold revoked secrets, so a complete rendering precedes its start. */
    void outdate() {
        if (!templates().isEmpty()) {
            tokenCount++;
            isDue = true;
            task.changed();
        }
    }

    @Override
    public void resultChanged(boolean isFirst) {
        if (isFirst) {
            isDue = true;
            prerequisites.advance();
        } else {
            settle();
        }
    }

    @Override
    public void stale(String message) {
        if (!isAnyMissing()) {
            recordStale(message);
        }
    }

    /** Renders the templates again if one of them is missing. */
    void retry() {
        if (isAnyMissing() && !isWriting) {
            isDue = true;
            parts.loop().execute(prerequisites::advance);
        }
    }

    private void settle() {
        isDue = true;
        long nowMs = parts.loop().nowMs();
        settledMs = pause == null ? nowMs + longest(Settling::maxMs) : settledMs;
        pause(isAnyMissing() ? 0 : Math.min(longest(Settling::minMs), settledMs - nowMs));
    }

    private long longest(ToLongFunction<Settling> time) {
        return templates().stream()
                .map(Template::settling)
                .mapToLong(time)
                .max()
                .orElse(0);
    }

    private void pause(long delayMs) {
        parts.loop().cancel(pause);
        pause = delayMs <= 0 ? null : parts.loop().after(delayMs, () -> pause(0));
        prerequisites.advance();
    }

    /** Does the next step. Called only while the task's files may be written. */
    void write() {
        if (isUntold) {
            tellLater();
        }
        if (isWriting) {
            return;
        }
        List<WrittenTemplate> before = written;
        if (!isVerified && (isDue || prerequisites.isAwaited())) {
            work(() -> task.setup().verify(before), this::verified);
        } else if (isDue
                && (pause == null || isAnyMissing())
                && (prerequisites.areSupplied() || task.history().hasStarted())) {
            isDue = false;
            if (variables == null) {
                variables = newVariables(null);
            }
            TemplateInputs inputs = new TemplateInputs(
                    parts.providers(),
                    queries.results(),
                    variables,
                    prerequisites.supplied(),
                    prerequisites.areSupplied());
            int begunWith = tokenCount;
            work(() -> task.setup().writeTemplates(inputs, before), outcome -> rendered(inputs, begunWith, outcome));
        }
    }

    private <T> void work(Callable<T> work, Consumer<T> then) {
        int begunIn = generation;
        isWriting = true;
        parts.offload(work, (result, fault) -> {
            isWriting = false;
            if (begunIn != generation) {
                isDue = true;
            } else if (result != null) {
                then.accept(result);
            } else if (fault != null) {
                isDue = false;
                failed(fault);
            }
            prerequisites.advance();
        });
    }

    private void verified(List<WrittenTemplate> files) {
        written = files;
        isVerified = true;
        isDue |= isAnyMissing();
    }

    private void rendered(TemplateInputs inputs, int begunWith, TemplateFiles.Outcome outcome) {
        if (outcome.isComplete() && renderedTokenCount != begunWith) {
            renderedTokenCount = begunWith;
            isUntold = true; // The stored records change, even if the files do not.
        }
        queries.follow(inputs.read(), outcome.isComplete());
        isUntold |= !outcome.files().equals(written);
        written = outcome.files();
        outcome.warnings().forEach(warning -> task.record("Template", warning));
        if (outcome.fault() != null) {
            failed(outcome.fault());
        } else if (outcome.isComplete()) {
            latestEvent = "";
        } else if (!outcome.lack().isEmpty() && isAnyMissing() && task.running().isEmpty()) {
            record("Missing: " + outcome.lack() + "; the task starts when it exists");
        } else if (!outcome.lack().isEmpty()) {
            recordStale("missing is " + outcome.lack());
        }
    }

    /** The servers may have been out of reach, and will not announce the same change again. */
    private void failed(Exception fault) {
        boolean isPermanent = fault instanceof DriverFault driver && driver.isLasting();
        boolean hasWaited = !latestEvent.isEmpty();
        if (prerequisites.isAwaited() && !areWritten() && (isPermanent || !hasWaited)) {
            prerequisites.fail(fault);
            return;
        }
        recordStale(TaskRunner.message(fault));
        if (!isPermanent) {
            parts.loop().cancel(retry);
            retry = parts.loop().after(RETRY_MS, () -> {
                isDue = true;
                prerequisites.advance();
            });
        }
    }

    private void recordStale(String reason) {
        record("The templates stay as they are: " + reason);
    }

    private void record(String message) {
        if (!message.equals(latestEvent) && !task.isEnding()) {
            latestEvent = message;
            task.record("Template", message);
        }
    }

    /** Tells the task after a random time: others of its job may have changed as well. */
    private void tellLater() {
        isUntold = false;
        List<Change> changes = changes();
        if (changes.isEmpty() || task.running().isEmpty()) {
            known = written;
        } else if (splay == null) {
            long maxMs = changes.stream().mapToLong(Change::splayMaxMs).max().orElse(0);
            splay = parts.loop().after(ThreadLocalRandom.current().nextLong(maxMs + 1), this::tell);
        }
        task.changed();
    }

    /** What the task should learn. */
    private List<Change> changes() {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < Math.min(templates().size(), written.size()); i++) {
            Template template = templates().get(i);
            boolean isSame = i < known.size()
                    && known.get(i).textHash().equals(written.get(i).textHash());
            if (!isSame && !template.isOnce() && !template.change().mode().equals("noop")) {
                changes.add(template.change());
            }
        }
        return changes;
    }

    private void tell() {
        splay = null;
        List<Change> changes = changes();
        if (TaskNotifier.restarts(changes) && task.running().isPresent()) {
            notifier.notify(changes, "Template with change_mode restart re-rendered"); // It knows when it starts.
            return;
        }
        known = written;
        notifier.notify(changes, "Template re-rendered");
        task.changed();
    }

    private TemplateVariables newVariables(@Nullable Map<String, Map<String, String>> own) {
        AssignedAllocation allocation = task.allocation();
        String name = task.name();
        return new TemplateVariables(
                (path, isOwn) -> parts.servers().variables(allocation.id(), name, path, isOwn),
                allocation.job(),
                allocation.group().name(),
                name,
                own);
    }
}
