package dev.steppe.agent.variable;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.variable.VariableCipher.Times;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

final class VariableCipherTest {
    private static final String PLACE = "variable/default/shop";
    private static final Times TIMES = new Times(5, 7);
    private static final byte[] SECRET = "correct horse battery staple".getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path directory;

    private Path keys(String name) throws IOException {
        Path file = directory.resolve(name);
        assertTrue(VariableKeys.create(file));
        return file;
    }

    private static VariableCipher cipher(Path file) {
        return new VariableCipher(VariableKeys.shared(file));
    }

    private static String refusal(Executable use) {
        return String.valueOf(assertThrows(OperatingFault.class, use).getMessage());
    }

    @Test
    void decryptsWhatItHasEncryptedForTheSamePlace() throws Exception {
        VariableCipher cipher = cipher(keys("a"));
        byte[] stored = cipher.encrypt(PLACE, TIMES, SECRET);
        assertArrayEquals(SECRET, cipher.decrypt(PLACE, stored));
        assertEquals(TIMES, VariableCipher.times(PLACE, stored));
        assertFalse(new String(stored, StandardCharsets.ISO_8859_1).contains("horse"));
        assertFalse(Arrays.equals(stored, cipher.encrypt(PLACE, TIMES, SECRET)), "every nonce is fresh");
        assertTrue(refusal(() -> cipher.decrypt("variable/default/other", stored))
                .startsWith("variable/default/other is damaged"));
    }

    @Test
    void refusesAnyChangedByte() throws Exception {
        VariableCipher cipher = cipher(keys("a"));
        byte[] stored = cipher.encrypt(PLACE, TIMES, SECRET);
        for (int i = 0; i < stored.length; i++) {
            byte[] changed = stored.clone();
            changed[i] ^= 1;
            assertThrows(OperatingFault.class, () -> cipher.decrypt(PLACE, changed), "byte " + i);
        }
        for (int length = 0; length < stored.length; length++) {
            byte[] cut = Arrays.copyOf(stored, length);
            assertThrows(OperatingFault.class, () -> cipher.decrypt(PLACE, cut), length + " bytes");
        }
    }

    @Test
    void decryptsWhatWasStoredWithVersionOne() throws Exception {
        Path file = Files.writeString(
                directory.resolve("fixed"), "# 0 to 31\nAAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        byte[] stored = HexFormat.of()
                .parseHex("01a9044697ad0c34a600000000000000050000000000000007cdfa7a712e7865e150916d88a629aea7eaf38d73"
                        + "7fbd8035d5e19e87b3a28c5d8037846455de73878ce0fef2a192fb002332d166c7298361");
        assertArrayEquals(SECRET, cipher(file).decrypt(PLACE, stored));
    }

    @Test
    void keysCanBeReplacedOneAfterTheOther() throws Exception {
        Path first = keys("a");
        Path second = keys("b");
        VariableCipher cipher = cipher(first);
        byte[] old = cipher.encrypt(PLACE, TIMES, SECRET);
        String oldKey = Files.readString(first);
        String newKey = Files.readString(second);
        Files.writeString(first, newKey + oldKey);
        assertArrayEquals(SECRET, cipher.decrypt(PLACE, old), "the file is read again");
        byte[] renewed = cipher.encrypt(PLACE, TIMES, SECRET);
        Files.writeString(first, newKey);
        assertArrayEquals(SECRET, cipher.decrypt(PLACE, renewed), "the first key encrypts");
        String id = VariableKeys.shared(second).newest().id();
        Files.writeString(first, oldKey);
        assertEquals(
                first + " has no key " + id + ", which is needed here: add it as a further line",
                refusal(() -> cipher.decrypt(PLACE, renewed)));
    }

    @Test
    void onlyTheOwnerCanReadTheFile() throws Exception {
        Path file = keys("a");
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        String before = Files.readString(file);
        assertFalse(VariableKeys.create(file));
        assertEquals(before, Files.readString(file));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertEquals(
                "other users may use " + file + ": close it to them with chmod 600",
                refusal(() -> cipher(file).encrypt(PLACE, TIMES, SECRET)));
    }

    @Test
    void aSingleServerMakesItsKeysAndSeveralDoNot() throws Exception {
        Path own = directory.resolve("own");
        VariableCipher cipher = new VariableCipher(VariableKeys.own(own));
        assertTrue(refusal(() -> cipher.encrypt(PLACE, TIMES, SECRET)).endsWith("are gone: bring the file back"));
        cipher.prepare();
        byte[] stored = cipher.encrypt(PLACE, TIMES, SECRET);
        assertArrayEquals(SECRET, cipher(own).decrypt(PLACE, stored));
        Path shared = directory.resolve("shared");
        cipher(shared).prepare();
        String refusal = refusal(() -> cipher(shared).encrypt(PLACE, TIMES, SECRET));
        assertTrue(refusal.startsWith("the keys of the variables, " + shared + ", are missing: copy"), refusal);
        assertFalse(Files.exists(shared));
    }

    @Test
    void aMalformedKeyIsNamedByItsLineAndNotQuoted() throws Exception {
        Path file = keys("a");
        for (String line : new String[] {"c2hvcnQ=", "?hunter2?", "x".repeat(50)}) {
            Files.writeString(file, "# the keys\n\n" + line + "\n");
            assertEquals(
                    file + ":3 is no key: write 32 bytes in base64, as openssl rand -base64 32 prints them",
                    refusal(() -> cipher(file).encrypt(PLACE, TIMES, SECRET)));
        }
        Files.writeString(file, "# none\n");
        assertTrue(refusal(() -> cipher(file).encrypt(PLACE, TIMES, SECRET)).endsWith("openssl rand -base64 32"));
    }
}
