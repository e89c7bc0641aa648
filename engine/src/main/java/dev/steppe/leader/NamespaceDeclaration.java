package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.fsm.Namespaces;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.state.StateView;

/** Proposes {@link Command.DeclareNamespaces} until the region has declared them. Owned by the leader agent. */
final class NamespaceDeclaration {
    /** A proposal that no view shows after this long is lost. */
    private static final long RETRY_MS = 5_000;

    private final Proposals proposals;
    private long nextMs;

    NamespaceDeclaration(Proposals proposals) {
        this.proposals = proposals;
    }

    /** This server leads. Called before any request of the term, so that a new region accepts no job unchecked. */
    void lead(StateView view, int level, long nowMs) {
        nextMs = nowMs;
        doWork(view, level, nowMs);
    }

    /**
     * Proposes the declaration if it is due.
     *
     * @param level at which a command that is proposed now will be applied
     */
    int doWork(StateView view, int level, long nowMs) {
        if (nowMs < nextMs || !ApplyRule.JOBS_PASS_ADMISSION.holdsAt(level)) {
            return 0;
        }
        nextMs = nowMs + RETRY_MS;
        if (Namespaces.areDeclared(view)) {
            return 0;
        }
        proposals.propose(new Command.DeclareNamespaces(), Proposals.UNANSWERED);
        return 1;
    }
}
