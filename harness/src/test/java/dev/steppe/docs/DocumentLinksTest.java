package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every page that documents and comments refer to is in the repository, and has the heading that they name. */
@Tag("check")
final class DocumentLinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s:#]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern CITATION =
            Pattern.compile("((?:engine|harness|raft-log|benchmarks)/[\\w/-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern ABOUT_THE_CODE = Pattern.compile("^engine/(DESIGN\\.md|docs/internals/)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.+)$");
    private static final Pattern ANCHOR = Pattern.compile("<a id=\"([^\"]+)\">");

    private static List<Path> files(String suffix) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                boolean isSkipped = !folder.equals(ROOT) && (folder.endsWith("target") || folder.endsWith(".git"));
                return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(suffix)) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }

    private static void check(Path from, Path page, String anchor, Set<String> broken) throws IOException {
        String place = ROOT.relativize(from) + " refers to " + ROOT.relativize(page.normalize());
        if (!Files.exists(page)) {
            broken.add(place);
        } else if (anchor != null && !anchors(page).contains(anchor)) {
            broken.add(place + "#" + anchor);
        }
    }

    private static Set<String> anchors(Path page) throws IOException {
        String text = Files.readString(page);
        Set<String> anchors = new HashSet<>();
        Matcher heading = HEADING.matcher(text);
        while (heading.find()) {
            anchors.add(heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\w\\s-]", "")
                    .strip()
                    .replace(' ', '-'));
        }
        Matcher anchor = ANCHOR.matcher(text);
        while (anchor.find()) {
            anchors.add(anchor.group(1));
        }
        return anchors;
    }

    @Test
    void everyLinkOfAPageLeadsSomewhere() throws IOException {
        Set<String> broken = new TreeSet<>();
        List<Path> pages = files(".md");
        assertTrue(pages.size() > 20, "pages found: " + pages.size());
        for (Path page : pages) {
            Matcher link = LINK.matcher(Files.readString(page).replaceAll("(?s)```.*?```|`[^`\n]*`", ""));
            while (link.find()) {
                Path target = link.group(1).isEmpty() ? page : page.getParent().resolve(link.group(1));
                check(page, target, link.group(2), broken);
            }
        }
        assertEquals(Set.of(), broken);
    }

    /** A rule or a field belongs on the page. Examples are programs to read, and the internals are about the code. */
    @Test
    void noPageSendsAUserIntoTheSource() throws IOException {
        Set<String> links = new TreeSet<>();
        for (Path page : files(".md")) {
            String name = ROOT.relativize(page).toString();
            if (!ABOUT_THE_CODE.matcher(name).find()) {
                LINK.matcher(Files.readString(page))
                        .results()
                        .map(link -> link.group(1))
                        .filter(target -> target.endsWith(".java") && !target.contains("examples/"))
                        .forEach(target -> links.add(name + " refers to " + target));
            }
        }
        assertEquals(Set.of(), links);
    }

    @Test
    void everyPageThatACommentNamesIsThere() throws IOException {
        Set<String> broken = new TreeSet<>();
        int citationCount = 0;
        for (Path source : files(".java")) {
            // The pattern is slow, and few lines name a page.
            Matcher citation = CITATION.matcher(Files.readString(source)
                    .lines()
                    .filter(line -> line.contains(".md"))
                    .collect(Collectors.joining("\n")));
            while (citation.find()) {
                citationCount++;
                check(source, ROOT.resolve(citation.group(1)), citation.group(2), broken);
            }
        }
        assertTrue(citationCount > 0, "no citation was found");
        assertEquals(Set.of(), broken);
    }
}
