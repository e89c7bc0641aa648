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
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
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
    void installsASealedKeyInTwoRepeatableStepsAndKeepsCommentsAndLinks() throws Exception {
        Path real = keys("real");
        Files.writeString(real, "# ours\n" + Files.readString(real).strip());
        Path link = Files.createSymbolicLink(directory.resolve("link"), real);
        VariableCipher cipher = cipher(link);
        String oldId = cipher.keys().ids().get(0);
        byte[] stored = cipher.encrypt(PLACE, TIMES, SECRET);
        String sealed = cipher.newSealedKey();

        cipher.install(sealed, false);
        cipher.install(sealed, false);
        String newId = cipher.keys().ids().get(1);
        assertEquals(List.of(oldId, newId), cipher.keys().ids());
        cipher.install(sealed, true);
        cipher.install(sealed, false);
        assertEquals(List.of(newId, oldId), cipher.keys().ids());

        byte[] again = cipher.reencrypt(PLACE, stored);
        assertTrue(refusal(() -> cipher.keys().remove(newId)).contains("rotate the key first"));
        cipher.keys().remove(oldId);
        assertEquals(List.of(newId), cipher.keys().ids());
        assertArrayEquals(SECRET, cipher.decrypt(PLACE, again));
        assertEquals(TIMES, VariableCipher.times(PLACE, again));
        assertTrue(Files.isSymbolicLink(link) && Files.readString(real).contains("# ours\n"));
    }

    @Test
    void installsNoKeyThatWasNotSealedWithAnOwnKey() throws Exception {
        VariableCipher cipher = cipher(keys("a"));
        String foreign = cipher(keys("b")).newSealedKey();
        String variable = Base64.getEncoder().encodeToString(cipher.encrypt(PLACE, TIMES, new byte[32]));
        for (String sealed : List.of("", "?", foreign, variable)) {
            assertThrows(OperatingFault.class, () -> cipher.install(sealed, true));
        }
        assertEquals(1, cipher.keys().ids().size());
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
