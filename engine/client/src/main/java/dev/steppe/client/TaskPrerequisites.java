package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.setup.Prerequisite;
import dev.steppe.client.setup.Prerequisite.Supply;
import dev.steppe.client.setup.WrittenTemplate;
import dev.steppe.jobspec.GroupSettings.Change;
import dev.steppe.jobspec.TaskIdentity;
import dev.steppe.jobspec.TaskVault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a task needs before each start, in this order: its {@code secrets/} directory, the supplies of its
 * {@link Prerequisite}s, and its templates. Keeps them current while the task runs. Owned by the client's thread.
 */
final class TaskPrerequisites {
    private static final long RETRY_MS = 10_000;

    private final ClientParts parts;
    private final TaskRunner task;
    private final TaskNotifier notifier;
    private final TemplateUpdates templates;
    private final List<Slot> slots = new ArrayList<>();
    private boolean isOpen;
    /** Whether {@code secrets/} was looked at since the latest start; a reboot or an operator may empty it. */
    private boolean hasSecrets;

    private boolean isRestoringSecrets;
    /** Called when everything is there, or with the fault that prevents the start. */
    private @Nullable Consumer<@Nullable Exception> waiter;

    /** @param written by an earlier client */
    TaskPrerequisites(ClientParts parts, TaskRunner task, List<WrittenTemplate> written) {
        this.parts = parts;
        this.task = task;
        notifier = new TaskNotifier(parts, task);
        templates = new TemplateUpdates(parts, task, this, notifier, written);
    }

    /** New prerequisites for what the task's settings ask for. */
    private List<Prerequisite> required() {
        List<Prerequisite> required = new ArrayList<>();
        parts.servers().taskApi().ifPresent(api -> required.add(new TaskApiSocket(parts, task, api)));
        for (TaskIdentity identity : task.settings().identities()) {
            if (identity.isExposed()) {
                required.add(new IdentityRenewal(parts, task, identity));
            }
        }
        TaskVault vault = task.settings().vault();
        if (vault != null) {
            required.add(new VaultToken(parts, task, vault));
        }
        return required;
    }

    TemplateUpdates templates() {
        return templates;
    }

    /** The task's directories have just been set up. */
    void prepared() {
        close();
        hasSecrets = true;
        templates.forget();
    }

    /** Begins to keep everything current, or goes on with it. Called whenever the task begins to run or to pause. */
    void follow() {
        if (!isOpen && task.hasFiles()) {
            isOpen = true;
            required().forEach(prerequisite -> slots.add(new Slot(prerequisite)));
            slots.forEach(slot -> slot.prerequisite.open(slot));
            templates.open();
        }
        advance();
    }

    /** Ends all watches and renewals, and revokes the task's Vault token. */
    void discard() {
        VaultToken.revoke(parts, task); // First: an open session may have a token that is not stored yet.
        close();
    }

    /** Ends all watches and renewals. What the task has remains valid. */
    void close() {
        isOpen = false;
        slots.forEach(slot -> slot.prerequisite.close());
        slots.clear();
        templates.close();
    }

    /** Whether the task can start now. */
    boolean areMet() {
        if (task.settings().templates().isEmpty() && (isOpen ? slots : required()).isEmpty()) {
            return true;
        }
        return isOpen && hasSecrets && slots.stream().allMatch(Slot::isMet) && templates.areWritten();
    }

    /** Calls {@code then} once: with null when the task can start, or with the fault that prevents it. */
    void await(Consumer<@Nullable Exception> then) {
        waiter = then;
        if (hasSecrets) {
            follow();
            templates.retry();
        } else if (!isRestoringSecrets) {
            isRestoringSecrets = true;
            parts.offload(() -> task.setup().restoreSecrets(), this::secretsRestored);
        }
    }

    private void secretsRestored(@Nullable Boolean wasEmpty, @Nullable Exception fault) {
        isRestoringSecrets = false;
        hasSecrets = wasEmpty != null;
        if (wasEmpty == null || task.isEnding()) {
            endWait(fault);
            return;
        } else if (wasEmpty) {
            close();
        }
        follow();
        templates.retry();
    }

    /** Whether a worker mounts {@code secrets/}. The task must not end meanwhile, or the mount would remain. */
    boolean isRestoringSecrets() {
        return isRestoringSecrets;
    }

    /** Whether a start waits. */
    boolean isAwaited() {
        return waiter != null;
    }

