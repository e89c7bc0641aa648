package dev.steppe.server;

import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.node.Node;
import dev.steppe.model.quota.QuotaLimit;

/** The kinds of things that jobs compete for. A region has four units of one kind, and plenty of the others. */
enum Scarce {
    CPU,
    AMOUNT,
    QUOTA,
    QUOTA_AMOUNT,
    LIMIT;

    /** Registers the nodes, which have equal parts of the units. */
    void provide(ManualEngine manual, String... nodeIds) {
        int each = 4 / nodeIds.length;
        for (String id : nodeIds) {
            manual.register(Node.of(id, "dc1", new Resources(this == CPU ? 100 * each : 8_000, 8_000, 100_000))
                    .withAmount("mbit", this == AMOUNT ? each : 100));
        }
        if (this == LIMIT) {
            manual.must(manual.engine.putLimit("nuke", 4));
        } else if (this == QUOTA || this == QUOTA_AMOUNT) {
            QuotaLimit limit = this == QUOTA ? QuotaLimit.of(400, 0) : QuotaLimit.NONE.withAmount("mbit", 4);
            manual.must(manual.engine.putQuota("q", limit));
            manual.must(manual.engine.assignQuota("default", "q"));
        }
    }

    Task needing(int units) {
        return switch (this) {
            case CPU, QUOTA -> Task.of("run", "exec", 100 * units, 100);
            case AMOUNT, QUOTA_AMOUNT -> ManualEngine.task().withAmount("mbit", units);
            case LIMIT -> ManualEngine.task().withLimit("nuke", units);
        };
    }
}
