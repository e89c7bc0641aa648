package dev.steppe.processes;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** After a test class, ends the descendants of this JVM that began during the class. Classes run one at a time. */
final class ChildReaper implements BeforeAllCallback {
    /** The time to unmount and delete after SIGTERM. */
    private static final long GRACE_MS = 2_000;

    @Override
    public void beforeAll(ExtensionContext context) {
        List<ProcessHandle> earlier = ProcessHandle.current().descendants().toList();
        AutoCloseable reaping = () -> endAllExcept(earlier);
        context.getStore(ExtensionContext.Namespace.create(ChildReaper.class)).put(context.getUniqueId(), reaping);
    }

    private static void endAllExcept(List<ProcessHandle> earlier) {
        List<ProcessHandle> left = ProcessHandle.current()
                .descendants()
                .filter(process -> !earlier.contains(process))
                .toList();
        left.forEach(ProcessHandle::destroy);
        CompletableFuture.allOf(left.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, GRACE_MS, TimeUnit.MILLISECONDS)
                .join();
        left.forEach(ProcessHandle::destroyForcibly);
    }
}