    /** The start that waits fails, and the next attempt obtains everything anew. */
    void fail(Exception fault) {
        discard();
        endWait(fault);
    }

    /** The task no longer waits. */
    void abandonWait() {
        waiter = null;
    }

    private void endWait(@Nullable Exception fault) {
        Consumer<@Nullable Exception> then = waiter;
        waiter = null;
        if (then != null) {
            then.accept(fault);
        }
    }

    /** The task starts, and finds everything as it is. Returns the variables for its environment. */
    SortedMap<String, String> starting() {
        hasSecrets = false;
        SortedMap<String, String> variables = supplied();
        variables.putAll(templates.starting());
        return variables;
    }

    /** The variables of the prerequisites. */
    SortedMap<String, String> supplied() {
        SortedMap<String, String> variables = new TreeMap<>();
        slots.forEach(slot -> variables.putAll(slot.variables == null ? Map.of() : slot.variables));
        return variables;
    }

    /** Whether each prerequisite has been supplied once. */
    boolean areSupplied() {
        return slots.stream().allMatch(slot -> slot.variables != null);
    }

    /** Writes what is due, and ends a wait that is over. */
    void advance() {
        if (!isOpen || isRestoringSecrets || !task.hasFiles()) {
            return;
        }
        for (Slot slot : slots) {
            if (slot.fault != null && waiter != null) {
                fail(slot.fault);
                return;
            }
            slot.write();
        }
        templates.write();
        if (areMet()) {
            endWait(null);
        }
    }

    /** One prerequisite, and how much of its latest supply the task has. */
    private final class Slot implements Prerequisite.Receiver {
        private final Prerequisite prerequisite;
        /** The variables of the latest supply whose files are written. */
        private @Nullable Map<String, String> variables;

        private @Nullable Supply unwritten;
        /** Notifies the task once {@code unwritten} is written. */
        private @Nullable Runnable notification;

        private boolean isWriting;
        /** The latest event since the latest supply; empty if there is none. */
        private String problem = "";

        private @Nullable Exception fault;

        Slot(Prerequisite prerequisite) {
            this.prerequisite = prerequisite;
        }

        boolean isMet() {
            return variables != null && unwritten == null && !isWriting && problem.isEmpty();
        }

        @Override
        public void supply(Supply supply) {
            onLoop(() -> take(supply));
        }

        @Override
        public void replace(Supply supply, Change change, String reason) {
            onLoop(() -> {
                take(supply);
                notification = () -> notifier.notify(List.of(change), reason);
            });
        }

        @Override
        public void missing(String message) {
            onLoop(() -> lack(message));
        }

        @Override
        public void fail(DriverFault cause) {
            onLoop(() -> {
                fault = cause;
                if (waiter == null) {
                    lack(TaskRunner.message(cause));
                }
            });
        }

        private void onLoop(Runnable action) {
            parts.loop().execute(() -> {
                if (slots.contains(this)) {
                    action.run();
                    advance();
                }
            });
        }

        private void take(Supply supply) {
            unwritten = supply;
            problem = "";
            fault = null;
        }

        private void lack(String message) {
            if (!message.equals(problem)) {
                problem = message;
                task.record("Task Setup", "Missing: " + message);
            }
        }

        private void write() {
            Supply supply = unwritten;
            if (supply == null || isWriting) {
                return;
            }
            isWriting = true;
            parts.offloadToHost(
                    () -> {
                        task.setup().write(supply.files());
                        return supply;
                    },
                    supply,
                    (written, cause) -> onLoop(() -> {
                        if (cause == null) {
                            written(supply);
                        } else {
                            notWritten(cause);
                        }
                    }));
        }

        private void written(Supply supply) {
            isWriting = false;
            if (!supply.equals(unwritten) || !task.hasFiles()) {
                return; // A newer supply follows, or a start that lacks this one is under way.
            }
            unwritten = null;
            variables = supply.variables();
            templates.environmentChanged();
            Runnable due = notification;
            notification = null;
            if (due != null) {
                if (prerequisite.outdatesTemplates()) {
                    templates.outdate();
                }
                due.run();
            }
        }

        private void notWritten(Exception cause) {
            if (waiter != null) {
                fault = cause;
                return;
            }
            lack("its files cannot be written: " + TaskRunner.message(cause));
            parts.loop()
                    .after(
                            RETRY_MS,
                            () -> onLoop(() -> {
                                isWriting = false;
                                problem = "";
                            }));
        }
    }
}
