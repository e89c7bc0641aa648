package dev.steppe.agent.variable;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The file with the keys for the variables of a region: on each line 32 bytes in base64, or a comment after {@code #}.
 * The first key encrypts, all of them decrypt. The file is read for each use, so that a new key needs no restart.
 * Thread-safe.
 */
public final class VariableKeys {
    /** The default name of the file. */
    public static final String FILE_NAME = "variables.key";

    private static final int KEY_BYTES = 32;
    private static final int FILE_MAX_BYTES = 65_536;
    private static final int ID_BYTES = 8;
    private static final Set<PosixFilePermission> OWNER_ONLY =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    private static final byte[] ID_TEXT = "steppe variable key".getBytes(StandardCharsets.US_ASCII);

    private final Path file;
    private final boolean isOwn;

    private VariableKeys(Path file, boolean isOwn) {
        this.file = file;
        this.isOwn = isOwn;
    }

    /**
     * A key.
     *
     * @param id follows from the key, and tells nothing about it
     */
    record Key(String id, SecretKeySpec secret) {
        private static Key of(byte[] bytes) {
            try {
                Mac mac = Mac.getInstance("HmacSHA256");
                mac.init(new SecretKeySpec(bytes, "HmacSHA256"));
                byte[] id = Arrays.copyOf(mac.doFinal(ID_TEXT), ID_BYTES);
                return new Key(HexFormat.of().formatHex(id), new SecretKeySpec(bytes, "AES"));
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("every JDK has HmacSHA256", missing);
            }
        }

        @Override
        public String toString() {
            return "Key[" + id + "]";
        }
    }

    /** The keys of the only server of a region, which makes the file for the first variable. */
    public static VariableKeys own(Path file) {
        return new VariableKeys(file, true);
    }

    /** The keys of several servers; each of them has a copy of the same file. */
    public static VariableKeys shared(Path file) {
        return new VariableKeys(file, false);
    }

    /** Makes the file with a new key, and forces it to disk; false if it exists. */
    public static boolean create(Path file) throws IOException {
        if (Files.exists(file)) {
            return false;
        }
        return write(file, lineOf(newKey()));
    }

    static byte[] newKey() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return key;
    }

    /** Appends the keys of {@code source} that {@code file} lacks, and makes that file if it is missing. */
    public static void addAll(Path source, Path file) throws OperatingFault, IOException {
        if (!Files.isRegularFile(source)) {
            throw new OperatingFault(source + " is no file: name a copy of " + FILE_NAME);
        }
        List<Key> missing = new ArrayList<>(shared(source).read());
        String present = "";
        if (Files.exists(file)) {
            missing.removeAll(shared(file).read());
            present = Files.readString(file, StandardCharsets.ISO_8859_1).stripTrailing() + "\n";
        }
        if (!missing.isEmpty()) {
            StringBuilder text = new StringBuilder(present);
            missing.forEach(key -> text.append(lineOf(key.secret().getEncoded())));
            Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            write(file, text.toString(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static String lineOf(byte[] key) {
        return Base64.getEncoder().encodeToString(key) + "\n";
    }

    /** Writes the whole file and forces it; false if it exists and {@code options} do not replace it. */
    private static boolean write(Path file, String text, CopyOption... options) throws IOException {
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
        Path whole =
                Files.createTempFile(directory, FILE_NAME, ".new", PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        try (FileChannel content = FileChannel.open(whole, StandardOpenOption.WRITE);
                FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
            for (ByteBuffer left = StandardCharsets.ISO_8859_1.encode(text); left.hasRemaining(); ) {
                content.write(left);
            }
            content.force(true);
            Files.move(whole, file, options);
            names.force(true); // Variables that are encrypted from now on must never outlive their key.
            return true;
        } catch (FileAlreadyExistsException exists) {
            return false;
        } finally {
            Files.deleteIfExists(whole);
        }
    }

    /** Makes the file if it is missing and that is up to this server. */
    void prepare() throws OperatingFault {
        try {
            var _ = isOwn && create(file);
        } catch (IOException fault) {
            throw new OperatingFault("the keys of the variables, " + file + ", cannot be made: " + fault, fault);
        }
    }

    /** Where the keys are. */
    public Path file() {
        return file;
    }

    /** The ids of the keys, in the order of the file. */
    public List<String> ids() throws OperatingFault {
        return read().stream().map(Key::id).toList();
    }

    /**
     * Whether this process may replace the file. Even for root, a file without write permission is managed by others.
     */
    public boolean isWritable() {
        try {
            Path real = file.toRealPath();
            return Files.getPosixFilePermissions(real).contains(PosixFilePermission.OWNER_WRITE)
                    && Files.isWritable(real)
                    && Files.isWritable(Objects.requireNonNull(real.getParent()));
        } catch (IOException missing) {
            return false;
        }
    }

    /** Makes {@code key} the first key, or else appends it unless the file has it. */
    synchronized void add(byte[] key, boolean isFirst) throws OperatingFault {
        String id = Key.of(key).id();
        String text = text();
        List<String> ids = keys(text).stream().map(Key::id).toList();
        if (isFirst ? !ids.get(0).equals(id) : !ids.contains(id)) {
            String others = without(id, text);
            replace(isFirst ? lineOf(key) + others : others + lineOf(key));
        }
    }

    /** Removes a key other than the first, if the file has it. */
    public synchronized void remove(String id) throws OperatingFault {
        String text = text();
        List<String> ids = keys(text).stream().map(Key::id).toList();
        if (ids.get(0).equals(id)) {
            throw new OperatingFault("the key " + id + " is the first of " + file + ": rotate the key first");
        } else if (ids.contains(id)) {
            replace(without(id, text));
        }
    }

    /** Comments stay. */
    private String without(String id, String text) throws OperatingFault {
        StringBuilder kept = new StringBuilder();
        for (String line : text.lines().toList()) {
            if (!isKey(line.strip()) || !keys(line).get(0).id().equals(id)) {
                kept.append(line).append('\n');
            }
        }
        return kept.toString();
    }

    /** A symbolic link stays one. */
    private void replace(String text) throws OperatingFault {
        if (!isWritable()) {
            throw new OperatingFault(file + " is read-only: change it yourself");
        } else if (text.length() > FILE_MAX_BYTES) {
            throw new OperatingFault(file + " would be longer than " + FILE_MAX_BYTES + " bytes: remove unused keys");
        }
        try {
            write(file.toRealPath(), text, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException fault) {
            throw new OperatingFault(file + " cannot be replaced (" + fault + "): change it yourself", fault);
        }
    }

    /** The key that encrypts. */
    Key newest() throws OperatingFault {
        return read().get(0);
    }

    /** Fails unless the file has the key {@code id}. */
    public void require(String id) throws OperatingFault {
        var _ = find(id);
    }

    /** The key {@code id}. */
    Key find(String id) throws OperatingFault {
        for (Key key : read()) {
            if (key.id().equals(id)) {
                return key;
            }
        }
        throw new OperatingFault(file + " has no key " + id + ", which is needed here: add it as a further line");
    }

    private List<Key> read() throws OperatingFault {
        return keys(text());
    }

    private static boolean isKey(String line) {
        return !line.isEmpty() && !line.startsWith("#");
    }

    private String text() throws OperatingFault {
        try {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            if (!OWNER_ONLY.containsAll(permissions)) {
                throw new OperatingFault("other users may use " + file + ": close it to them with chmod 600");
            }
            if (Files.size(file) > FILE_MAX_BYTES) {
                throw new OperatingFault(file + " is longer than " + FILE_MAX_BYTES + " bytes: it must have keys only");
            }
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException missing) {
            throw new OperatingFault(
                    isOwn
                            ? "the keys of the variables, " + file + ", are gone: bring the file back"
                            : "the keys of the variables, " + file + ", are missing: copy the file of another server"
                                    + " there, or make the first one with steppe tls create",
                    missing);
        } catch (IOException fault) {
            throw new OperatingFault("the keys of the variables cannot be read: " + fault, fault);
        }
    }

    private List<Key> keys(String text) throws OperatingFault {
        List<Key> keys = new ArrayList<>();
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (isKey(line)) {
                keys.add(Key.of(bytes(line, i + 1)));
            }
        }
        if (keys.isEmpty()) {
            throw new OperatingFault(file + " has no key: add one with openssl rand -base64 " + KEY_BYTES);
        }
        return keys;
    }

    private byte[] bytes(String line, int number) throws OperatingFault {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(line);
        } catch (IllegalArgumentException malformed) { // Its message has a character of the key.
            bytes = new byte[0];
        }
        if (bytes.length != KEY_BYTES) {
            throw new OperatingFault(file + ":" + number + " is no key: write " + KEY_BYTES
                    + " bytes in base64, as openssl rand -base64 " + KEY_BYTES + " prints them");
        }
        return bytes;
    }
}
