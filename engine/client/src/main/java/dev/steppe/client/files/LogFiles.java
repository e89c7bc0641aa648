package dev.steppe.client.files;

import dev.steppe.client.files.ConfinedDirectory.Location;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The files of one output of a task: {@code TASK.stdout.0}, {@code .1} and so on. Offsets count from the first byte
 * that the task ever wrote. Once files are rotated, {@code .TASK.stdout-offset} records the offset at which the newest
 * begins.
 *
 * <p>A task that is root, also in a container, can replace these files and their directory by links; none is followed.
 * An instance holds the directory open and serves one operation.
 */
public final class LogFiles implements Closeable {
    private static final String FIRST_SUFFIX = ".0";
    private static final int NUMBER_MAX_DIGITS = 18;
    private static final int ANCHOR_BYTES = 2 * Long.BYTES;
    private static final int LIST_MAX_ROUNDS = 5;

    private final Location first;
    private final String stem;

    /** One of the files, as long as it was when it was listed. */
    public record Segment(long number, String name, long startOffset, long lengthBytes) {
        /** The offset after its last byte. */
        public long endOffset() {
            return startOffset + lengthBytes;
        }
    }

    /** The offset at which the file with a number begins. */
    private record Anchor(long number, long offset) {}

    private LogFiles(Location first) {
        this.first = first;
        String name = first.name().toString();
        stem = name.endsWith(FIRST_SUFFIX) ? name.substring(0, name.length() - FIRST_SUFFIX.length()) : name;
    }

    /**
     * Opens the directory of {@code first}, the file with the number 0. No task can replace that directory's parent.
     */
    public static LogFiles of(Path first) throws IOException {
        Path logs = first.toAbsolutePath().getParent();
        Path shared = logs == null ? null : logs.getParent();
        if (logs == null || shared == null) {
            throw new IOException("logs cannot be kept at " + first + "; choose a directory further down");
        }
        Path name = shared.relativize(logs);
        try (SecureDirectoryStream<Path> parent = ConfinedDirectory.open(shared)) {
            Path file = logs.relativize(first.toAbsolutePath());
            return new LogFiles(
                    new Location(openDirectory(new Location(parent, name, name)), file, name.resolve(file)));
        }
    }

    /** By way of its dot, which fails for a named pipe instead of blocking; a link is found out afterwards. */
    @SuppressWarnings("StreamResourceLeak") // The instance closes it.
    private static SecureDirectoryStream<Path> openDirectory(Location logs) throws IOException {
        PosixFileAttributes expected = logs.attributes();
        if (expected.isDirectory()) {
            SecureDirectoryStream<Path> opened =
                    logs.parent().newDirectoryStream(logs.name().resolve("."));
            BasicFileAttributeView found = opened.getFileAttributeView(BasicFileAttributeView.class);
            if (Objects.equals(expected.fileKey(), found.readAttributes().fileKey())) {
                return opened;
            }
            opened.close();
        }
        throw new EscapingPathException(logs.path().toString());
    }

    /** Opens one regular file; for reading, unless the options say otherwise. */
    public static SeekableByteChannel open(Path file, OpenOption... options) throws IOException {
        try (LogFiles files = of(file)) {
            return files.first.openFile(options);
        }
    }

    /** Opens a file for reading, unless the options say otherwise. */
    public SeekableByteChannel open(Segment segment, OpenOption... options) throws IOException {
        return location(segment.name()).openFile(options);
    }

    /** The files, oldest first. Never none: the only one may be the empty file that is about to be created. */
    public List<Segment> list() throws IOException {
        Anchor anchor = anchor();
        for (int round = 1; ; round++) {
            List<Segment> segments = list(anchor);
            Anchor later = anchor();
            if ((later.number == anchor.number && later.offset == anchor.offset) || round == LIST_MAX_ROUNDS) {
                return segments;
            }
            anchor = later; // The files were rotated meanwhile.
        }
    }

