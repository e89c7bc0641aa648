package dev.steppe.agent.event;

import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.JobKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * The events that a subscriber receives.
 *
 * @param keys by topic; {@code *} selects all, the empty key the events that name their job but no deployment
 * @param visibility whether the subscriber may now see the events of a topic in a namespace
 */
public record EventFilter(Map<Topic, Set<String>> keys, Supplier<BiPredicate<Topic, String>> visibility) {
    private static final int UUID_CHARS = 36;

    int topicBits() {
        int bits = 0;
        for (Topic topic : keys.keySet()) {
            bits |= topic.bit();
        }
        return bits;
    }

    /** Decodes the row only if its topic and its job do not decide. */
    boolean selects(ChangeCursor row, PublicIds ids) {
        Set<String> wanted = keys.get(row.topic());
        if (wanted == null) {
            return false;
        }
        JobKey job = row.job();
        if (wanted.contains("*") || (job != null && wanted.contains(job.id()))) {
            return true;
        }
        // A web page that follows one job must not make a busy region compute the identifiers of all rows.
        if (row.topic() != Topic.SERVICE && !mayNameIds(wanted)) {
            return false;
        }
        Change change = row.change();
        List<String> others = change.filterKeys(ids);
        return wanted.contains(change.key(ids))
                || !Collections.disjoint(wanted, others)
                || (wanted.contains("") && others.size() == 1);
    }

    private static boolean mayNameIds(Set<String> wanted) {
        for (String key : wanted) {
            if (key.isEmpty() || key.length() == UUID_CHARS) {
                return true;
            }
        }
        return false;
    }
}
