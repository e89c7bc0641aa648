package dev.steppe.fsm;

import dev.steppe.codec.CommandFormat;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Role;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.field.Field;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A row of the {@link CommandTable}. Its methods take commands of its type only. Immutable, any thread. */
public final class CommandType<C extends Command> {
    /** Returns why a command is refused, or null. */
    interface Check<C, X> {
        @Nullable
        Refusal check(C command, X context);
    }

    /** Returns whether the rights of a client token suffice for a command or request. */
    public interface Grant<C> {
        /** Decides against the state in {@code view}. */
        boolean isGranted(C command, Rights rights, StateView view);
    }

    /** Applies a command to the state. */
    interface Handler<C> {
        CommandOutcome apply(CommandHandlers handlers, EntryTx entry, C command);
    }

    /** The commands for which {@code needsRule} holds cannot be decoded by the builds before {@code rule}. */
    private record Level<C>(ApplyRule rule, String action, Predicate<C> needsRule) {}

    /** The commands for which {@code isMet} holds need {@code role}, and no client token may propose them. */
    private record StricterRole<C>(Role role, Predicate<C> isMet) {}

    private final Class<C> type;
    private final @Nullable StricterRole<C> stricterRole;
    private final Role role;
    private final @Nullable Level<C> level;
    private final int lowestCheckedLevel;
    private final boolean hasJobPolicy;
    private final Check<C, ValidationContext> validation;
    private final Check<C, NodeScope> nodeScope;
    private final Grant<C> grant;
    private final Handler<C> handler;

    private CommandType(Builder<C> builder, Handler<C> handler) {
        type = builder.format.type();
        role = builder.role;
        stricterRole = builder.stricterRole;
        level = builder.level;
        lowestCheckedLevel = builder.lowestCheckedLevel;
        hasJobPolicy = builder.hasJobPolicy;
        validation = builder.validation;
        nodeScope = builder.nodeScope;
        grant = builder.grant;
        this.handler = handler;
    }

    /** Begins the row of the commands that have {@code format}. */
    static <C extends Command> Builder<C> row(CommandFormat<C> format, Role role) {
        return new Builder<>(format, role);
    }

    Class<C> type() {
        return type;
    }

    /** Who may propose the plain commands of this type. */
    public Role role() {
        return role;
    }

    /** Who may propose the command. */
    public Role roleOf(Command command) {
        return stricterRole != null && stricterRole.isMet().test(type.cast(command)) ? stricterRole.role() : role;
    }

    /** Why the log of a region at {@code regionLevel} may not have the command; null if it may. */
    public @Nullable Refusal checkLevel(Command command, int regionLevel) {
        return level == null
                        || level.rule().holdsAt(regionLevel)
                        || !level.needsRule().test(type.cast(command))
                ? checkFields(command, regionLevel)
                : Refusal.of(RefusalCode.LEVEL_TOO_LOW, level.action());
    }

    private static @Nullable Refusal checkFields(Command command, int regionLevel) {
        Field<?> field = command.firstFieldAbove(regionLevel);
        return field == null ? null : Refusal.of(RefusalCode.LEVEL_TOO_LOW, field.action());
    }

    /** Whether the {@link JobPolicy} decides on the command as a whole. */
    boolean hasJobPolicy() {
        return hasJobPolicy;
    }

    /** Why the leader does not propose the command; null if it does. */
    public @Nullable Refusal validate(Command command, ValidationContext context) {
        return validation.check(type.cast(command), context);
    }

    /** Why the client of a node may not propose the command; null if the command concerns only its own nodes. */
    public @Nullable Refusal checkNodeScope(Command command, NodeScope scope) {
        return nodeScope.check(type.cast(command), scope);
    }

    /** Whether a client token with {@code rights} may propose the command. */
    public boolean isGranted(Command command, Rights rights, StateView view) {
        return roleOf(command) == role && grant.isGranted(type.cast(command), rights, view);
    }

    /**
     * Checks the command's fields against the level, and runs its handler. The fields are checked again here because an
     * entry can overtake the entry that raises the level, if the log has declined that entry.
     */
    CommandOutcome apply(CommandHandlers handlers, EntryTx entry, Command command) {
        int regionLevel = entry.state().level();
        Refusal refusal = regionLevel < ApplyRule.NEWEST_LEVEL
                ? checkFields(command, Math.max(regionLevel, lowestCheckedLevel))
                : null;
        if (refusal == null && hasJobPolicy) {
            refusal = handlers.legacy.check(command, entry.state());
        }
        return refusal != null ? entry.refused(refusal) : handler.apply(handlers, entry, type.cast(command));
    }

    /**
     * By default a command exists at every level, is checked by its handler only, and is forbidden to nodes and to
     * client tokens.
     */
    static final class Builder<C extends Command> {
        private final CommandFormat<C> format;
        private final Role role;
        private @Nullable StricterRole<C> stricterRole;
        private @Nullable Level<C> level;
        private boolean hasJobPolicy;
        private int lowestCheckedLevel = Field.TAGGED_LEVEL - 1;
        private Check<C, ValidationContext> validation = (command, context) -> null;
        private Check<C, NodeScope> nodeScope = (command, scope) -> scope.forbidden();
        private Grant<C> grant = (command, rights, view) -> false;

        private Builder(CommandFormat<C> format, Role role) {
            this.format = format;
            this.role = role;
        }

        /** @param action completes "this region cannot … yet" */
        Builder<C> since(ApplyRule rule, String action) {
            return since(rule, action, command -> true);
        }

        Builder<C> since(ApplyRule rule, String action, Predicate<C> needsRule) {
            level = new Level<>(rule, action, needsRule);
            return this;
        }

        /** The commands for which {@code condition} holds need another role, and no client token suffices for them. */
        Builder<C> needs(Role otherRole, Predicate<C> condition) {
            stricterRole = new StricterRole<>(otherRole, condition);
            return this;
        }

        /**
         * Makes apply also refuse the fields that predate tagged fields in a region below their level, as earlier
         * releases did.
         */
        Builder<C> refusingOldFields() {
            lowestCheckedLevel = 0;
            return this;
        }

        /**
         * The {@link JobPolicy} decides on the command as a whole. Commands with items pass it item by item instead.
         */
        Builder<C> admittedByJobPolicy() {
            hasJobPolicy = true;
            return this;
        }

        Builder<C> validatedBy(Check<C, ValidationContext> check) {
            validation = check;
            return this;
        }

        /** Lets the client of a node propose the commands that pass {@code check}. */
        Builder<C> scopedBy(Check<C, NodeScope> check) {
            nodeScope = check;
            return this;
        }

        /** Lets a client token propose the commands that pass {@code check}. */
        Builder<C> grantedBy(Grant<C> check) {
            grant = check;
            return this;
        }

        /** Lets a client token propose the commands if it has {@code capability}, which takes no label. */
        Builder<C> grantedBy(Capability capability) {
            return grantedBy((command, rights, view) -> rights.allows(capability));
        }

        /**
         * Lets a client token propose the commands if it has {@code capability} in the namespace or node pool that
         * {@code label} returns.
         */
        Builder<C> grantedBy(Capability capability, Function<C, String> label) {
            return grantedBy((command, rights, view) -> rights.allows(capability, label.apply(command)));
        }

        CommandType<C> appliedBy(BiFunction<EntryTx, C, CommandOutcome> handler) {
            return appliedWith((handlers, entry, command) -> handler.apply(entry, command));
        }

        /** Completes the row with a handler that needs the {@link CommandHandlers}. */
        CommandType<C> appliedWith(Handler<C> handler) {
            return new CommandType<>(this, handler);
        }
    }
}
