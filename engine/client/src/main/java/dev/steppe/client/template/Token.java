package dev.steppe.client.template;

/**
 * A word or sign of an action.
 *
 * @param isAttached whether no blank stands before it
 */
record Token(Kind kind, String text, boolean isAttached) {
    enum Kind {
        /** A keyword or the name of a function. */
        WORD,
        /** With its dollar sign. */
        VARIABLE,
        /** The dot alone. */
        DOT,
        /** A name after a dot, without it. */
        MEMBER,
        /** What stood in quotes. */
        TEXT,
        NUMBER,
        /** One of {@code ( ) | , = :=}. */
        SIGN
    }

    boolean is(String sign) {
        return kind == Kind.SIGN && text.equals(sign);
    }

    boolean isWord(String word) {
        return kind == Kind.WORD && text.equals(word);
    }
}
