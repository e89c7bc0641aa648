package dev.steppe.model.acl;

/** The rules for the names and descriptions of policies and roles. */
final class AclNames {
    static final int DESCRIPTION_MAX_LENGTH = 256;
    private static final int NAME_MAX_LENGTH = 128;

    private AclNames() {}

    /** Whether the text has 1 to 128 ASCII letters, digits and {@code signs}. */
    static boolean isName(String text, String signs) {
        return !text.isEmpty()
                && text.length() <= NAME_MAX_LENGTH
                && text.chars().allMatch(c -> (c < 0x80 && Character.isLetterOrDigit(c)) || signs.indexOf(c) >= 0);
    }

    static String violation(String name, String description) {
        if (!isName(name, "-")) {
            return "invalid name '" + name + "'";
        }
        return description.length() > DESCRIPTION_MAX_LENGTH ? "description longer than " + DESCRIPTION_MAX_LENGTH : "";
    }
}
