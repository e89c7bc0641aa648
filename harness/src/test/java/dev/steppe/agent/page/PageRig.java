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
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.opentest4j.TestAbortedException;

/**
 * Gives each test a new {@link Page} of one shared browser, and a shared {@link Site} with the regions east, west and
 * north. JUnit closes the page after its test, and the others after the last test.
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
            List<String> regions = List.of("east", "west", "north");
            DevOptions options =
                    new DevOptions(regions, false, 6, 0, scratch(context).resolve("site"));
            return shared(context, Site.class, () -> Site.start(options));
        }
        Page page = new Page(browser(context));
        context.getStore(NAMESPACE).put(page, page);
        return page;
    }

    private static Chromium browser(ExtensionContext context) {
        Path directory = scratch(context);
        return shared(context, Chromium.class, () -> new Chromium(directory));
    }

    private static Path scratch(ExtensionContext context) {
        return shared(context, Scratch.class, () -> new Scratch(Files.createTempDirectory("steppe-page")))
                .directory();
    }

    private static synchronized <T> T shared(ExtensionContext context, Class<T> type, Callable<T> start) {
        Store store = context.getRoot().getStore(NAMESPACE);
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
