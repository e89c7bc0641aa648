package dev.steppe.client;

import dev.steppe.client.AllocationProgress.WrittenTemplate;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.jobspec.GroupSettings.Change;
import dev.steppe.jobspec.GroupSettings.Settling;
import dev.steppe.jobspec.GroupSettings.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes the templates of one task again when variables have changed, and lets the task know as its job wants. Owned by
 * the client's thread.
 *
 * <p>Only what the task knows of is stored. A client that ends in between finds the difference again.
 */
final class TemplateUpdates {
    private static final long RETRY_MS = 10_000;

    private final ClientParts parts;
    private final TaskRunner task;
    private List<WrittenTemplate> written;
    /** What the running task knows of. */
    private List<WrittenTemplate> known;

    /** Variables that were not written yet; null if there are none. */
    private @Nullable Map<String, Map<String, String>> news;

    private boolean isWriting;
    private EventLoop.@Nullable Timer splay;
    /** Runs while changes settle, or until a failed write is repeated. */
    private EventLoop.@Nullable Timer pause;
    /** When the changes that settle are written at the latest. */
    private long settledMs;

    private String latestFault = "";

    /** @param known what an earlier client wrote */
    TemplateUpdates(ClientParts parts, TaskRunner task, List<WrittenTemplate> known) {
        this.parts = parts;
        this.task = task;
        this.known = known;
        written = known;
    }

    /** The files were written for a task that does not run yet. */
    void prepared(List<WrittenTemplate> files) {
        written = files;
        known = files;
        missing().ifPresent(this::recordMissing);
    }

    /** The variable for which the task waits before its first start. */
    Optional<String> missing() {
        return written.stream()
                .map(WrittenTemplate::missing)
                .filter(Objects::nonNull)
                .findFirst();
    }

    private void recordMissing(String variable) {
        task.history().add("Template", "Missing: the variable " + variable + "; the task starts when it exists");
    }

    /** What a later client must know. */
    List<WrittenTemplate> known() {
        return known;
    }

    /** Whether a change of a variable matters. */
    boolean areWatching() {
        return written.stream().anyMatch(WrittenTemplate::isWatching);
    }

    /** The variables that the templates set. */
    SortedMap<String, String> variables() {
        SortedMap<String, String> all = new TreeMap<>();
        written.forEach(template -> all.putAll(template.variables()));
        return all;
    }

    /** The task starts, and finds all files as they are. */
    void starting() {
        parts.loop().cancel(splay);
        splay = null;
        known = written;
    }

    /** The task may read these variables now. */
    void changed(Map<String, Map<String, String>> items) {
        news = items;
        long minMs = longest(Settling::minMs);
        long nowMs = parts.loop().nowMs();
        settledMs = pause == null ? nowMs + longest(Settling::maxMs) : settledMs;
        writeAfter(missing().isPresent() ? 0 : Math.min(minMs, settledMs - nowMs));
    }

    private long longest(ToLongFunction<Settling> time) {
        return task.settings().templates().stream()
                .map(Template::settling)
                .mapToLong(time)
                .max()
                .orElse(0);
    }

    private void writeAfter(long delayMs) {
        parts.loop().cancel(pause);
        pause = delayMs <= 0 ? null : parts.loop().after(delayMs, () -> writeAfter(0));
        write();
    }

    /** Writes what has changed, unless the task is being prepared or started. */
    void write() {
        Map<String, Map<String, String>> items = news;
        if (items == null || isWriting || pause != null || !areWatching() || !task.hasFiles()) {
            return;
        }
        news = null;
        isWriting = true;
        List<WrittenTemplate> before = written;
        parts.offload(() -> task.setup().writeAgain(items, before), (now, fault) -> {
            isWriting = false;
            if (now == null) {
                failed(items, fault);
            } else if (!now.equals(before)) {
                update(now);
            }
            write();
        });
    }

    /** The servers may have been out of reach, and will not announce the same change again. */
    private void failed(Map<String, Map<String, String>> items, @Nullable Exception fault) {
        String message = TaskRunner.message(fault);
        boolean isPermanent = fault instanceof DriverFault driver && driver.isLasting();
        if (isPermanent && missing().isPresent()) {
            task.templatesEnded(fault);
            return;
        }
        if (!message.equals(latestFault)) {
            latestFault = message;
            task.record("Template", "The templates stay as they are: " + message);
        }
        if (!isPermanent && news == null) {
            news = items;
            writeAfter(RETRY_MS);
        }
    }

    private void update(List<WrittenTemplate> files) {
        latestFault = "";
        if (missing().isEmpty()) {
            written = files;
            tellLater();
        } else {
            prepared(files);
            if (missing().isEmpty()) {
                task.templatesEnded(null);
            }
            task.changed();
        }
    }

    /** Tells the task after a random time: others of its job may have changed as well. */
    private void tellLater() {
        List<Change> changes = changes();
        if (changes.isEmpty() || task.running().isEmpty()) {
            known = written;
            task.changed();
        } else if (splay == null) {
            long maxMs = changes.stream().mapToLong(Change::splayMaxMs).max().orElse(0);
            splay = parts.loop().after(ThreadLocalRandom.current().nextLong(maxMs + 1), this::tell);
        }
    }

    /** What the task should learn. */
    private List<Change> changes() {
        List<Template> templates = task.settings().templates();
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < Math.min(templates.size(), written.size()); i++) {
            Change change = templates.get(i).change();
            boolean isSame = i < known.size()
                    && known.get(i).textHash().equals(written.get(i).textHash());
            if (!isSame && !change.mode().equals("noop")) {
                changes.add(change);
            }
        }
        return changes;
    }

    private void tell() {
        splay = null;
        List<Change> changes = changes();
        RunningTask running = task.running().orElse(null);
        if (running != null && changes.stream().anyMatch(change -> change.mode().equals("restart"))) {
            task.restart("Template with change_mode restart re-rendered"); // It knows when it starts.
            return;
        }
        known = written;
        if (running != null) {
            changes.stream().distinct().forEach(change -> tell(change, running));
        }
        task.changed();
    }

    private void tell(Change change, RunningTask running) {
        if (change.mode().equals("signal")) {
            task.record("Signaling", "Template re-rendered: sending " + change.signal());
            parts.offload(
                    () -> {
                        running.signal(change.signal());
                        return "";
                    },
                    (done, fault) -> {
                        if (fault != null) {
                            task.record("Signaling", "The signal was not sent: " + TaskRunner.message(fault));
                        }
                    });
            return;
        }
        parts.offload(
                () -> HealthProbe.script(task.setup().replaced(change.command()), change.timeoutMs(), running),
                (response, fault) -> {
                    boolean passes = response != null && response.passes();
                    String reason = response == null ? TaskRunner.message(fault) : response.output();
                    String message = "Template re-rendered: the script "
                            + change.command().get(0) + (passes ? " has run" : " failed: " + reason);
                    if (!passes && change.isVital()) {
                        task.fail(message);
                    } else {
                        task.record("Template", message);
                    }
                });
    }
}
