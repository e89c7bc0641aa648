package dev.steppe.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.base.Invariant;
import dev.steppe.base.Required;
import dev.steppe.model.job.Opaque;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a task in its namespace, and knows the codec of its result. To keep it or pass it on, store its
 * {@link #toString()}, which {@link TaskType#id} reads. The form of that text has no meaning. Immutable.
 *
 * @param <O> the result
 */
public final class TaskId<O extends @Nullable Object> {
    private static final Base64.Encoder LETTERS = Base64.getUrlEncoder().withoutPadding();
    private static final int TOKEN_MAX_CHARS = 32;
    private static final int KEY_HASH_BYTES = 18;
    private static final int LETTER_COUNT = 26;

    /** A new id is these 96 random bits and a count. The dot keeps it apart from the id of any key. */
    private static final String ORIGIN = LETTERS.encodeToString(randomBytes(12)) + ".";

    private static final AtomicLong COUNT = new AtomicLong();

    private final TaskType<?, O> type;
    private final String text;

    private TaskId(TaskType<?, O> type, String text) {
        this.type = type;
        this.text = text;
    }

    private static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    static <O extends @Nullable Object> TaskId<O> fresh(TaskType<?, O> type) {
        return new TaskId<>(type, type.name() + "/" + ORIGIN + lettersOf(COUNT.incrementAndGet()));
    }

    /**
     * Writes the count in base 26. With an alphabet that spans more than 31 characters, neighbouring ids would share
     * the hash code of their text.
     */
    private static String lettersOf(long count) {
        StringBuilder letters = new StringBuilder();
        for (long rest = count; rest > 0; rest /= LETTER_COUNT) {
            letters.append((char) ('a' + rest % LETTER_COUNT));
        }
        return letters.reverse().toString();
    }

    static <O extends @Nullable Object> TaskId<O> ofKey(TaskType<?, O> type, String key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the key of a task of type " + type + " is empty");
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(utf8("key", key));
            return new TaskId<>(type, type.name() + "/" + LETTERS.encodeToString(Arrays.copyOf(hash, KEY_HASH_BYTES)));
        } catch (NoSuchAlgorithmException e) {
            throw Invariant.broken("this JVM lacks SHA-256", String.valueOf(e));
        }
    }

    static <O extends @Nullable Object> TaskId<O> parse(TaskType<?, O> type, String text) {
        if (!isOf(type, text) || !isWord(text.substring(type.name().length() + 1), TOKEN_MAX_CHARS)) {
            throw new IllegalArgumentException("\"" + text + "\" is not the id of a task of type " + type);
        }
        return new TaskId<>(type, text);
    }

    /** Refuses half of a surrogate pair, which would silently become a question mark. */
    static byte[] utf8(String name, String text) {
        byte[] bytes = Required.value(name, text).getBytes(StandardCharsets.UTF_8);
        if (!new String(bytes, StandardCharsets.UTF_8).equals(text)) {
            throw new IllegalArgumentException(
                    "the " + name + " has half of a surrogate pair, which UTF-8 cannot hold");
        }
        return bytes;
    }

    static boolean isOf(TaskType<?, ?> type, String text) {
        return text.startsWith(type.name()) && text.startsWith("/", type.name().length());
    }

    static boolean isWord(String text, int maxChars) {
        return !text.isEmpty()
                && text.length() <= maxChars
                && text.chars().allMatch(c -> c < 0x80 && (Character.isLetterOrDigit(c) || "-_.".indexOf(c) >= 0));
    }

    /**
     * The result that these bytes stand for.
     *
     * @throws IllegalArgumentException if they do not decode
     */
    @Internal
    public O decodeResult(Opaque bytes) {
        return type.decodeResult(bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TaskId<?> that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }

    @JsonValue
    String toJson() {
        return text;
    }

    @JsonCreator
    static TaskId<Object> fromJson(String text) {
        String name = text.substring(0, Math.max(0, text.indexOf('/')));
        return parse(TaskType.withoutCodecs(TaskShape.of(name)), text);
    }
}
