package dev.steppe.server;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.UnknownSettings;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Logs the {@linkplain UnknownSettings misspelt settings} of an embedder's jobs and nodes. Each is logged once, however
 * many jobs or nodes have it. Thread-safe.
 */
final class SettingWarnings {
    private static final int LOGGED_MAX = 100;
    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    void check(Job job) {
        List<String> warnings = UnknownSettings.of(job);
        if (!warnings.isEmpty()) {
            log("job " + job.key() + ": ", warnings);
        }
    }

    void check(Node node) {
        log("node " + node.id() + ": meta ", UnknownSettings.ofNode(node.meta()));
    }

    private void log(String prefix, List<String> warnings) {
        for (String warning : warnings) {
            if (logged.size() < LOGGED_MAX && logged.add(warning)) {
                LOG.log(System.Logger.Level.WARNING, prefix + warning);
            }
        }
    }
}
