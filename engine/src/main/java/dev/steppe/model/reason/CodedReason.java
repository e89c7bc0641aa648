package dev.steppe.model.reason;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ReasonCode} with its arguments. Programs read the code and the arguments; the text is for people. Equality
 * and order do not depend on the wording. Immutable.
 */
public final class CodedReason implements Comparable<CodedReason> {
    /** The longest chain of a stored reason and its causes, which bounds the recursion of their readers. */
    static final int DEPTH_MAX = 8;

    private final ReasonCode code;
    private final List<Object> arguments;

    /** Each argument is a string, except that of the parameter {@code cause}. */
    CodedReason(ReasonCode code, List<Object> arguments) {
        this.code = code;
        this.arguments = arguments;
    }

    /** A reason that has only words. */
    public static CodedReason ofText(String text) {
        return ReasonCode.TEXT.with(text);
    }

    public ReasonCode code() {
        return code;
    }

    /**
     * The value of one of the {@linkplain ReasonCode#parameters() code's parameters}; for a {@link #cause}, its text.
     *
     * @throws IllegalArgumentException if the code has no such parameter
     */
    public String argument(String parameter) {
        int position = code.parameters().indexOf(parameter);
        if (position < 0) {
            throw new IllegalArgumentException(
                    "the reason " + code + " has no parameter " + parameter + "; it has " + code.parameters());
        }
        return arguments.get(position).toString();
    }

    /** The reason that this one builds on, such as the lack for which a node refuses a move. */
    public Optional<CodedReason> cause() {
        int position = code.parameters().indexOf(ReasonCode.CAUSE);
        return position < 0 ? Optional.empty() : Optional.of((CodedReason) arguments.get(position));
    }

    /** The reason in words, which a later release may change. Empty for {@link ReasonCode#NONE}. */
    public String text() {
        return code.wording().fill(arguments, CodedReason::text);
    }

    /** Whether there is no reason. */
    public boolean isNone() {
        return code == ReasonCode.NONE;
    }

    /** Whether the releases up to apply level 4 had this reason, so that it has a {@link ReleasedSpelling}. */
    @Internal
    public boolean isSpelled() {
        return code.level() <= ReasonCode.SPELLED_LEVEL
                && cause().map(CodedReason::isSpelled).orElse(true);
    }

    /**
     * The reason for readers of an apply level. A code of a later level becomes its first nearest code if that needs no
     * arguments, and otherwise plain text.
     */
    @Internal
    public CodedReason at(int level) {
        if (code.level() > Math.max(level, ReasonCode.SPELLED_LEVEL)) {
            boolean hasStandIn = !code.nearest().isEmpty()
                    && code.nearest().get(0).parameters().isEmpty();
            return hasStandIn ? code.nearest().get(0).reason().at(level) : ofText(text());
        }
        return cause().isEmpty()
                ? this
                : code.with(arguments.stream()
                        .map(argument -> argument instanceof CodedReason cause ? cause.at(level) : argument)
                        .toArray());
    }

    /** The stored form: the code and then each argument, with the words of a cause in its place. */
    @Internal
    public List<String> words() {
        if (arguments.isEmpty()) {
            return List.of(code.code());
        }
        List<String> words = new ArrayList<>(List.of(code.code()));
        for (Object argument : arguments) {
            words.addAll(argument instanceof CodedReason cause ? cause.words() : List.of((String) argument));
        }
        return Collections.unmodifiableList(words);
    }

    /**
     * The inverse of {@link #words}.
     *
     * @throws IllegalArgumentException if a code is unknown, or has another number of arguments
     */
    @Internal
    public static CodedReason ofWords(List<String> words) {
        Iterator<String> rest = words.iterator();
        CodedReason reason = read(rest, DEPTH_MAX);
        if (rest.hasNext()) {
            throw new IllegalArgumentException("the reason " + reason.code + " has too many arguments");
        }
        return reason;
    }

    private static CodedReason read(Iterator<String> words, int depthLeft) {
        if (depthLeft == 0) {
            throw new IllegalArgumentException("a reason has more than " + (DEPTH_MAX - 1) + " causes");
        }
        String name = next(words);
        ReasonCode code = ReasonCode.named(name)
                .orElseThrow(() -> new IllegalArgumentException("this build knows no reason " + name));
        Object[] values = new Object[code.parameters().size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = code.isCause(i) ? read(words, depthLeft - 1) : next(words);
        }
        return values.length == 0 ? code.reason() : code.with(values);
    }

    private static String next(Iterator<String> words) {
        if (!words.hasNext()) {
            throw new IllegalArgumentException("a reason lacks its code or an argument");
        }
        return words.next();
    }

    List<Object> arguments() {
        return arguments;
    }

    /** Orders by code, and then by the arguments. */
    @Override
    public int compareTo(CodedReason other) {
        int order = code == other.code ? 0 : code.code().compareTo(other.code.code());
        for (int i = 0; order == 0 && i < arguments.size(); i++) {
            order = arguments.get(i) instanceof CodedReason cause
                    ? cause.compareTo((CodedReason) other.arguments.get(i))
                    : ((String) arguments.get(i)).compareTo((String) other.arguments.get(i));
        }
        return order;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CodedReason that && code == that.code && arguments.equals(that.arguments);
    }

    @Override
    public int hashCode() {
        return 31 * code.code().hashCode() + arguments.hashCode();
    }

    /** The {@link #text}. */
    @Override
    public String toString() {
        return text();
    }

    record Json(List<String> words, String text) {}

    @JsonValue
    Json toJson() {
        return new Json(words(), text());
    }

    /** The JSON of a later release may have a code that this one lacks. */
    @JsonCreator
    static CodedReason fromJson(Json json) {
        try {
            return ofWords(json.words());
        } catch (IllegalArgumentException unknown) {
            return ofText(json.text());
        }
    }
}
