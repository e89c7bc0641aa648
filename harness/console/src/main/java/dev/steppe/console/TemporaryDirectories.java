package dev.steppe.console;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Deletes the temporary directories of commands, also if the process is interrupted. Any thread. */
public final class TemporaryDirectories {
    /** Attempts to delete a tree in which servers still create files. */
    private static final int REMOVALS_MAX = 100;

    /** Temporary directories in use, deleted if the process ends before their commands. */
    private static final Set<Path> LEFT_AT_EXIT = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(TemporaryDirectories::removeLeft, "steppe-remover"));
    }

    private static volatile boolean isRemoving;

    private TemporaryDirectories() {}

    /** Has {@code directory} deleted when the process ends, at the latest. */
    public static void add(Path directory) {
        LEFT_AT_EXIT.add(directory);
    }

    public static void delete(Path directory) throws IOException {
        remove(directory);
        LEFT_AT_EXIT.remove(directory);
    }

    /** Whether the process is ending and deletes its directories, under the servers that may still use them. */
    public static boolean isRemoving() {
        return isRemoving;
    }

    private static void removeLeft() {
        isRemoving = true;
        for (Path left : LEFT_AT_EXIT) {
            try {
                remove(left);
            } catch (IOException fault) {
                System.err.println("cannot remove " + left + " (" + fault + "): remove it yourself");
            }
        }
    }

    private static void remove(Path tree) throws IOException {
        for (int i = 1; true; i++) {
            try {
                removeOnce(tree);
                return;
            } catch (DirectoryNotEmptyException grown) {
                if (i == REMOVALS_MAX) {
                    throw grown;
                }
            }
        }
    }

    /** Deletes files before directories, since a running server creates files as long as there are directories. */
    private static void removeOnce(Path tree) throws IOException {
        List<Path> directories = new ArrayList<>();
        Files.walkFileTree(tree, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                directories.add(directory);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException fault) throws IOException {
                if (fault instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE; // A running server deleted the file first.
                }
                throw fault;
            }
        });
        Collections.reverse(directories);
        for (Path directory : directories) {
            Files.deleteIfExists(directory);
        }
    }
}
