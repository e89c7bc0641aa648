package dev.steppe.release;

import static dev.steppe.release.ApiMarks.ROOT;

import dev.steppe.base.Api;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * A released commit. Its jar is taken from {@code -Dsteppe.releases}, else from {@code shared/compat} beside the
 * repository.
 */
record Release(String commit) {
    /** In the order of their apply levels, from 0. */
    static final List<Release> ALL = List.of(
            new Release("e3bee49"),
            new Release("45d43702"),
            new Release("715f465b"),
            new Release("8c8eb837"),
            new Release("3a3724e04"));

    static final Release NEWEST = ALL.get(ALL.size() - 1);

    /** The releases before this one had no marks. They promised those of its marked types that they had. */
    private static final int FIRST_MARKED_LEVEL = 2;

    /** Offered by the documents of the first releases. */
    private static final String FORMERLY_OFFERED = ROOT + "raft.storage.file.FileDirectory";

    /** Packages and types that public signatures reach, but that only Steppe itself and its tests can use. */
    private static final Pattern UNUSABLE =
            Pattern.compile("dev.steppe.(raft.node.NodeInspection|state.page.(?!PageCopies))");

    private static final String MARK = "L" + Api.class.getName().replace('.', '/') + ";";

    /** Found once for each release. */
    private static final Map<Release, Set<String>> MARKED = new HashMap<>();

    Path jar() {
        return Path.of(System.getProperty("steppe.releases", "../../shared/compat"), commit, "steppe.jar");
    }

    /** Its jar, and Micrometer, which the API names but the program does not contain. */
    List<Path> classPath() {
        URL micrometer = MeterBinder.class.getProtectionDomain().getCodeSource().getLocation();
        return List.of(jar(), Path.of(URI.create(micrometer.toString())));
    }

    private URLClassLoader newLoader() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path file : classPath()) {
            urls.add(file.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Whether this name or signature contains a type that no embedder can use. */
    static boolean namesUnusableType(String signature) {
        return UNUSABLE.matcher(signature).find();
    }

    /** The names of the types that it promises: those that are marked, and all that their signatures name. */
    SortedSet<String> promisedTypes() throws IOException, ClassNotFoundException {
        Release marked = ALL.indexOf(this) < FIRST_MARKED_LEVEL ? ALL.get(FIRST_MARKED_LEVEL) : this;
        if (!MARKED.containsKey(marked)) {
            MARKED.put(marked, marked.markedTypes());
        }
        Set<String> roots = new HashSet<>(MARKED.get(marked));
        roots.add(FORMERLY_OFFERED);
        SortedSet<String> promised = new TreeSet<>();
        try (URLClassLoader loader = newLoader()) {
            Deque<Class<?>> unread = new ArrayDeque<>();
            for (String name : roots) {
                if (loader.findResource(name.replace('.', '/') + ".class") != null) {
                    unread.add(Class.forName(name, false, loader));
                }
            }
            for (Class<?> type = unread.poll(); type != null; type = unread.poll()) {
                if (ApiMarks.isVisible(type) && !namesUnusableType(type.getName()) && promised.add(type.getName())) {
                    unread.addAll(ApiMarks.namedBy(type));
                }
            }
        }
        return promised;
    }

    /** The top-level types that have the mark, or whose package has it; without the internal ones. */
    private Set<String> markedTypes() throws IOException, ClassNotFoundException {
        Set<String> marked = new HashSet<>();
        try (ZipFile zip = new ZipFile(jar().toFile());
                URLClassLoader loader = newLoader()) {
            List<String> files = zip.stream()
                    .map(ZipEntry::getName)
                    .filter(file -> file.startsWith("dev/steppe/") && file.endsWith(".class") && !file.contains("$"))
                    .toList();
            Set<String> withMark =
                    files.stream().filter(file -> hasMark(zip, file)).collect(Collectors.toSet());
            for (String file : files) {
                if (withMark.contains(file) || withMark.contains(file.replaceFirst("[^/]+$", "package-info.class"))) {
                    String name = file.replace(".class", "").replace('/', '.');
                    if (ApiMarks.isVisible(Class.forName(name, false, loader))) {
                        marked.add(name);
                    }
                }
            }
        }
        return marked;
    }

    /** Searches the bytes, since loading every class of the program would take ten times as long. */
    private static boolean hasMark(ZipFile zip, String file) {
        try (InputStream in = zip.getInputStream(zip.getEntry(file))) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).contains(MARK);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return commit;
    }
}
