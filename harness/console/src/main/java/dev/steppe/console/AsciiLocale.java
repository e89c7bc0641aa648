package dev.steppe.console;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Makes a JVM that was started without a locale use UTF-8. Such a JVM takes ASCII for arguments, the environment, file
 * names and the commands of child processes, and loses every other character.
 *
 * <p>The package's launcher sets a locale instead. For {@code java -jar} the JDK offers no way once it runs, and a
 * second JVM would have another process id and hide signals, so the JDK's fields for that charset are overwritten.
 */
public final class AsciiLocale {
    private AsciiLocale() {}

    /**
     * Changes nothing unless the locale is ASCII. Must run before the environment is read or another thread starts.
     *
     * @return the arguments as they were typed
     */
    public static String[] replaceByUtf8(String[] arguments) {
        String name = System.getProperty("sun.jnu.encoding", "UTF-8");
        if (!Charset.isSupported(name) || !Charset.forName(name).equals(StandardCharsets.US_ASCII)) {
            return arguments;
        }
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
        try {
            setToUtf8("sun.nio.fs.Util", "jnuEncoding");
            setToUtf8("java.lang.ProcessImpl", "JNU_CHARSET");
            return typed(arguments);
        } catch (ReflectiveOperationException | IOException e) {
            System.err.println("steppe: without a locale, characters beyond ASCII may be lost: set LC_ALL=C.UTF-8");
            return arguments;
        }
    }

    /** The fields are final or out of reach of reflection; the jar's manifest exports the package of Unsafe. */
    private static void setToUtf8(String owner, String name) throws ReflectiveOperationException {
        Field field = Class.forName(owner).getDeclaredField(name);
        if (field.getType() != Charset.class) {
            throw new NoSuchFieldException(name);
        }
        Class<?> type = Class.forName("jdk.internal.misc.Unsafe");
        Object unsafe = type.getMethod("getUnsafe").invoke(null);
        type.getMethod("putReferenceVolatile", Object.class, long.class, Object.class)
                .invoke(
                        unsafe,
                        type.getMethod("staticFieldBase", Field.class).invoke(unsafe, field),
                        type.getMethod("staticFieldOffset", Field.class).invoke(unsafe, field),
                        StandardCharsets.UTF_8);
    }

    /** The arguments are the last words of the kernel's command line, unless the JVM read them from a file. */
    private static String[] typed(String[] arguments) throws IOException {
        byte[] line = Files.readAllBytes(Path.of("/proc/self/cmdline"));
        String[] typed = arguments.clone();
        int end = line.length - 1;
        for (int i = arguments.length - 1; i >= 0 && end > 0; i--) {
            int start = end;
            while (start > 0 && line[start - 1] != 0) {
                start--;
            }
            byte[] word = Arrays.copyOfRange(line, start, end);
            if (new String(word, StandardCharsets.US_ASCII).equals(arguments[i])) {
                typed[i] = new String(word, StandardCharsets.UTF_8);
            }
            end = start - 1;
        }
        return typed;
    }
}