    private List<Segment> list(Anchor anchor) throws IOException {
        List<Segment> fromZero = new ArrayList<>();
        long endOffset = 0;
        long beforeAnchorBytes = 0;
        for (long number : numbers()) {
            PosixFileAttributes attributes = location(name(number)).attributesIfPresent();
            if (attributes != null) {
                long lengthBytes = attributes.isRegularFile() ? attributes.size() : 0;
                fromZero.add(new Segment(number, name(number), endOffset, lengthBytes));
                endOffset += lengthBytes;
                beforeAnchorBytes += number < anchor.number ? lengthBytes : 0;
            }
        }
        long deletedBytes = Math.max(0, anchor.offset - beforeAnchorBytes);
        List<Segment> segments = new ArrayList<>();
        for (Segment file : fromZero) {
            segments.add(new Segment(file.number, file.name, deletedBytes + file.startOffset, file.lengthBytes));
        }
        if (segments.isEmpty()) {
            segments.add(new Segment(anchor.number, name(anchor.number), anchor.offset, 0));
        }
        return segments;
    }

    private SortedSet<Long> numbers() throws IOException {
        SortedSet<Long> numbers = new TreeSet<>();
        String prefix = stem + ".";
        try (DirectoryStream<Path> directory = first.parent().newDirectoryStream(Path.of("."))) {
            for (Path file : directory) {
                String name = String.valueOf(file.getFileName());
                if (name.equals(name(0))) {
                    numbers.add(0L);
                } else if (name.startsWith(prefix) && isNumber(name.substring(prefix.length()))) {
                    numbers.add(Long.parseLong(name.substring(prefix.length())));
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(e);
        }
        return numbers;
    }

    private static boolean isNumber(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= NUMBER_MAX_DIGITS;
    }

    /** Whether the file is regular or missing. */
    boolean isWritable(Segment segment) throws IOException {
        PosixFileAttributes attributes = location(segment.name()).attributesIfPresent();
        return attributes == null || attributes.isRegularFile();
    }

    /** Makes room for the file after the newest of {@code segments}, so that {@code maxFiles} remain with it. */
    Segment rotate(List<Segment> segments, int maxFiles) {
        Segment newest = segments.get(segments.size() - 1);
        Segment next = new Segment(newest.number + 1, name(newest.number + 1), newest.endOffset(), 0);
        store(new Anchor(next.number, next.startOffset));
        for (Segment old : segments.subList(0, Math.max(0, segments.size() + 1 - maxFiles))) {
            delete(Path.of(old.name));
        }
        return next;
    }

    /** False if nothing is there that could hold output. */
    private boolean delete(Path name) {
        try {
            first.parent().deleteFile(name);
            return true;
        } catch (IOException goneOrDirectory) {
            return false;
        }
    }

    private Anchor anchor() {
        ByteBuffer bytes = ByteBuffer.allocate(ANCHOR_BYTES);
        try (SeekableByteChannel channel = openAnchor(StandardOpenOption.READ)) {
            channel.position(0).read(bytes);
        } catch (IOException missingOrReplaced) {
            return new Anchor(0, 0);
        }
        boolean isWhole = !bytes.hasRemaining() && bytes.getLong(0) >= 0 && bytes.getLong(Long.BYTES) >= 0;
        return isWhole ? new Anchor(bytes.getLong(0), bytes.getLong(Long.BYTES)) : new Anchor(0, 0);
    }

    /** One write in place, which needs no free block after the first time. */
    private void store(Anchor anchor) {
        ByteBuffer bytes =
                ByteBuffer.allocate(ANCHOR_BYTES).putLong(anchor.number).putLong(anchor.offset);
        try (SeekableByteChannel channel = openAnchor(StandardOpenOption.CREATE)) {
            channel.position(0).write(bytes.flip());
        } catch (IOException fullOrReplaced) {
            delete(anchorLocation().name()); // Offsets then count from the oldest file; no output is lost for that.
        }
    }

    /** For both directions, since a named pipe that a task puts there at the last moment blocks any other open. */
    private SeekableByteChannel openAnchor(OpenOption option) throws IOException {
        return anchorLocation().openFile(option, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private Location anchorLocation() {
        return location("." + stem + "-offset");
    }

    private String name(long number) {
        return number == 0 ? first.name().toString() : stem + "." + number;
    }

    private Location location(String name) {
        return new Location(first.parent(), Path.of(name), first.path().resolveSibling(name));
    }

    @Override
    public void close() throws IOException {
        first.close();
    }
}
