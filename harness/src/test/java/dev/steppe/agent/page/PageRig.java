package dev.steppe.agent.page;

import dev.steppe.agent.dev.DevOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.opentest4j.TestAbortedException;

/**
 * Gives each test a new {@link Page} of the one browser of this JVM, and the {@link Site} of its class, with the
 * regions east, west and north. A site ends with its class, since idle servers take processor time from later tests.
 */
final class PageRig implements BeforeAllCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(PageRig.class);

    /** Stored first, and so deleted last. */
    private record Scratch(Path directory) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            try (Stream<Path> files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        browser(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return List.of(Page.class, Site.class).contains(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (parameter.getParameter().getType() == Site.class) {
            Store ofClass = context.getParent().orElseThrow().getStore(NAMESPACE);
            List<String> regions = List.of("east", "west", "north");
            DevOptions options = new DevOptions(regions, false, 6, 0, scratch(ofClass));
            return shared(ofClass, Site.class, () -> Site.start(options));
        }
        Page page = new Page(browser(context));
        context.getStore(NAMESPACE).put(page, page);
        return page;
    }

    /** Surefire gives each class a root context of its own, but all classes of a JVM one session. */
    private static Chromium browser(ExtensionContext context) {
        Store ofSession = context.getStore(StoreScope.LAUNCHER_SESSION, NAMESPACE.append(Chromium.class));
        Path directory = scratch(ofSession);
        return shared(ofSession, Chromium.class, () -> new Chromium(directory));
    }

    private static Path scratch(Store store) {
        return shared(store, Scratch.class, () -> new Scratch(Files.createTempDirectory("steppe-page")))
                .directory();
    }

    private static synchronized <T> T shared(Store store, Class<T> type, Callable<T> start) {
        try {
            if (store.get(type) == null) {
                store.put(type, start.call());
            }
        } catch (TestAbortedException skipped) {
            throw skipped;
        } catch (Exception fault) {
            throw new IllegalStateException(type.getSimpleName() + " did not start", fault);
        }
        return store.get(type, type);
    }
}
