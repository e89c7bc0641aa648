package dev.steppe.raft.storage.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a full disk from a broken one: Java has one exception for both, and only the system's message differs,
 * which depends on the locale of the process. Messages in other languages are looked up in the system's own translation
 * catalogues.
 */
final class DiskFull {
    /** The English messages of the C libraries of Linux and macOS: no space on the device, and an exhausted quota. */
    private static final Set<String> REASONS =
            Set.of("No space left on device", "Disk quota exceeded", "Disc quota exceeded");

    private static final List<Path> CATALOGUES =
            List.of(Path.of("/usr/share/locale"), Path.of("/usr/share/locale-langpack"));

    private DiskFull() {}

    /** Loaded when the first message in another language appears; before that no file is opened. */
    private static final class Translated {
        static final Set<String> REASONS = translations(CATALOGUES);
    }

    /** Whether {@code fault} reports a full disk or an exhausted quota. */
    static boolean isReasonOf(IOException fault) {
        // An exception that knows its file begins its message with the file name, which may be anything.
        @Nullable String reason = fault instanceof FileSystemException known ? known.getReason() : fault.getMessage();
        return reason != null && (REASONS.contains(reason) || Translated.REASONS.contains(reason));
    }

    /**
     * As {@link #isReasonOf(IOException)}, or if the disk of {@code file} has too little space for what was to be
     * written.
     */
    static boolean isReasonOf(IOException fault, Path file, long neededBytes) {
        // The free space is checked first: it is always known, unlike the messages of other languages.
        return hasNoSpace(fault, file, neededBytes) || isReasonOf(fault);
    }

    private static boolean hasNoSpace(IOException fault, Path file, long neededBytes) {
        try {
            return Files.getFileStore(file).getUsableSpace() < neededBytes;
        } catch (IOException second) {
            fault.addSuppressed(second);
            return false;
        }
    }

    /** The messages for a full disk in the catalogues below {@code roots}. */
    static Set<String> translations(List<Path> roots) {
        Set<String> found = new HashSet<>();
        for (Path root : roots) {
            for (Path language : languages(root)) {
                found.addAll(MessageCatalogue.translations(language.resolve("LC_MESSAGES/libc.mo"), REASONS));
            }
        }
        return found;
    }

    private static List<Path> languages(Path root) {
        try (Stream<Path> languages = Files.list(root)) {
            return languages.toList();
        } catch (IOException absent) {
            return List.of(); // A system without translations uses English messages.
        }
    }
}
