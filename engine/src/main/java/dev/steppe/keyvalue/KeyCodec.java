package dev.steppe.keyvalue;

import dev.steppe.model.job.JobKey;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Maps the keys of a table to the text after its prefix.
 *
 * @param <K> what identifies a row
 */
public final class KeyCodec<K> {
    /** The text is the key. */
    public static final KeyCodec<String> NAME = new KeyCodec<>(name -> name, text -> text);

    /** The table has one row, whose key is the empty text. */
    public static final KeyCodec<String> SINGLE = new KeyCodec<>(name -> name, text -> text.isEmpty() ? text : null);

    /** The key is a job. */
    public static final KeyCodec<JobKey> JOB = new KeyCodec<>(KeyCodec::ofJob, KeyCodec::jobOf, KeyCodec::isPlainJob);

    private final Function<K, String> encoder;
    private final Function<String, @Nullable K> decoder;
    /** Accepts only texts that their decoded key would yield again, which then need not be encoded to check that. */
    private final Predicate<String> isCanonical;

    public KeyCodec(Function<K, String> encoder, Function<String, @Nullable K> decoder) {
        this(encoder, decoder, _ -> false);
    }

    private KeyCodec(
            Function<K, String> encoder, Function<String, @Nullable K> decoder, Predicate<String> isCanonical) {
        this.encoder = encoder;
        this.decoder = decoder;
        this.isCanonical = isCanonical;
    }

    String encode(K key) {
        return encoder.apply(key);
    }

    /** The key with this text; null unless {@link #encode} yields {@code text} for some key. */
    @Nullable
    K decode(String text) {
        K key = decoder.apply(text);
        return key != null && (isCanonical.test(text) || encode(key).equals(text)) ? key : null;
    }

    private static boolean isPlainJob(String text) {
        return text.endsWith("/") && text.indexOf('%') < 0;
    }

    /** {@code NAMESPACE/ID/}, with the slashes in both escaped, so that no job's text begins with another's. */
    public static String ofJob(JobKey job) {
        return String.join("/", escaped(job.namespace()), escaped(job.id()), "");
    }

    /** The job whose {@link #ofJob} the text begins with; null if there is none. */
    public static @Nullable JobKey jobOf(String text) {
        int first = text.indexOf('/');
        int second = text.indexOf('/', first + 1);
        return second < 0 || text.lastIndexOf('/') != second
                ? null
                : new JobKey(unescaped(text.substring(0, first)), unescaped(text.substring(first + 1, second)));
    }

    /** The decimal number; -1 if the text is not a number. */
    static long numberOf(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException noNumber) {
            return -1;
        }
    }

    public static String escaped(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }

    public static String unescaped(String name) {
        return name.replace("%2F", "/").replace("%25", "%");
    }
}
