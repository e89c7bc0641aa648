package dev.steppe.connect;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;

/**
 * Creates every instance of Vert.x. An instance writes no files, and has only one worker of each kind, since its users
 * block on threads of their own. Any thread.
 */
public final class EventLoops {
    private EventLoops() {}

    /** Event loops that keep the JVM alive until the caller closes them. */
    public static Vertx start(int loopCount) {
        return Vertx.vertx(options(loopCount));
    }

    /** One event loop that does not keep the JVM alive. */
    static Vertx startDaemon() {
        return Vertx.vertx(options(1).setUseDaemonThread(true));
    }

    private static VertxOptions options(int loopCount) {
        return new VertxOptions()
                .setEventLoopPoolSize(loopCount)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false));
    }
}
