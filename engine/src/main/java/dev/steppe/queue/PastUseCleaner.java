package dev.steppe.queue;

import dev.steppe.claim.QueueSettings;
import dev.steppe.claim.StoredUse;
import dev.steppe.command.Command;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the rows of {@link PastUse} while past use does not count. Nothing updates them then, so after a later change
 * of the settings a namespace would seem to have kept its last use all the time. Owned by the leader agent.
 */
public final class PastUseCleaner {
    private boolean isDue;

    /** Starts anew, after an election or a missed view. */
    public void reset() {
        isDue = true;
    }

    /** Follows the view that comes directly after the last one. Each deletion makes the next one due. */
    public void onView(StateView after) {
        List<String> keys = after.journal().keys();
        for (int i = 0; i < keys.size(); i++) {
            isDue |= QueueSettings.isStoredUnder(keys.get(i)) || keys.get(i).startsWith(StoredUse.TABLE.prefix());
        }
    }

    /** The command that deletes some rows of the newest view; null if none is due. */
    public @Nullable Command takeWrites(StateView view) {
        if (!isDue) {
            return null;
        }
        isDue = false;
        if (PastUse.halfLifeMsOf(QueueSettings.of(view)) > 0) {
            return null;
        }
        List<Command.WriteKeyValues.Write> deletions =
                view.keyValues(StoredUse.TABLE.prefix(), "", PastUse.ROWS_MAX).stream()
                        .map(row -> Command.WriteKeyValues.Write.delete(row.key(), Command.ANY_INDEX))
                        .toList();
        return deletions.isEmpty() ? null : new Command.WriteKeyValues(deletions);
    }
}
