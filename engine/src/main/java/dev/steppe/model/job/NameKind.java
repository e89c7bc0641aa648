package dev.steppe.model.job;

/** The characters that the names in a job may have. */
enum NameKind {
    /** The name of a namespace, node pool or region. */
    PLAIN(false, false, ""),
    TIME_ZONE(true, false, ""),
    JOB(true, true, " "),
    /** The name of a group, port or volume. */
    LABEL(false, true, ""),
    /** The name of a task, which becomes the name of a directory. */
    TASK(false, true, "/\\");

    private static final boolean[] IS_PLAIN = plainCharacters();

    private final boolean hasSlashes;
    private final boolean canBeWide;
    private final String notInWide;

    NameKind(boolean hasSlashes, boolean canBeWide, String notInWide) {
        this.hasSlashes = hasSlashes;
        this.canBeWide = canBeWide;
        this.notInWide = notInWide;
    }

    boolean allows(char character, JobRules.Bounds bounds) {
        if (isWide(bounds)) {
            return !Character.isISOControl(character) && notInWide.indexOf(character) < 0;
        }
        return isPlain(character) || (hasSlashes && character == '/');
    }

    /** Whether every kind of name may have the character. */
    static boolean isPlain(char character) {
        return character < IS_PLAIN.length && IS_PLAIN[character];
    }

    private static boolean[] plainCharacters() {
        boolean[] isPlain = new boolean[0x80];
        for (char character = 0; character < isPlain.length; character++) {
            isPlain[character] = Character.isLetterOrDigit(character) || "-_.~:@+".indexOf(character) >= 0;
        }
        return isPlain;
    }

    /** What to do about a character that is not allowed. */
    String advice(JobRules.Bounds bounds) {
        return isWide(bounds) ? "remove it" : "use letters, digits and -_.~:@+" + (hasSlashes ? "/" : "");
    }

    private boolean isWide(JobRules.Bounds bounds) {
        return canBeWide && bounds != JobRules.Bounds.NARROW;
    }
}
